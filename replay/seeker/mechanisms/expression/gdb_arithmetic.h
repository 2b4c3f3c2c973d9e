// The terms of operators, by gdb's rules. In Fortran these differ from the language's.
#pragma once

#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/expression/term.h"

namespace stopline::expression {

[[nodiscard]] Term literalTerm(const Number& value);
[[nodiscard]] Term unaryTerm(const Syntax& syntax, const Term& operand, bool fortran);
/// `first` and `second` are the syntax of the operands.
[[nodiscard]] Term binaryTerm(const std::string& operation, const Syntax& first, const Syntax& second,
                              const Term& left, const Term& right, bool fortran);
[[nodiscard]] Term intrinsicTerm(const std::string& name, const Term& argument, bool fortran);

} // namespace stopline::expression
