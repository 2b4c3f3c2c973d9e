// From the text of an expression to a term, for a thread that stands at the address of a scope.
#pragma once

#include "replay/seeker/mechanisms/expression/objects.h"

namespace stopline::expression {

struct Scope;
struct Syntax;

/// A number, or all elements of an array expression.
struct Elements {
    Term value; ///< of the element at Term::Kind::Position
    std::vector<Term> extents = {};
};

/// The value of an expression of C or C++: an object, a pointer to one, or else a computed number.
struct Operand {
    std::optional<Object> object = {};
    bool isAddress = false; ///< The value is the address of `object`.
    Term number = {};
};

/// The term is not missing. Throws Unsupported.
[[nodiscard]] Term compile(const std::string& text, const Scope& scope);
[[nodiscard]] Term compile(const Syntax& syntax, const Scope& scope);
/// Compiles it as the argument of a reduction. The extents are in the order of the subscripts. Throws
/// Unsupported.
[[nodiscard]] Elements compileElements(const Syntax& syntax, const Scope& scope);
/// The order in which the language stores the elements.
[[nodiscard]] Term::Order orderOfElements(const Scope& scope);
/// Nothing if the expression computes a value. Throws Unsupported.
[[nodiscard]] std::optional<Object> compileObject(const std::string& text, const Scope& scope);
/// Throws Unsupported.
[[nodiscard]] Operand compileOperand(const Syntax& syntax, const Scope& scope);

} // namespace stopline::expression
