// An optimiser that sees both sides of a call removes the caller's stores that the function never reads.
#pragma once

#include "replay/seeker/mechanisms/expression/scope.h"

namespace stopline::expression {

/// Says why the memory that an expression reads through an argument may never have been set. Usually empty.
[[nodiscard]] std::string doubtAboutArguments(const std::string& expression, const Scope& scope);

} // namespace stopline::expression
