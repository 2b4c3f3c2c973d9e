#include "replay/seeker/questions/origins/merged_updates.h"

#include "replay/seeker/mechanisms/expression/assignments.h"
#include "replay/seeker/mechanisms/expression/constructs.h"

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

bool isReadAfterUpdate(const std::string& file, const UpdatedRead& read) {
    const std::string text = source::readText(file);
    const source::SourceFile scanned(text, source::formOf(file, text));
    const std::vector<source::Statement> statements = scanned.statements();
    const auto hasAt = [&statements](int line, const auto& fits) {
        return std::ranges::any_of(statements, [&](const source::Statement& one) {
            return one.firstLine() <= line && line <= one.lastLine() && fits(one);
        });
    };
    const auto updates = [&read](const source::Statement& one) { return updatesOneOf(one, {read.variable}); };
    // A copy to the stack can have the line of any statement, so a copy must be the whole right side.
    const auto reads = [&read](const source::Statement& one) {
        const std::size_t last = one.tokens.size() - (one.tokens.back().text == ";" ? 2 : 1);
        return read.isCopied ? expression::wordAt(one, last) == read.variable &&
                                   expression::wordAt(one, last - 1) == "="
                             : expression::namesIn(one).contains(read.variable);
    };
    const auto endsBetween = [&read](const expression::Construct& one) {
        return one.kind == expression::Construct::Kind::Loop && one.lastLine < read.read;
    };
    return hasAt(read.update, updates) && hasAt(read.read, reads) && !hasAt(read.read, updates) &&
           std::ranges::none_of(expression::constructsAround(statements, read.update), endsBetween);
}

} // namespace stopline::seek
