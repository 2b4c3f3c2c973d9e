#include "replay/seeker/mechanisms/expression/constructs.h"

#include "replay/seeker/mechanisms/expression/assignments.h"

#include <algorithm>
#include <iterator>
#include <optional>

namespace stopline::expression {

namespace {

class ConstructReader {
  public:
    explicit ConstructReader(int line) : m_line(line) {}

    void takeC(const source::Statement& statement, bool elseFollows) {
        const std::string first = wordAt(statement, 0);
        const std::string& last = statement.tokens.back().text;
        if (statement.tokens[0].inHead) {
            addToHead(statement);
        } else if (first == "for" || first == "while" || first == "do") {
            open(Construct::Kind::Loop, statement, "");
        } else if (first == "if" || first == "switch") {
            open(Construct::Kind::Choice, statement, first == "if" ? "else" : "");
        } else if (first == "else" || first == "case" || first == "default") {
            addBranch(statement);
        } else if (last == "{") {
            m_open.push_back({std::nullopt, "}"});
        } else if (last == "}" || last == ";") {
            closeThrough(last, statement);
            while (!m_open.empty() && m_open.back().construct) {
                if (elseFollows && m_open.back().end == "else") {
                    m_open.back().end.clear();
                    break;
                }
                close(statement);
            }
        }
    }

    void takeFortran(const source::Statement& statement) {
        const auto isLabel = [](const std::string& word) {
            return !word.empty() && source::isDigit(word[0]);
        };
        const std::string label = isLabel(wordAt(statement, 0)) ? wordAt(statement, 0) : "";
        std::size_t at = label.empty() ? 0 : 1;
        at += wordAt(statement, at + 1) == ":" ? 2 : 0;
        const std::string first = wordAt(statement, at);
        const std::string second = wordAt(statement, at + 1);
        if (first == "do" && second != "=" && second != "(") {
            open(Construct::Kind::Loop, statement, isLabel(second) ? second : "enddo");
            addToHead(statement);
        } else if (first == "select" || first == "selectcase") {
            open(Construct::Kind::Choice, statement, "endselect");
        } else if ((first == "if" || first == "where") && second == "(") {
            open(first == "if" ? Construct::Kind::Choice : Construct::Kind::Where, statement, "end" + first);
            if (first == "if" ? wordAt(statement, statement.tokens.size() - 1) != "then"
                              : !assignedBy(statement).empty()) {
                close(statement);
            }
        } else if (first == "else" || first == "elseif" || first == "elsewhere" || first == "case") {
            addBranch(statement);
        } else if (first.starts_with("end") && (m_open.empty() || m_open.back().end != label)) {
            closeThrough(first == "end" ? first + second : first, statement);
        }
        while (!m_open.empty() && m_open.back().end == label) {
            close(statement);
        }
    }

    [[nodiscard]] const std::vector<Construct>& found() const { return m_found; }

  private:
    struct Open {
        std::optional<Construct> construct; ///< nothing for a block of C
        std::string end;                    ///< the word or label that ends or continues it
    };

    void open(Construct::Kind kind, const source::Statement& head, const std::string& end) {
        m_open.push_back({Construct{kind, head.firstLine(), head.lastLine()}, end});
    }

    void addBranch(const source::Statement& head) {
        const auto inner = std::find_if(m_open.rbegin(), m_open.rend(),
                                        [](const Open& one) { return one.construct.has_value(); });
        if (inner != m_open.rend()) {
            inner->construct->partings.push_back(head.firstLine());
        }
    }

    void addToHead(const source::Statement& clause) {
        if (m_open.empty() || !m_open.back().construct) {
            return;
        }
        Construct& loop = *m_open.back().construct;
        loop.endOfHead = clause.lastLine();
        for (std::size_t at = 0; at < clause.tokens.size(); ++at) {
            const std::string after = wordAt(clause, at + 1);
            const auto steps = [](const std::string& word) { return word == "++" || word == "--"; };
            if (steps(wordAt(clause, at - 1)) || steps(after) || after == "+=" || after == "-=" ||
                (after == "=" && wordAt(clause, at + 2) != "=")) {
                loop.counters.merge(namesIn({clause.tokens.subspan(at, 1), clause.ignoresCase}));
            }
        }
    }

    void close(const source::Statement& last) {
        if (auto& one = m_open.back().construct;
            one && one->firstLine <= m_line && m_line <= last.lastLine()) {
            one->lastLine = last.lastLine();
            m_found.push_back(*one);
        }
        m_open.pop_back();
    }

    /// The branches of an #if can leave further constructs open.
    void closeThrough(const std::string& end, const source::Statement& last) {
        for (bool isOpen = std::ranges::count(m_open, end, &Open::end) != 0; isOpen; close(last)) {
            isOpen = m_open.back().end != end;
        }
    }

    int m_line;
    std::vector<Open> m_open;
    std::vector<Construct> m_found;
};

} // namespace

int Construct::branchOf(int line) const {
    return int(std::ranges::upper_bound(partings, line) - partings.begin());
}

std::vector<Construct> constructsAround(const std::vector<source::Statement>& statements, int line) {
    std::vector<source::Statement> code;
    std::ranges::remove_copy_if(statements, std::back_inserter(code), &source::Statement::isDirective);
    ConstructReader reader(line);
    for (std::size_t i = 0; i < code.size(); ++i) {
        code[i].ignoresCase ? reader.takeFortran(code[i])
                            : reader.takeC(code[i], i + 1 < code.size() && wordAt(code[i + 1], 0) == "else");
    }
    return reader.found();
}

} // namespace stopline::expression
