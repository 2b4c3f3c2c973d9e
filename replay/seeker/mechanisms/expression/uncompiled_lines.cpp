#include "replay/seeker/mechanisms/expression/uncompiled_lines.h"

#include "replay/seeker/mechanisms/expression/assignments.h"

#include <algorithm>

namespace stopline::expression {

bool isUncompiled(const std::vector<source::Statement>& statements, int line, const std::set<int>& compiled,
                  bool marksStatements) {
    const auto hasCode = [&compiled](int first, int last) {
        return compiled.lower_bound(first) != compiled.upper_bound(last);
    };
    std::vector<std::vector<int>> open; // for each #if, the lines of its directives so far
    for (const source::Statement& one : statements) {
        const std::string word = one.isDirective() && wordAt(one, 0) == "#" ? wordAt(one, 1) : std::string();
        if (word == "if" || word == "ifdef" || word == "ifndef") {
            open.emplace_back();
        } else if (open.empty() || (word != "else" && word != "endif" && !word.starts_with("elif"))) {
            continue;
        }
        open.back().push_back(one.firstLine());
        if (word != "endif") {
            continue;
        }
        const std::vector<int> borders = std::move(open.back());
        open.pop_back();
        const auto end = std::ranges::upper_bound(borders, line);
        if (end != borders.begin() && end != borders.end() && !hasCode(*std::prev(end), *end) &&
            (marksStatements || hasCode(borders.front(), borders.back()))) {
            return true;
        }
    }
    return false;
}

} // namespace stopline::expression
