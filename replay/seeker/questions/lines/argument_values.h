#pragma once

#include "gdbmi/source/source_file.h"

#include <string>
#include <vector>

namespace stopline::seek {

/// The arguments that the calls of a statement can change: those with `&`, and those of a Fortran CALL or
/// READ. In C++, a statement that is only a call may also pass references.
[[nodiscard]] std::vector<std::string> changeableArguments(const source::Statement& statement, bool isCxx);

} // namespace stopline::seek
