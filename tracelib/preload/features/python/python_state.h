// The state of a debugged interpreter. Other folders see it only through python_rank.h.
#pragma once

#include "tracelib/preload/features/python/call_sites.h"
#include "tracelib/preload/features/python/line_stops.h"
#include "tracelib/preload/features/python/python_rank.h"

namespace stopline::preload {

/// It lies in fresh pages, of which few are ever touched. So its large members have no initialisers.
class PythonRank {
  public:
    trace::PythonControl control;
    FrameReader frames;
    PythonCallSites sites{frames};
    LineStops stops{control, frames};
    std::uint64_t mainThread = threadPointer();
    bool watchesExceptions = false;
};

/// Makes `pythonRank` unless it exists. False if the interpreter is not supported.
/// An embedded one need not have started yet.
bool mapPythonRank(bool isEmbedded = false);
/// An audit hook.
int stopAtUncaught(const char* event, PythonObject arguments, void*);

} // namespace stopline::preload
