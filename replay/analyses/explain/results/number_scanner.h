// Splits a line of output into numbers, in the spellings of C and Fortran.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace stopline::explain {

struct NumberField {
    enum class Kind : std::uint8_t {
        Whole,
        Real,
        NotFinite,
        Overflow, ///< the stars of a Fortran field that is too narrow
    };
    Kind kind = Kind::Whole;
    std::string_view text;
    std::size_t begin = 0;

    [[nodiscard]] std::size_t end() const { return begin + text.size(); }
    /// As C writes it, in lower case.
    [[nodiscard]] std::string spelling() const;
    /// NaN for stars.
    [[nodiscard]] double value() const;
    /// The difference that rounding to the printed digits can make, if these are many.
    [[nodiscard]] double rounding() const;
};

class NumberScanner {
  public:
    explicit NumberScanner(std::string_view line);

    /// Skips the digits inside a word.
    [[nodiscard]] std::optional<NumberField> next();

  private:
    [[nodiscard]] char at(std::size_t index) const { return index < m_line.size() ? m_line[index] : '\0'; }
    [[nodiscard]] std::size_t endOfDigits(std::size_t index) const;
    [[nodiscard]] std::size_t endOfFraction(std::size_t first) const;
    [[nodiscard]] std::size_t endOfExponent(std::size_t index, bool hasPoint) const;
    [[nodiscard]] std::optional<NumberField> fieldAt(std::size_t begin) const;

    std::string_view m_line;
    char m_point = '.';
    std::optional<NumberField> m_last;
};

} // namespace stopline::explain
