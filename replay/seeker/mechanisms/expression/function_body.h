// Turns the body of a small function of C or C++ into the expression that it returns.
#pragma once

#include "replay/seeker/mechanisms/expression/syntax.h"

#include <span>

namespace stopline::expression {

/// `body` has the tokens between the function's braces. It may declare variables, test conditions and
/// return. A branch that does anything else, such as throw, becomes Syntax::Kind::Omitted. Throws
/// Unsupported.
[[nodiscard]] Syntax returnedExpression(std::span<const std::string> body);

} // namespace stopline::expression
