#include "replay/seeker/questions/lines/later_tests.h"

#include "replay/seeker/mechanisms/expression/assignments.h"

#include <algorithm>

namespace stopline::seek {

namespace {

using expression::Construct;

/// Returns the words of the test and of the branches that it chooses from.
std::set<std::string> wordsUnder(StatementValues& statements, const Spot& test, const Spot& statement) {
    int lastLine = test.line;
    if (const std::vector<Construct>& around = statements.constructsAround(test); !around.empty()) {
        const Construct& own = around.front();
        if (own.kind != Construct::Kind::Loop || own.firstLine > statement.line) {
            lastLine = own.lastLine;
        }
    }
    std::set<std::string> words;
    for (Spot place = test; place.line <= lastLine; ++place.line) {
        const std::optional<source::Statement> one = statements.statementOf(place);
        for (std::size_t at = 0; one && at < one->tokens.size(); ++at) {
            words.insert(expression::wordAt(*one, at));
        }
    }
    return words;
}

} // namespace

bool onlyFollows(StatementValues& statements, const Spot& test, const Spot& statement) {
    if (test.file != statement.file || test.function != statement.function || test.line <= statement.line ||
        !statements.statementOf(test)) {
        return false;
    }
    const std::set<std::string> words = wordsUnder(statements, test, statement);
    const auto hasAny = [&words](std::initializer_list<const char*> wanted) {
        return std::ranges::any_of(wanted, [&words](const char* word) { return words.contains(word); });
    };
    if (hasAny({"goto", "go", "longjmp"})) {
        return false;
    }
    const bool leaves = hasAny({"break", "exit", "cycle", "return", "stop", "throw"});
    return std::ranges::none_of(statements.constructsAround(test), [&](const Construct& one) {
        const bool isSharedLoop = one.kind == Construct::Kind::Loop && one.firstLine <= statement.line;
        const bool isOwnTest = test.line <= one.endOfHead || test.line == one.lastLine;
        return isSharedLoop && (leaves || isOwnTest);
    });
}

} // namespace stopline::seek
