// The lexical rules of C, C++ and Fortran. Any text gives tokens, however wrong it is.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace stopline::source {

enum class Form : std::uint8_t { C, FreeFortran, FixedFortran };

struct Token {
    std::string text;
    int line = 0;   ///< It counts from 1.
    int column = 0; ///< It counts bytes from 1, as in DWARF.
    int lastLine = 0;
    bool isLiteral = false;   ///< The token is a string or a character, with its quotes.
    bool isSpaced = false;    ///< A blank or a comment precedes it.
    bool inDirective = false; ///< It belongs to a directive of the preprocessor or of OpenMP.
    bool starts = false;      ///< It starts a statement or a directive.
    bool inHead = false;      ///< It starts a further clause in the parentheses of a `for`.
};

[[nodiscard]] inline bool isDigit(char c) {
    return c >= '0' && c <= '9';
}

/// The bytes of UTF-8 count as letters.
[[nodiscard]] inline bool isWordCharacter(char c) {
    return c == '_' || isDigit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c & 0x80) != 0;
}

[[nodiscard]] inline bool isBlank(char c) {
    return static_cast<unsigned char>(c) <= ' ';
}

/// A statement also ends at a brace, and after the head of a condition or a loop.
[[nodiscard]] std::vector<Token> scanC(std::string_view text);
/// The result has no marks of continuation.
[[nodiscard]] std::vector<Token> scanFortran(std::string_view text, Form form);
/// True if more lines are impossible in fixed form than look like its comments. Many codes keep free form in
/// files named *.F.
[[nodiscard]] bool needsFreeForm(std::string_view text);

} // namespace stopline::source
