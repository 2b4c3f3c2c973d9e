#include "gdbmi/source/tokens.h"

#include <algorithm>
#include <utility>

namespace stopline::source {

namespace {

bool isOneOf(std::string_view word, std::initializer_list<std::string_view> choices) {
    return std::ranges::find(choices, word) != choices.end();
}

/// Of the backslash and line end at the start of a text, or else 0.
std::size_t spliceLength(std::string_view text) {
    if (text.starts_with("\\\n")) {
        return 2;
    }
    return text.starts_with("\\\r\n") ? 3 : 0;
}

/// The position of the end of the line, or of the first unescaped `closing`.
std::size_t findUnescaped(std::string_view text, char closing) {
    std::size_t end = 1;
    while (end < text.size() && text[end] != closing && text[end] != '\n') {
        end += text[end] == '\\' ? std::max<std::size_t>(spliceLength(text.substr(end)), 2) : 1;
    }
    return std::min(end, text.size());
}

/// Of the blank or comment at the start of a text, or else 0.
std::size_t gapLength(std::string_view text) {
    if (text.starts_with("/*")) {
        return std::min(text.find("*/", 2), text.size() - 2) + 2;
    }
    if (text.starts_with("//")) {
        return findUnescaped(text, '\n');
    }
    return isBlank(text[0]) ? 1 : spliceLength(text);
}

std::size_t literalLength(std::string_view text, bool isRaw) {
    constexpr std::size_t kLongestOpening = 18;
    if (const std::size_t open = text.substr(0, kLongestOpening).find('('); isRaw && open < text.size()) {
        const std::string closing = std::string(")").append(text.substr(1, open - 1)).append("\"");
        const std::size_t end = text.find(closing, open);
        return end < text.size() ? end + closing.size() : text.size();
    }
    const std::size_t end = findUnescaped(text, text[0]);
    return end < text.size() && text[end] == text[0] ? end + 1 : end;
}

std::size_t wordOrSignLength(std::string_view text) {
    const bool number = isDigit(text[0]) || (text[0] == '.' && text.size() > 1 && isDigit(text[1]));
    const auto continuesNumber = [text](std::size_t at) {
        return text[at] == '.' || text[at] == '\'' ||
               ((text[at] == '+' || text[at] == '-') && (text[at - 1] | ' ') == 'e');
    };
    std::size_t end = 0;
    while (end < text.size() && (isWordCharacter(text[end]) || (number && continuesNumber(end)))) {
        ++end;
    }
    if (end != 0) {
        return end;
    }
    const bool isPair =
        isOneOf(text.substr(0, 2), {"->", "::", "++", "--", "<<", ">>", "<=", ">=", "==", "!=",
                                    "&&", "||", "+=", "-=", "*=", "/=", "%=", "&=", "|=", "^="});
    return isPair ? 2 : 1;
}

/// Takes the tokens outside directives, and marks those that start a statement.
class StatementMarker {
  public:
    void take(Token& token) {
        constexpr int kMostLines = 40; // as in a table of data
        const std::string& word = token.text;
        if (m_ended || token.line - m_first->line >= kMostLines) {
            token.starts = true;
            token.inHead = m_ended && m_headDepth > 0;
            m_first = &token;
        }
        const bool isLabel =
            word == ":" && m_headDepth == 0 && (m_first->text == "case" || m_first + 1 == &token);
        m_ended = isLabel || isOneOf(word, {";", "{", "}", "else", "do"});
        if (word == "(" && (m_headDepth > 0 || m_expectsHead)) {
            ++m_headDepth;
        } else if (word == ")" && m_headDepth > 0) {
            m_ended = --m_headDepth == 0;
        } else if (word == "{" && m_previous == ")") {
            m_headDepth = 0; // a lambda, or parentheses that the preprocessor leaves unbalanced
        }
        m_expectsHead =
            isOneOf(word, {"if", "for", "while", "switch"}) || (m_expectsHead && word == "constexpr");
        m_previous = word;
    }

  private:
    const Token* m_first = nullptr; ///< of the statement
    std::string_view m_previous;
    bool m_ended = true;
    bool m_expectsHead = false;
    int m_headDepth = 0;
};

} // namespace

std::vector<Token> scanC(std::string_view text) {
    std::vector<Token> tokens;
    Token next{.text = {}, .line = 1, .column = 1};
    while (!text.empty()) {
        std::size_t length = gapLength(text);
        const bool isGap = length != 0;
        if (!isGap) {
            const bool isRaw = text[0] == '"' && !next.isSpaced && !tokens.empty() &&
                               isOneOf(tokens.back().text, {"R", "LR", "uR", "UR", "u8R"});
            next.isLiteral = text[0] == '"' || text[0] == '\'';
            next.starts = text[0] == '#' && !std::exchange(next.inDirective, true);
            length = next.isLiteral ? literalLength(text, isRaw) : wordOrSignLength(text);
            Token& token = tokens.emplace_back(next);
            token.text = text.substr(0, length);
            token.lastLine = token.line + int(std::ranges::count(token.text, '\n'));
        }
        next.isSpaced = isGap;
        next.inDirective = next.inDirective && text[0] != '\n';
        for (const char c : text.substr(0, length)) {
            next.line += c == '\n' ? 1 : 0;
            next.column = c == '\n' ? 1 : next.column + 1;
        }
        text.remove_prefix(length);
    }
    StatementMarker marker;
    for (Token& token : tokens) {
        if (!token.inDirective) {
            marker.take(token);
        }
    }
    return tokens;
}

} // namespace stopline::source
