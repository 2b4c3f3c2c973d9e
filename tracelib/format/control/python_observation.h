// The seeker can give a probe a Python script that observes the main thread. The script defines
//   wants(code, path, is_users): whether it needs the events of a code object
//   observe(event, frame, depth, before, calls, number, events, result): None, or a flag byte and its output
// `before` is the frame's previous line, or 0 if it has just begun.
// `calls` and `number` are those of the PythonVisit, and `result` is a tuple with at most one value.
#pragma once

#include "tracelib/format/control/python_control.h"

namespace stopline::trace {

enum class PythonEvent : std::uint8_t {

    Line,
    /// A frame is left by a return, a yield or an exception. The callees of wanted code report it too.
    Leave,
    Raise,
    MpiCall,
};

/// It takes the place of PythonControl::query, which only gdb uses.
struct PythonObservation {
    /// No text starts with these bytes.
    static constexpr std::uint64_t kRequested = 0x00'45'56'52'45'53'42'00;
    static constexpr std::uint64_t kFailed = kRequested + 1;
    static constexpr std::uint64_t kRunning = kRequested + 2;
    static constexpr std::size_t kScriptBytes = 64 << 10;
    static constexpr std::size_t kOutputBytes = 1 << 20;

    std::uint64_t state;
    /// The probe calls PythonControl::arrivalFunction before it empties the output: when that is half full,
    /// or the script's flag byte is set.
    std::uint64_t used;
    char script[kScriptBytes];
    char output[kOutputBytes];
};
static_assert(sizeof(PythonObservation) <= PythonControl::kQueryBytes);

} // namespace stopline::trace
