// Splits a line of a program's input or output into numbers, in the spellings of C and Fortran.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace stopline::source {

struct NumberField {
    enum class Kind : std::uint8_t {
        Whole,
        Real,
        NotFinite,
        Overflow, ///< These are the stars of a Fortran field that is too narrow.
    };
    Kind kind = Kind::Whole;
    std::string_view text;
    std::size_t begin = 0;

    [[nodiscard]] std::size_t end() const { return begin + text.size(); }
    /// Returns the number as C writes it, in lower case.
    [[nodiscard]] std::string spelling() const;
    /// A field of stars gives NaN.
    [[nodiscard]] double value() const;
    /// The difference that rounding to the printed digits can make, if these are many.
    [[nodiscard]] double rounding() const;
};

/// The only reader of numbers in text that a program reads or writes. The caller owns the text, which must
/// outlive the scanner and its fields. The fields come in ascending order and never overlap.
class NumberScanner {
  public:
    /// A line that has only numbers, commas and semicolons is read with decimal commas.
    explicit NumberScanner(std::string_view line);
    NumberScanner(std::string_view text, char point) : m_line(text), m_point(point) {}

    /// Skips the digits inside a word.
    [[nodiscard]] std::optional<NumberField> next();
    /// The field that begins exactly there, whatever precedes it.
    [[nodiscard]] std::optional<NumberField> fieldAt(std::size_t begin) const;

  private:
    [[nodiscard]] char at(std::size_t index) const { return index < m_line.size() ? m_line[index] : '\0'; }
    [[nodiscard]] std::size_t endOfDigits(std::size_t index) const;
    [[nodiscard]] std::size_t endOfFraction(std::size_t first) const;
    [[nodiscard]] std::size_t endOfExponent(std::size_t index, bool hasPoint) const;

    std::string_view m_line;
    char m_point = '.';
    std::optional<NumberField> m_last;
};

} // namespace stopline::source
