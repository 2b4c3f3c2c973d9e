#include "replay/seeker/mechanisms/expression/gdb_arithmetic.h"

namespace stopline::expression {

namespace {

/// gdb computes with Fortran's integers in 64 bits.
Term promotedTerm(const Term& term, bool fortran) {
    return fortran && !term->type.isReal() && term->type.bytes < 8 ? term.convertedTo({}) : term;
}

bool isBareOperation(const Syntax& syntax) {
    return syntax.kind == Syntax::Kind::Binary && !syntax.parenthesised;
}

bool isComparison(std::string_view operation) {
    return operation.find_first_of("=<>") != std::string_view::npos;
}

Term unclearOrder() {
    return Term::missing("gdb orders these operators differently from Fortran; add parentheses");
}

} // namespace

Term literalTerm(const Number& value) {
    const bool unclear = !value.type.isReal() && value.integer > INT32_MAX && value.integer <= UINT32_MAX;
    return unclear ? Term::missing("the type of a number depends on gdb's version") : Term::constant(value);
}

Term unaryTerm(const Syntax& syntax, const Term& operand, bool fortran) {
    if (fortran && isBareOperation(syntax.operands[0])) {
        return unclearOrder();
    }
    const Term zero = Term::constant(Number::ofInteger(0, {NumberType::Kind::Signed, 4}));
    if (syntax.text == "!") {
        return operand.apply("==", zero);
    }
    return syntax.text == "-" ? promotedTerm(operand, fortran).negated() : operand;
}

Term binaryTerm(const std::string& operation, const Syntax& first, const Syntax& second, const Term& left,
                const Term& right, bool fortran) {
    const auto compares = [](const Syntax& one) { return isBareOperation(one) && isComparison(one.text); };
    if (fortran && isComparison(operation) && (compares(first) || compares(second))) {
        return unclearOrder();
    }
    const Term one = promotedTerm(left, fortran);
    if (operation == "**" && right.integer() == 2) {
        return one.apply("*", one);
    }
    if (fortran && operation == "%") { // mod()
        return one.apply(operation, promotedTerm(right, fortran)).convertedTo(left->type);
    }
    return one.apply(operation, promotedTerm(right, fortran));
}

Term intrinsicTerm(const std::string& name, const Term& argument, bool fortran) {
    if (fortran && name == "abs") {
        return argument.absolute();
    }
    return Term::missing("it calls " + name + "()");
}

} // namespace stopline::expression
