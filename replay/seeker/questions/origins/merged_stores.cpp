#include "replay/seeker/questions/origins/merged_stores.h"

#include "gdbmi/source/brackets.h"
#include "gdbmi/source/source_file.h"
#include "replay/seeker/mechanisms/expression/assignments.h"
#include "replay/seeker/mechanisms/expression/constructs.h"

#include <algorithm>
#include <set>

namespace stopline::seek {

namespace {

/// Without a condition before it. Empty unless the statement is a plain assignment.
std::string assignedText(const source::Statement& statement) {
    static const std::set<std::string> kAssigning{"=", "+=", "-=", "*=", "/="};
    int depth = 0;
    std::size_t first = 0;
    bool inCondition = false;
    for (std::size_t i = 0; i < statement.tokens.size(); ++i) {
        const std::string word =
            source::Statement{statement.tokens.subspan(i, 1), statement.ignoresCase}.code();
        depth += source::depthChange(word, "()");
        const bool opens = word == "if" || word == "where";
        if (opens || word == "else" || inCondition) {
            first = i + 1;
            inCondition = opens || depth > 0;
        } else if (kAssigning.contains(word) && depth == 0 && i > first) {
            return source::Statement{statement.tokens.subspan(first, i - first), statement.ignoresCase}.key();
        }
    }
    return {};
}

class StoreSource {
  public:
    StoreSource(const std::string& file, const std::string& text)
        : m_file(text, source::formOf(file, text)), m_statements(m_file.statements()) {}

    [[nodiscard]] std::vector<expression::Construct> around(int line) const {
        return expression::constructsAround(m_statements, line);
    }

    /// Null if the line has none.
    [[nodiscard]] const source::Statement* assignmentAt(int line) const {
        const auto found = std::ranges::find_if(m_statements, [line](const source::Statement& one) {
            return one.firstLine() <= line && line <= one.lastLine() && !expression::assignedBy(one).empty();
        });
        return found != m_statements.end() ? &*found : nullptr;
    }

    [[nodiscard]] bool declaresAt(int line) const {
        static const std::set<std::string> kWords{"use", "include", "implicit", "program"};
        return assignmentAt(line) == nullptr &&
               std::ranges::any_of(m_statements, [line](const source::Statement& one) {
                   return one.firstLine() == line &&
                          kWords.contains(source::Statement{one.tokens.first(1), true}.code());
               });
    }

    /// Their first lines. With a `target`, only those that have this left side.
    [[nodiscard]] std::vector<int> assignmentsIn(int first, int last, const std::string& target = {}) const {
        std::vector<int> lines;
        for (const source::Statement& one : m_statements) {
            if (first <= one.firstLine() && one.firstLine() <= last && !expression::assignedBy(one).empty() &&
                (target.empty() || assignedText(one) == target) &&
                (lines.empty() || lines.back() != one.firstLine())) {
                lines.push_back(one.firstLine());
            }
        }
        return lines;
    }

    /// The assignments nearby that have the same left side, with this one.
    [[nodiscard]] std::vector<int> rivalsOf(const source::Statement& own) const {
        constexpr int kMostLines = 30;
        const int line = own.firstLine();
        const auto constructs = around(line);
        const auto loop =
            std::ranges::find(constructs, expression::Construct::Kind::Loop, &expression::Construct::kind);
        const std::string target = assignedText(own);
        if (target.empty()) {
            return std::vector{line};
        }
        if (loop != constructs.end()) {
            return assignmentsIn(loop->firstLine, loop->lastLine, target);
        }
        return assignmentsIn(line - kMostLines, line + kMostLines, target);
    }

    [[nodiscard]] bool areAlternatives(int line, int other) const {
        return std::ranges::any_of(around(line), [&](const expression::Construct& one) {
            return one.firstLine <= other && other <= one.lastLine &&
                   one.branchOf(line) != one.branchOf(other);
        });
    }

    /// The later line lies in a branch that begins after the earlier one.
    [[nodiscard]] bool mayReplace(int earlier, int later) const {
        return std::ranges::any_of(around(later), [earlier](const expression::Construct& one) {
            return one.kind != expression::Construct::Kind::Loop && earlier < one.firstLine;
        });
    }

    /// The line assigns to an element, and so does another branch.
    [[nodiscard]] bool mayShareStore(int line) const {
        const source::Statement* own = assignmentAt(line);
        return own != nullptr && expression::assignedBy(*own).front().indirect &&
               std::ranges::any_of(rivalsOf(*own), [&](int other) { return areAlternatives(line, other); });
    }

  private:
    source::SourceFile m_file;
    std::vector<source::Statement> m_statements;
};

/// Each of the `rivals` has the same left side as `own`.
std::vector<int> chooseAmong(std::vector<int> rivals, int own, const std::vector<int>& makers,
                             const StoreLines& store, const StoreSource& source) {
    const auto maker = std::ranges::find_first_of(makers, rivals);
    const int likeliest =
        maker != makers.end() && (maker == makers.begin() || source.areAlternatives(own, *maker)) ? *maker
                                                                                                  : own;
    // The lines of masked instructions are arbitrary.
    std::erase_if(rivals, [&](int line) {
        const bool hasPart = maker != makers.end() ? std::ranges::count(makers, line) != 0 : store.isGuessed;
        return line == likeliest ||
               !(store.isSelected || (hasPart && source.areAlternatives(likeliest, line)));
    });
    rivals.insert(rivals.begin(), likeliest);
    return rivals;
}

} // namespace

bool onlyDeclares(const debuginfo::CodeLine& place) {
    return source::isFortranFile(place.file) &&
           StoreSource(place.file, source::readText(place.file)).declaresAt(place.line);
}

bool hasLostItsLine(const debuginfo::CodeLine& store, const debuginfo::CodeLine& maker) {
    const std::string text = source::readText(store.file);
    return store.line != 0 && !text.empty() &&
           StoreSource(store.file, text).assignmentAt(store.line) == nullptr &&
           StoreSource(maker.file, source::readText(maker.file)).mayShareStore(maker.line);
}

std::vector<int> alternativeAssignments(const std::string& file, int line) {
    const StoreSource source(file, source::readText(file));
    const source::Statement* own = source.assignmentAt(line);
    std::vector<int> lines = own != nullptr ? source.rivalsOf(*own) : std::vector<int>();
    std::erase_if(lines, [&](int other) { return !source.areAlternatives(line, other); });
    return lines;
}

std::vector<int> successiveAssignments(const std::string& file, int line) {
    const StoreSource source(file, source::readText(file));
    const source::Statement* own = source.assignmentAt(line);
    std::vector<int> lines = own != nullptr ? source.rivalsOf(*own) : std::vector<int>();
    std::erase_if(lines, [&](int other) {
        const auto [earlier, later] = std::minmax({own->firstLine(), other});
        return source.areAlternatives(line, other) || !source.mayReplace(earlier, later);
    });
    return lines;
}

std::vector<int> possibleAssignments(const StoreLines& store) {
    using expression::Construct;
    const StoreSource source(store.file, source::readText(store.file));
    const std::vector<Construct> around = source.around(store.line);
    const source::Statement* own = source.assignmentAt(store.line);
    const bool isWhere = own == nullptr && !around.empty() && around.front().kind == Construct::Kind::Where;
    std::vector<int> makers;
    for (const int line : store.makers) {
        if (const source::Statement* one = source.assignmentAt(line)) {
            makers.push_back(one->firstLine());
        }
    }
    // The head of a loop stores only its counter, which no statement in the loop computes.
    const bool isHead = own == nullptr && !around.empty() && store.line <= around.front().endOfHead;
    const bool isMadeInside =
        isHead && !makers.empty() && store.line < makers.front() && makers.front() <= around.front().lastLine;
    std::vector<int> lines;
    if (store.isOptimised && !makers.empty() && (store.isGuessed || isMadeInside)) {
        own = source.assignmentAt(makers.front());
    }
    if (own != nullptr && store.isOptimised) {
        lines = chooseAmong(source.rivalsOf(*own), own->firstLine(), makers, store, source);
        lines.front() = source.assignmentAt(lines.front()) == source.assignmentAt(store.line) ? store.line
                                                                                              : lines.front();
        // The store of the branches can also have the line of the next assignment.
        if (!makers.empty() && source.mayShareStore(makers.front()) &&
            source.around(makers.front()).front().lastLine < own->firstLine() &&
            !expression::namesIn(*own).contains(
                expression::assignedBy(*source.assignmentAt(makers.front())).front().variable)) {
            lines.push_back(makers.front());
        }
    } else if (isWhere || (isHead && store.isOptimised && (store.isGuessed || store.isSelected))) {
        lines = source.assignmentsIn(around.front().firstLine, around.front().lastLine);
    } else if (isHead && store.isOptimised && around.front().kind == Construct::Kind::Choice) {
        // A condition stores nothing. The store belongs to a branch, or has been delayed from an earlier
        // line.
        lines = source.assignmentsIn(around.front().firstLine, around.front().lastLine);
        if (!makers.empty() && std::ranges::count(lines, makers.front()) == 0) {
            lines.insert(lines.begin(), makers.front());
        } else if (lines.size() == 1) {
            lines.push_back(store.line); // the answer stays marked unless the operands confirm it
        }
    }
    return lines.empty() ? std::vector{store.line} : lines;
}

} // namespace stopline::seek
