#pragma once

#include <string>
#include <string_view>

namespace stopline::debuginfo {

/// A function's name for people, from one that gdb or readableFunctionName() gives. An OpenMP region of
/// Fortran is named after its procedure, and a long name of C++ loses its long lists of arguments. Use the
/// full name for comparisons, JSON and tooltips.
[[nodiscard]] std::string functionLabel(std::string_view name);

} // namespace stopline::debuginfo
