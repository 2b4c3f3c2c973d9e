#include "replay/seeker/questions/origins/merged_updates.h"

#include "replay/seeker/mechanisms/expression/assignments.h"

#include <algorithm>

namespace stopline::seek {

namespace {

bool updatesOneOf(const source::Statement& statement, const std::set<std::string>& names) {
    using expression::AssignedName;
    const bool isCompound =
        std::ranges::count(statement.tokens, std::string_view("="), &source::Token::text) == 0;
    return std::ranges::any_of(expression::assignedBy(statement), [&](const AssignedName& name) {
        return names.contains(name.part) &&
               (isCompound ||
                std::ranges::count(expression::designatorsIn(statement), name.part, &AssignedName::part) > 1);
    });
}

} // namespace

std::set<int> updatesBefore(const std::string& file, int line) {
    constexpr int kMostLines = 50;
    const std::string text = source::readText(file);
    const source::SourceFile scanned(text, source::formOf(file, text));
    const std::vector<source::Statement> statements = scanned.statementsByLine();
    const auto own =
        std::ranges::find_if(statements, [line](const auto& one) { return line <= one.lastLine(); });
    std::set<int> lines;
    for (auto one = statements.begin(); own != statements.end() && one != own; ++one) {
        if (one->lastLine() + kMostLines >= line && updatesOneOf(*one, expression::namesIn(*own))) {
            for (int each = one->firstLine(); each <= one->lastLine(); ++each) {
                lines.insert(each);
            }
        }
    }
    return lines;
}

} // namespace stopline::seek
