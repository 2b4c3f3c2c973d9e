// Reads an exception object without running the program's code. All functions need the interpreter's lock.
#pragma once

#include "tracelib/preload/rank/python/frame_reader.h"

namespace stopline::preload {

/// Returns true if one of the exception's classes has this name. Modules in names are ignored.
[[nodiscard]] bool isInstanceNamed(PythonObject exception, const char* name);
/// Returns false for the exceptions with which iterators and generators end.
[[nodiscard]] bool isRealException(PythonObject exception);

/// Calls `visit(code)` for each frame of a traceback, from the outermost one. The traceback may be null or
/// None.
template <typename Visit>
void forEachTracedCode(PythonObject traceback, const Visit& visit) {
    constexpr std::uint64_t kNext = 16;
    constexpr std::uint64_t kFrame = 24;
    for (; traceback != nullptr && traceback != python.none;
         traceback = FrameReader::member<PythonObject>(traceback, kNext)) {
        PythonObject code = python.codeOf(FrameReader::member<PythonObject>(traceback, kFrame));
        python.release(code); // the frame keeps it
        visit(code);
    }
}

} // namespace stopline::preload
