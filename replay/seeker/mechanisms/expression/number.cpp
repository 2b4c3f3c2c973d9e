#include "replay/seeker/mechanisms/expression/number.h"

#include "replay/seeker/mechanisms/expression/thread_view.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <compare>

namespace stopline::expression {

namespace {

using NumberKind = NumberType::Kind;

std::uint64_t integerPower(std::int64_t base, std::int64_t exponent) {
    if (exponent < 0 && base != 1 && base != -1) {
        return 0;
    }
    std::uint64_t result = 1;
    auto factor = static_cast<std::uint64_t>(base);
    for (auto left = static_cast<std::uint64_t>(exponent); left != 0; left /= 2, factor *= factor) {
        result *= left % 2 != 0 ? factor : 1;
    }
    return result;
}

std::uint64_t integerResult(std::string_view operation, const Number& left, const Number& right) {
    const auto a = static_cast<std::uint64_t>(left.integer);
    const auto b = static_cast<std::uint64_t>(right.integer);
    if (operation == "/" || operation == "%") {
        if (b == 0) {
            throw NoValue("division by zero");
        }
        if (left.type.kind == NumberKind::Unsigned) {
            return operation == "/" ? a / b : a % b;
        }
        if (right.integer == -1) { // the smallest integer would overflow
            return operation == "/" ? 0 - a : 0;
        }
        return static_cast<std::uint64_t>(operation == "/" ? left.integer / right.integer
                                                           : left.integer % right.integer);
    }
    if (operation == "+") {
        return a + b;
    }
    if (operation == "-") {
        return a - b;
    }
    if (operation == "*") {
        return a * b;
    }
    if (operation == "&") {
        return a & b;
    }
    if (operation == "|") {
        return a | b;
    }
    if (operation == "^") {
        return a ^ b;
    }
    return integerPower(left.integer, right.integer);
}

double realResult(std::string_view operation, double a, double b) {
    if (operation == "+") {
        return a + b;
    }
    if (operation == "-") {
        return a - b;
    }
    if (operation == "*") {
        return a * b;
    }
    if (operation == "/") {
        return a / b;
    }
    if (operation == "%") {
        return std::fmod(a, b);
    }
    return std::pow(a, b);
}

std::partial_ordering compareAs(NumberType type, const Number& a, const Number& b) {
    if (type.isReal()) {
        return a.real <=> b.real;
    }
    if (type.kind == NumberKind::Signed) {
        return a.integer <=> b.integer;
    }
    return static_cast<std::uint64_t>(a.integer) <=> static_cast<std::uint64_t>(b.integer);
}

} // namespace

NumberType commonType(NumberType one, NumberType other) {
    if (one.isReal() || other.isReal()) {
        return {NumberKind::Real, std::max(one.isReal() ? one.bytes : 0, other.isReal() ? other.bytes : 0)};
    }
    const unsigned bytes = std::max({one.bytes, other.bytes, 4U});
    const auto forcesUnsigned = [bytes](NumberType type) {
        return type.kind == NumberKind::Unsigned && type.bytes == bytes;
    };
    return {forcesUnsigned(one) || forcesUnsigned(other) ? NumberKind::Unsigned : NumberKind::Signed, bytes};
}

Number Number::ofInteger(std::int64_t value, NumberType type) {
    const unsigned unused = 64 - 8 * type.bytes;
    const std::uint64_t high = static_cast<std::uint64_t>(value) << unused;
    return {type, type.kind == NumberKind::Signed ? static_cast<std::int64_t>(high) >> unused
                                                  : static_cast<std::int64_t>(high >> unused)};
}

Number Number::ofReal(double value, unsigned bytes) {
    return {{NumberKind::Real, bytes}, 0, bytes == 4 ? static_cast<float>(value) : value};
}

Number Number::ofBits(std::uint64_t bits, NumberType type) {
    if (!type.isReal()) {
        return ofInteger(static_cast<std::int64_t>(bits), type);
    }
    return ofReal(type.bytes == 4 ? std::bit_cast<float>(static_cast<std::uint32_t>(bits))
                                  : std::bit_cast<double>(bits),
                  type.bytes);
}

Number Number::decode(std::string_view bytes, NumberType type) {
    std::uint64_t word = 0;
    bytes.copy(reinterpret_cast<char*>(&word), type.bytes);
    return ofBits(word, type);
}

std::uint64_t Number::bits() const {
    if (!type.isReal()) {
        return static_cast<std::uint64_t>(integer);
    }
    if (type.bytes == 4) {
        return std::bit_cast<std::uint32_t>(static_cast<float>(real));
    }
    return std::bit_cast<std::uint64_t>(real);
}

std::string Number::encode() const {
    const std::uint64_t word = bits();
    return {reinterpret_cast<const char*>(&word), type.bytes};
}

Number Number::convertedTo(NumberType wanted) const {
    if (wanted.isReal()) {
        if (type.isReal()) {
            return ofReal(real, wanted.bytes);
        }
        return ofReal(type.kind == NumberKind::Signed
                          ? static_cast<double>(integer)
                          : static_cast<double>(static_cast<std::uint64_t>(integer)),
                      wanted.bytes);
    }
    const bool fits = std::fabs(real) < 0x1p63;
    if (!type.isReal()) {
        return ofInteger(integer, wanted);
    }
    return ofInteger(fits ? static_cast<std::int64_t>(real) : INT64_MIN, wanted);
}

Number apply(std::string_view operation, const Number& left, const Number& right) {
    const NumberType type = commonType(left.type, right.type);
    const Number a = left.convertedTo(type);
    const Number b = right.convertedTo(type);
    if (operation.find_first_of("=<>") == std::string_view::npos) {
        return type.isReal()
                   ? Number::ofReal(realResult(operation, a.real, b.real), type.bytes)
                   : Number::ofInteger(static_cast<std::int64_t>(integerResult(operation, a, b)), type);
    }
    const std::partial_ordering order = compareAs(type, a, b);
    const bool holds = operation == "!=" ? !std::is_eq(order)
                                         : (std::is_eq(order) && operation.ends_with('=')) ||
                                               (std::is_lt(order) && operation[0] == '<') ||
                                               (std::is_gt(order) && operation[0] == '>');
    return Number::ofInteger(holds ? 1 : 0, {NumberKind::Signed, 4});
}

} // namespace stopline::expression
