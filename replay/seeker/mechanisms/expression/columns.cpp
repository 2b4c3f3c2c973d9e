#include "replay/seeker/mechanisms/expression/columns.h"

#include <algorithm>
#include <bit>
#include <cstring>

namespace stopline::expression {

namespace {

bool variesIn(const Term& term, std::size_t dimension) {
    if (!term->varies || term->kind == Term::Kind::Position) {
        return term->varies && term->bits == dimension;
    }
    return std::ranges::any_of(term->operands,
                               [dimension](const Term& one) { return variesIn(one, dimension); });
}

/// Such a check holds between two positions at which it holds.
bool isLinearBound(const Term& condition, std::size_t dimension) {
    if (!variesIn(condition, dimension)) {
        return true;
    }
    return condition->kind == Term::Kind::Binary && (condition->text == "<" || condition->text == "<=") &&
           isLinear(condition->operands[0], dimension) && isLinear(condition->operands[1], dimension);
}

template <typename Operation>
void combineColumns(Column& left, const Column& right, Operation operation) {
    std::ranges::transform(left, right, left.begin(), operation);
}

/// Returns false for an operation that has no loop of its own.
template <typename Real, typename Word>
bool applyToReals(std::string_view operation, Column& left, const Column& right) {
    const auto real = [](std::uint64_t bits) { return std::bit_cast<Real>(Word(bits)); };
    const auto compute = [&](auto function) {
        combineColumns(left, right, [&](std::uint64_t one, std::uint64_t other) -> std::uint64_t {
            return std::bit_cast<Word>(function(real(one), real(other)));
        });
        return true;
    };
    const auto compare = [&](auto function) {
        combineColumns(left, right, [&](std::uint64_t one, std::uint64_t other) -> std::uint64_t {
            return function(real(one), real(other)) ? 1 : 0;
        });
        return true;
    };
    return (operation == "+" && compute(std::plus())) || (operation == "-" && compute(std::minus())) ||
           (operation == "*" && compute(std::multiplies())) ||
           (operation == "/" && compute(std::divides())) || (operation == "<" && compare(std::less())) ||
           (operation == "<=" && compare(std::less_equal())) ||
           (operation == "==" && compare(std::equal_to())) ||
           (operation == "!=" && compare(std::not_equal_to()));
}

} // namespace

bool isLinear(const Term& term, std::size_t dimension) {
    using enum Term::Kind;
    if (!variesIn(term, dimension) || term->kind == Position) {
        return true;
    }
    const std::vector<Term>& operands = term->operands;
    if (term->type.isReal() || term->type.bytes != sizeof(std::uint64_t)) {
        return false;
    }
    if (term->kind == Bits) {
        return isLinear(operands[0], dimension);
    }
    if (term->kind == Checked) {
        return isLinearBound(operands[0], dimension) && isLinear(operands[1], dimension);
    }
    if (term->kind != Binary) {
        return false;
    }
    const bool scales =
        term->text == "*" && !(variesIn(operands[0], dimension) && variesIn(operands[1], dimension));
    return (scales || term->text == "+" || term->text == "-") && isLinear(operands[0], dimension) &&
           isLinear(operands[1], dimension);
}

Column decodeColumn(std::string_view bytes, std::size_t count, std::size_t stride, NumberType type) {
    Column column(count);
    if (stride == sizeof(std::uint64_t) && type.bytes == stride) {
        std::memcpy(column.data(), bytes.data(), count * stride);
        return column;
    }
    for (std::size_t i = 0; i < count; ++i) {
        const char* element = bytes.data() + i * stride;
        if (type.bytes == sizeof(std::uint32_t)) { // a constant size needs no call
            std::memcpy(&column[i], element, sizeof(std::uint32_t));
        } else {
            std::memcpy(&column[i], element, type.bytes);
        }
    }
    return extendColumn(std::move(column), type);
}

Column extendColumn(Column column, NumberType type) {
    const unsigned unused = 64 - 8 * type.bytes;
    if (unused == 0) {
        return column;
    }
    for (std::uint64_t& bits : column) {
        const std::uint64_t high = bits << unused;
        bits = type.kind == NumberType::Kind::Signed ? std::uint64_t(std::int64_t(high) >> unused)
                                                     : high >> unused;
    }
    return column;
}

Column convertColumn(Column column, NumberType from, NumberType to) {
    const bool widens = from.isReal() && to.isReal() && from.bytes < to.bytes;
    for (std::uint64_t& bits : column) {
        bits = widens ? std::bit_cast<std::uint64_t>(double(std::bit_cast<float>(std::uint32_t(bits))))
                      : Number::ofBits(bits, from).convertedTo(to).bits();
    }
    return column;
}

Column applyToColumns(std::string_view operation, NumberType type, Column left, const Column& right) {
    if (type.isReal() &&
        (type.bytes == sizeof(float) ? applyToReals<float, std::uint32_t>(operation, left, right)
                                     : applyToReals<double, std::uint64_t>(operation, left, right))) {
        return left;
    }
    if (!type.isReal() && operation == "&") { // abs() of a real number
        combineColumns(left, right, std::bit_and());
        return left;
    }
    combineColumns(left, right, [&](std::uint64_t one, std::uint64_t other) {
        return apply(operation, Number::ofBits(one, type), Number::ofBits(other, type)).bits();
    });
    return left;
}

} // namespace stopline::expression
