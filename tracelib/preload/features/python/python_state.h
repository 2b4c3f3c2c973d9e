// The state of a debugged interpreter. Other folders see it only through python_rank.h.
#pragma once

#include "tracelib/preload/features/python/call_sites.h"
#include "tracelib/preload/features/python/line_stops.h"
#include "tracelib/preload/features/python/python_rank.h"

namespace stopline::preload {

/// The one instance, `pythonRank`, lies in fresh pages, of which few are ever touched. Its large members
/// therefore have no initialisers.
class PythonRank {
  public:
    trace::PythonControl control;
    FrameReader frames;
    PythonCallSites sites{frames};
    LineStops stops{control, frames};
    std::uint64_t mainThread = threadPointer();
    bool watchesExceptions = false;
};

/// Makes `pythonRank` unless it exists. Returns false if the interpreter is not supported. An embedded one
/// need not have started yet.
bool mapPythonRank(bool isEmbedded = false);
/// This function is installed as an audit hook.
int stopAtUncaught(const char* event, PythonObject arguments, void*);

} // namespace stopline::preload
