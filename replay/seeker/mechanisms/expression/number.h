// Numbers with the arithmetic of C.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace stopline::expression {

struct NumberType {
    enum class Kind : std::uint8_t { Signed, Unsigned, Real };
    Kind kind = Kind::Signed;
    unsigned bytes = 8; ///< at most 8

    [[nodiscard]] bool isReal() const { return kind == Kind::Real; }
};

struct Number {
    NumberType type;
    std::int64_t integer = 0; ///< extended to 64 bits
    double real = 0;

    [[nodiscard]] static Number ofInteger(std::int64_t value, NumberType type = {});
    [[nodiscard]] static Number ofReal(double value, unsigned bytes = 8);
    [[nodiscard]] static Number ofBits(std::uint64_t bits, NumberType type);
    /// Missing bytes count as zeros.
    [[nodiscard]] static Number decode(std::string_view bytes, NumberType type);
    /// As in memory, with an integer extended to 64 bits.
    [[nodiscard]] std::uint64_t bits() const;
    [[nodiscard]] std::string encode() const;
    [[nodiscard]] Number convertedTo(NumberType wanted) const;
    [[nodiscard]] double asReal() const { return convertedTo({NumberType::Kind::Real}).real; }
    [[nodiscard]] bool isTrue() const { return type.isReal() ? real != 0 : integer != 0; }
};

[[nodiscard]] NumberType commonType(NumberType one, NumberType other);
/// `operation` is one of + - * / % ** == != < <= > >= & | ^. Throws NoValue at an integer division by zero.
[[nodiscard]] Number apply(std::string_view operation, const Number& left, const Number& right);

} // namespace stopline::expression
