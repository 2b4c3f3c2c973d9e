// The words and numbers of a program's input. Its grammar is unknown, so any text gives a result.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace stopline::source {

struct InputNumber {
    std::size_t offset = 0;
    std::string_view text;
};

/// Judges by the first kilobytes.
[[nodiscard]] bool isPlainText(std::string_view bytes);
/// The lines keep their line ends, so that they add up to the text.
[[nodiscard]] std::vector<std::string_view> inputLines(std::string_view text);
/// Removes the blanks at both ends, and replaces each run of blanks and control characters by one blank.
[[nodiscard]] std::string tidyLine(std::string_view line);
[[nodiscard]] std::string lowerCase(std::string_view text);
/// The names and numbers before a comment, in lower case.
[[nodiscard]] std::vector<std::string> inputWords(std::string_view line);
/// The names before equals signs, or else a name that begins the line. They are parts of `line`.
[[nodiscard]] std::vector<std::string_view> inputKeys(std::string_view line);
[[nodiscard]] std::string_view withoutComment(std::string_view line);

/// Includes Fortran's exponents and "NaN", but no digits inside a name.
[[nodiscard]] std::vector<InputNumber> inputNumbers(std::string_view text);
[[nodiscard]] double valueOfNumber(std::string_view number);
/// A slightly different number of the same length.
[[nodiscard]] std::string nudgedNumber(std::string_view number);

} // namespace stopline::source
