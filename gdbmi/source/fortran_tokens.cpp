#include "gdbmi/source/tokens.h"

#include <algorithm>
#include <utility>

namespace stopline::source {

namespace {

constexpr std::size_t kMarkColumn = 5; ///< from 0
constexpr std::size_t kFixedColumns = 72;

/// Without its trailing blanks.
std::string_view takeLine(std::string_view& text) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    while (!line.empty() && isBlank(line.back())) {
        line.remove_suffix(1);
    }
    return line;
}

std::size_t skipBlanks(std::string_view line, std::size_t from = 0) {
    while (from < line.size() && isBlank(line[from])) {
        ++from;
    }
    return from;
}

bool isFixedComment(std::string_view line) {
    return std::string_view("cCdD*").find(line[0]) != std::string_view::npos;
}

bool hasFixedMark(std::string_view line) {
    const std::size_t first = skipBlanks(line);
    return line[first] != '0' && (line[0] == '\t' ? first == 1 && isDigit(line[1])
                                                  : first == kMarkColumn && line.starts_with("     "));
}

/// Compilers can be told to read longer lines, so only what looks like a card's number is cut off.
std::string_view withoutSequenceNumber(std::string_view line) {
    constexpr std::size_t kCardColumns = 80;
    const bool isNumbered = line.size() == kCardColumns && isDigit(line.back()) &&
                            line.substr(0, kFixedColumns).ends_with("  ") &&
                            std::ranges::all_of(line.substr(kFixedColumns),
                                                [](char c) { return c == ' ' || isWordCharacter(c); });
    line = line.substr(0, isNumbered ? kFixedColumns : line.size());
    return takeLine(line);
}

class FortranScanner {
  public:
    FortranScanner(std::vector<Token>& tokens, bool isFixed) : m_tokens(tokens), m_isFixed(isFixed) {}

    void addLine(std::string_view line) {
        ++m_line;
        line = m_isFixed ? withoutSequenceNumber(line) : line;
        if (line.empty()) {
            return;
        }
        const std::size_t first = skipBlanks(line);
        const bool isMarked = m_isFixed ? hasFixedMark(line) : line[first] == '&';
        const bool isComment = !isMarked && (line[first] == '!' || (m_isFixed && isFixedComment(line)));
        if (isComment ? line.substr(first + 1).starts_with('$') : !isMarked && line[first] == '#') {
            State directive{.inDirective = true};
            add(line, first, 1, directive);
            addCode(line, first + 1, directive);
        } else if (!isComment) {
            if (!isMarked && !m_code.isContinued) {
                m_code = {};
            }
            m_code.isSpaced = m_code.isSpaced || !isMarked;
            const bool hasZeroMark = m_isFixed && line.starts_with("     0");
            addCode(line, isMarked || hasZeroMark ? first + 1 : first, m_code);
        }
    }

  private:
    struct State {
        bool inDirective = false;
        bool starts = true;
        bool isSpaced = true;
        bool isContinued = false;
        char quote = 0;          ///< of an open string
        std::size_t literal = 0; ///< its token
    };

    void add(std::string_view line, std::size_t at, std::size_t length, State& state) {
        m_tokens.push_back({.text = std::string(line.substr(at, length)),
                            .line = m_line,
                            .column = int(at) + 1,
                            .lastLine = m_line,
                            .isLiteral = state.quote != 0,
                            .isSpaced = std::exchange(state.isSpaced, false),
                            .inDirective = state.inDirective,
                            .starts = std::exchange(state.starts, line[at] == ';' && !state.inDirective)});
    }

    /// Returns the position after the string, or the end of the line.
    std::size_t extendLiteral(std::string_view line, std::size_t at, State& state) {
        const std::size_t closing = line.find(state.quote, at);
        const bool closes = closing != std::string_view::npos;
        state.isContinued = !closes && !m_isFixed && line.back() == '&';
        state.quote = closes ? '\0' : state.quote;
        state.isSpaced = false;
        const std::size_t end = closes ? closing + 1 : line.size();
        m_tokens[state.literal].text += line.substr(at, end - at - (state.isContinued ? 1 : 0));
        m_tokens[state.literal].lastLine = m_line;
        return end;
    }

    void addCode(std::string_view line, std::size_t at, State& state) {
        state.isContinued = false;
        while (at < line.size() && (state.quote != 0 || line[at] != '!')) {
            std::size_t end = at + 1;
            if (state.quote != 0) {
                end = extendLiteral(line, at, state);
            } else if (isBlank(line[at])) {
                state.isSpaced = true;
            } else if (const std::size_t next = skipBlanks(line, end);
                       line[at] == '&' && (next == line.size() || line[next] == '!')) {
                state.isContinued = true;
                return;
            } else {
                while (isWordCharacter(line[at]) && end < line.size() && isWordCharacter(line[end])) {
                    ++end;
                }
                state.quote = line[at] == '"' || line[at] == '\'' ? line[at] : '\0';
                state.literal = m_tokens.size();
                add(line, at, end - at, state);
            }
            at = end;
        }
    }

    std::vector<Token>& m_tokens;
    bool m_isFixed;
    int m_line = 0;
    State m_code; ///< lasts over comments and directives
};

} // namespace

std::vector<Token> scanFortran(std::string_view text, Form form) {
    std::vector<Token> tokens;
    for (FortranScanner scanner(tokens, form == Form::FixedFortran); !text.empty();) {
        scanner.addLine(takeLine(text));
    }
    return tokens;
}

bool needsFreeForm(std::string_view text) {
    int votes = 0; // prose between #if 0 and #endif must not decide
    for (bool inMacro = false; !text.empty();) {
        const std::string_view line = takeLine(text);
        if (std::exchange(inMacro, line.ends_with('\\')) || line.empty()) {
            continue;
        }
        const std::size_t first = skipBlanks(line);
        if (isFixedComment(line)) {
            votes -= line.size() == 1 || !isWordCharacter(line[1]) ? 1 : 0;
        } else if (isWordCharacter(line[first]) && !isDigit(line[first])) {
            const bool inLabelField = first < kMarkColumn && line.find('\t') > first;
            const bool isContinued =
                line.ends_with('&') && line.size() <= kFixedColumns && line.find('!') > line.size();
            votes += inLabelField || isContinued ? 1 : 0;
        }
    }
    return votes > 0;
}

} // namespace stopline::source
