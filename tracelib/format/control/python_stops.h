// Stops in Python code other than those at a line of a file. python/control.py repeats some numbers.
#pragma once

#include <cstdint>

namespace stopline::trace {

// Bits of MappingHeader::alsoNoted. They describe a job of the debugger, so recordings do not store them.
/// breakpoint() stops the rank.
inline constexpr std::uint32_t kDebugsPython = 32;
/// A script waits for gdb before the user's first line, and not only in MPI_Init.
inline constexpr std::uint32_t kPythonFromStart = 64;
/// The user has a Python breakpoint, so an interpreter that is linked into the program is debugged too.
inline constexpr std::uint32_t kEmbeddedPython = 1U << 12;

// These are special values of PythonRule::line. The rule's `file` is then a name.
/// The rule stops where the user's code gets an exception of that class.
inline constexpr std::uint64_t kPythonRaiseRule = std::uint64_t{1} << 32;
/// The rule stops at the first line of each function of the user with that name.
inline constexpr std::uint64_t kPythonFunctionRule = kPythonRaiseRule + 1;

/// The id of the seeker's rule for `values` and `when`. A probe calls PythonControl::arrivalFunction at each
/// hit.
inline constexpr std::int64_t kPythonSurveyId = -4;
// That rule's message is one of these and an expression. Its text then has a letter and the value: i for an
// integer, f or d for a real, t for other text, and m for the reason why there is no value.
inline constexpr char kPythonSurveyValue = '\1';
inline constexpr char kPythonSurveyTruth = '\2';

// Bits of PythonControl::reached.
inline constexpr std::uint64_t kReachedGoal = 1;           ///< A step or the wanted route has ended.
inline constexpr std::uint64_t kReachedBreakpointCall = 2; ///< The program has called breakpoint().

} // namespace stopline::trace
