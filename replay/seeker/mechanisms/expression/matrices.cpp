// The user's own matrix classes. Their accessor is compiled for unknown subscripts, and its address must be
// linear in them.
#include "replay/seeker/mechanisms/expression/matrices.h"

#include "replay/seeker/mechanisms/expression/accessors.h"
#include "replay/seeker/mechanisms/expression/classes.h"
#include "replay/seeker/mechanisms/expression/padding.h"

#include <algorithm>

namespace stopline::expression {

namespace {

constexpr std::size_t kMostSubscripts = 5;

/// The constant is followed by the factor of each Term::Kind::Position.
using LinearForm = std::vector<Term>;

LinearForm scaledForm(LinearForm form, const Term& factor) {
    for (Term& part : form) {
        part = part.integer() == 0 ? part : part.apply("*", factor.convertedTo({}));
    }
    return form;
}

/// Checks of the subscripts are dropped, because the bounds replace them.
std::optional<LinearForm> linearFormOf(const Term& term, std::size_t rank) {
    using enum Term::Kind;
    const std::vector<Term>& operands = term->operands;
    if (term->type.isReal() || (term->varies && term->type.bytes < 4)) {
        return std::nullopt;
    }
    if (!term->varies || term->kind == Position) {
        LinearForm form(rank + 1, Term::word(0));
        form.at(term->varies ? term->bits + 1 : 0) = term->varies ? Term::word(1) : term.convertedTo({});
        return form;
    }
    if (term->kind == Bits || term->kind == Checked || term->kind == Guarded) {
        return linearFormOf(operands.back(), rank);
    }
    auto left = term->kind == Binary ? linearFormOf(operands[0], rank) : std::nullopt;
    const auto right = left ? linearFormOf(operands[1], rank) : std::nullopt;
    if (!right) {
        return std::nullopt;
    }
    if (term->text == "+" || term->text == "-") {
        for (std::size_t i = 0; i <= rank; ++i) {
            (*left)[i] = (*left)[i].apply(term->text, (*right)[i]);
        }
        return left;
    }
    if (term->text == "*" && !(operands[0]->varies && operands[1]->varies)) {
        return operands[0]->varies ? scaledForm(*left, operands[1]) : scaledForm(*right, operands[0]);
    }
    if (term->text == "<<" && !operands[1]->varies) {
        return scaledForm(*left, Term::word(1).apply("<<", operands[1]));
    }
    return std::nullopt;
}

/// The distance that a subscript spans: the next larger stride, or else all the memory.
Term spanOf(std::span<const Term> strides, const Term& own, const Term& bytes) {
    const Term none = Term::word(INT64_MAX);
    Term least = none;
    for (const Term& other : strides) {
        least = other.apply(">", own).apply("&&", other.apply("<", least)).select(other, least);
    }
    return least.apply("==", none).select(bytes, least);
}

/// The bounds are those with which the accessor covers its memory. Subscripts of 1 lie in it whether they
/// count from 0 or from 1.
Matrix coveringMatrix(Dwarf_Die type, const LinearForm& address, const IndexedMemory& memory) {
    constexpr const char* kUncovered = "its accessor does not cover its array evenly";
    const Term zero = Term::word(0);
    const Term one = Term::word(1);
    const std::span<const Term> strides = std::span(address).subspan(1);
    const Term origin = address[0].apply("-", memory.start.convertedTo({}));
    Term sample = origin;
    Term isDense = zero;
    Term isValid = one;
    for (std::size_t i = 0; i < strides.size(); ++i) {
        sample = sample.apply("+", strides[i]);
        isDense = isDense.apply("||", strides[i].apply("==", Term::word(std::int64_t(sizeOfType(type)))));
        isValid = isValid.apply("&&", strides[i].apply(">", zero));
        for (const Term& earlier : strides.first(i)) {
            isValid = isValid.apply("&&", earlier.apply("!=", strides[i]));
        }
    }
    const Term startsAtZero = origin.apply("==", zero);
    const Term isInside = sample.apply(">=", zero).apply("&&", sample.apply("<", memory.bytes).orElse(one));
    isValid = isValid.apply("&&", isDense).apply("&&", startsAtZero.apply("||", isInside));
    Matrix matrix{.first = Object{type, {memory.start}}, .dimensions = {}};
    for (const Term& own : strides) {
        const Term span = spanOf(strides, own, memory.bytes);
        const Term lower =
            startsAtZero.select(zero, one.apply("-", sample.apply("%", span).orElse(sample).apply("/", own)));
        isValid = isValid.apply("&&", span.apply("%", own).apply("==", zero).orElse(one));
        matrix.dimensions.push_back(
            {.lower = lower, .upper = lower.apply("+", span.apply("/", own)).apply("-", one), .stride = own});
    }
    matrix.first.storage.address = memory.start.provided(isValid, kUncovered);
    return matrix;
}

std::vector<Operand> unknownSubscripts(std::size_t first, std::size_t count) {
    std::vector<Operand> subscripts;
    for (std::size_t i = first; i < first + count; ++i) {
        subscripts.push_back({.number = Term::leaf(Term::Kind::Position, i).convertedTo({.bytes = 4})});
    }
    return subscripts;
}

/// Applies the operator with `rank` subscripts. A row that operator[] returns gets further ones.
std::optional<Matrix> measuredMatrix(const Object& object, const std::string& name, std::size_t rank,
                                     Scope scope) {
    std::optional<IndexedMemory> memory;
    scope.indexed = &memory;
    Operand element = callMethod(object, name, unknownSubscripts(0, rank), scope);
    for (; name == "operator[]" && rank < kMostSubscripts && isPointerOrArray(element); ++rank) {
        element = {.object = elementOf(element, unknownSubscripts(rank, 1)[0].number, scope)};
    }
    const Object found = operandObject(element);
    const auto address = memory && found.storage.pieces.empty() && !memory->start->varies
                             ? linearFormOf(found.storage.address, rank)
                             : std::nullopt;
    return address ? std::optional(coveringMatrix(found.type, *address, *memory)) : std::nullopt;
}

std::optional<Matrix> ownMatrixOf(const Object& object, const Scope& scope, bool prefersBrackets) {
    const bool usesBrackets =
        prefersBrackets ? hasMethod(object, "operator[]") : !hasMethod(object, "operator()");
    // The positions of a reduction around the object would be taken for its subscripts.
    for (std::size_t rank = object.storage.address->varies ? 0 : kMostSubscripts; rank > 0; --rank) {
        try {
            return measuredMatrix(object, usesBrackets ? "operator[]" : "operator()", rank, scope);
        } catch (const Unsupported&) {
            continue; // it may take fewer subscripts
        }
    }
    return std::nullopt;
}

} // namespace

std::optional<Matrix> matrixOf(const Object& object, const Scope& scope, bool prefersBrackets) {
    std::optional<Matrix> matrix;
    if (hasOwnSubscripts(object)) {
        findInLineage(object, [&](const Object& part) {
            matrix = libraryMatrixOf(part, scope, prefersBrackets);
            const bool hasOwn = !matrix && std::ranges::any_of(childrenOf(part.type), [](Dwarf_Die one) {
                return nameOf(one).starts_with("operator()") || nameOf(one).starts_with("operator[]");
            });
            matrix = hasOwn ? ownMatrixOf(part, scope, prefersBrackets) : matrix;
            if (hasOwn && matrix) {
                checkForPadding(*matrix, object, scope.point);
            }
            return hasOwn || matrix.has_value();
        });
    }
    return matrix;
}

} // namespace stopline::expression
