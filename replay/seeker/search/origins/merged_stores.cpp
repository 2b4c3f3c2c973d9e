#include "replay/seeker/search/origins/merged_stores.h"

#include "gdbmi/source/source_file.h"

#include <algorithm>
#include <cstdlib>

namespace stopline::seek {

namespace {

/// Without a condition before it. Empty unless the statement is a plain assignment.
std::string assignedText(const source::Statement& statement) {
    int depth = 0;
    std::size_t first = 0;
    bool inCondition = false;
    for (std::size_t i = 0; i < statement.tokens.size(); ++i) {
        const std::string word =
            source::Statement{statement.tokens.subspan(i, 1), statement.ignoresCase}.code();
        depth += word == "(" ? 1 : word == ")" ? -1 : 0;
        const bool opens = word == "if" || word == "where";
        if (opens || word == "else" || inCondition) {
            first = i + 1;
            inCondition = opens || depth > 0;
        } else if (word == "=" && depth == 0 && i > first) {
            return source::Statement{statement.tokens.subspan(first, i - first), statement.ignoresCase}.key();
        }
    }
    return {};
}

} // namespace

std::set<int> rivalAssignments(const std::string& file, int line) {
    constexpr int kMostLines = 30;
    const std::string text = source::readText(file);
    const source::SourceFile scanned(text, source::formOf(file, text));
    const std::vector<source::Statement> statements = scanned.statements();
    const auto own = std::ranges::find_if(statements, [line](const auto& one) {
        return one.firstLine() <= line && line <= one.lastLine() && !assignedText(one).empty();
    });
    std::set<int> lines;
    for (auto one = statements.begin(); own != statements.end() && one != statements.end(); ++one) {
        if (one != own && std::abs(one->lastLine() - line) <= kMostLines &&
            assignedText(*one) == assignedText(*own)) {
            for (int each = one->firstLine(); each <= one->lastLine(); ++each) {
                lines.insert(each);
            }
        }
    }
    lines.erase(line);
    return lines;
}

} // namespace stopline::seek
