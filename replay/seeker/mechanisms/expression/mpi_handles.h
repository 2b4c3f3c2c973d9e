#pragma once

#include "replay/seeker/mechanisms/expression/scope.h"

namespace stopline::expression {

/// Returns true if the text names a variable, a member or an element of C or C++ that is declared as a handle
/// of MPI, such as an MPI_Comm. Only gdb's helpers know the names of the predefined handles.
[[nodiscard]] bool namesMpiHandle(const std::string& text, const Scope& scope);

} // namespace stopline::expression
