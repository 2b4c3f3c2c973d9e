// From the text of an expression to a term, for a thread that stands at the address of a scope.
#pragma once

#include "replay/seeker/mechanisms/expression/objects.h"

namespace stopline::expression {

struct Scope;

/// A number, or all elements of a Fortran array expression.
struct Elements {
    Term value; ///< of the element at Term::Kind::Position
    std::vector<Term> extents = {};
};

/// The term is not missing. Throws Unsupported.
[[nodiscard]] Term compile(const std::string& text, const Scope& scope);
/// Nothing if the expression computes a value. Throws Unsupported.
[[nodiscard]] std::optional<Object> compileObject(const std::string& text, const Scope& scope);

} // namespace stopline::expression
