#include "replay/seeker/questions/lines/argument_values.h"

#include "gdbmi/source/brackets.h"
#include "replay/seeker/mechanisms/expression/assignments.h"

#include <algorithm>

namespace stopline::seek {

namespace {

/// The end of the argument or list item that begins at a token.
std::size_t endOfArgument(const source::Statement& statement, std::size_t begin) {
    std::size_t end = begin;
    for (int depth = 0; end < statement.tokens.size(); ++end) {
        const std::string& word = statement.tokens[end].text;
        depth += source::depthChange(word, "()[]");
        if (depth < 0 || (depth == 0 && (word == "," || word == ";"))) {
            break;
        }
    }
    return end;
}

} // namespace

std::vector<std::string> changeableArguments(const source::Statement& statement, bool isCxx) {
    const std::set<std::string> words = expression::namesIn(statement);
    const bool reads = statement.ignoresCase && words.contains("read");
    const bool isOnlyCall = expression::assignedWithCounters(statement).empty() && !words.contains("if") &&
                            !words.contains("while") && !words.contains("return");
    const bool byReference = statement.ignoresCase ? reads || words.contains("call") : isCxx && isOnlyCall;
    const std::vector<expression::AssignedName> designators = expression::designatorsIn(statement);
    std::vector<std::string> arguments;
    for (std::size_t at = 1; at < statement.tokens.size(); ++at) {
        const std::string& before = statement.tokens[at - 1].text;
        const bool followsKeyword = statement.ignoresCase && (before == "=" || (reads && before == ")"));
        const bool hasAmpersand = statement.tokens[at].text == "&";
        if ((before != "(" && before != "," && !followsKeyword) || (!hasAmpersand && !byReference)) {
            continue;
        }
        const std::size_t begin = hasAmpersand ? at + 1 : at;
        const std::size_t end = endOfArgument(statement, begin);
        if (end == begin) {
            continue;
        }
        const std::string text =
            source::Statement{statement.tokens.subspan(begin, end - begin), statement.ignoresCase}.text();
        if (std::ranges::count(designators, text, &expression::AssignedName::text) != 0 &&
            std::ranges::count(arguments, text) == 0) {
            arguments.push_back(text);
        }
    }
    return arguments;
}

} // namespace stopline::seek
