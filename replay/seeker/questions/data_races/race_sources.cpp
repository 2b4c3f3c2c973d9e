#include "replay/seeker/questions/data_races/race_sources.h"

#include "replay/seeker/mechanisms/expression/assignments.h"

#include <algorithm>
#include <map>

namespace stopline::races {

namespace {

/// The number of tokens before the first operator that assigns; all of them if there is none.
std::size_t leftSideOf(const source::Statement& statement) {
    return std::size_t(std::ranges::find_if(statement.tokens,
                                            [](const source::Token& one) {
                                                return !one.isLiteral && one.text.ends_with('=');
                                            }) -
                       statement.tokens.begin());
}

/// From its last =, or else all of it.
source::Statement rightSideOf(source::Statement statement) {
    for (std::size_t at = statement.tokens.size(); at-- > 0;) {
        if (statement.tokens[at].text == "=") {
            return {statement.tokens.subspan(at), statement.ignoresCase};
        }
    }
    return statement;
}

/// Empty unless the statement begins a counting loop.
std::set<std::string> counterOf(const source::Statement& statement) {
    const std::size_t end = leftSideOf(statement);
    return end != 0 && end < statement.tokens.size() &&
                   expression::namesIn(statement).contains(statement.ignoresCase ? "do" : "for")
               ? expression::namesIn({statement.tokens.subspan(end - 1, 1), statement.ignoresCase})
               : std::set<std::string>();
}

} // namespace

std::string assignedElement(const source::SourceFile& file, int line) {
    for (const source::Statement& statement : file.statementsByLine()) {
        if (line < statement.firstLine() || line > statement.lastLine()) {
            continue;
        }
        const std::vector<expression::AssignedName> assigned = expression::assignedBy(statement);
        const source::Statement left{statement.tokens.first(leftSideOf(statement)), statement.ignoresCase};
        if (assigned.size() == 1 && assigned[0].indirect && !left.tokens.empty() &&
            left.tokens.size() < statement.tokens.size() &&
            expression::namesIn({left.tokens.first(1), left.ignoresCase}).contains(assigned[0].variable)) {
            return left.text();
        }
    }
    return {};
}

std::optional<ScalarUse> useOfScalar(const source::SourceFile& file, const std::string& name, int first,
                                     int last) {
    ScalarUse use;
    std::set<std::string> varying;
    std::map<std::string, std::string> values; // the right side of each name's first assignment
    for (const source::Statement& statement : file.statements()) {
        if (statement.firstLine() <= first) {
            continue;
        }
        const std::set<std::string> names = expression::namesIn(statement);
        if (statement.firstLine() > last || (statement.isDirective() && names.contains("parallel"))) {
            break;
        }
        varying.merge(counterOf(statement));
        const bool usesVarying =
            std::ranges::any_of(expression::namesIn(rightSideOf(statement)),
                                [&](const std::string& one) { return varying.contains(one); });
        bool assigns = false;
        for (const expression::AssignedName& target : expression::assignedBy(statement)) {
            const std::string value = rightSideOf(statement).key();
            if (usesVarying || values.try_emplace(target.variable, value).first->second != value) {
                varying.insert(target.variable);
            }
            assigns = assigns || (target.variable == name && !target.indirect && !target.declares);
        }
        if (assigns && use.assignment == 0) {
            use.assignment = statement.firstLine();
        } else if (!assigns && use.assignment != 0 && use.read == 0 && !statement.isDirective() &&
                   names.contains(name)) {
            use.read = statement.firstLine();
        }
    }
    use.varies = varying.contains(name);
    return use.assignment != 0 ? std::optional(use) : std::nullopt;
}

} // namespace stopline::races
