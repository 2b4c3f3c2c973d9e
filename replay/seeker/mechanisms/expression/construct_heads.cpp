#include "replay/seeker/mechanisms/expression/construct_heads.h"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <vector>

namespace stopline::expression {

namespace {

struct ConstructBody {
    int first = 0;
    int last = 0;
};

/// Without its label and the name of its construct.
std::string_view bareStatement(std::string_view text) {
    text.remove_prefix(std::min(text.find_first_not_of("0123456789"), text.size()));
    const std::size_t colon = text.find_first_of(":(=");
    if (colon != std::string_view::npos && text[colon] == ':') {
        text.remove_prefix(colon + 1);
    }
    return text;
}

bool isKeywordStatement(std::string_view text, std::initializer_list<std::string_view> keywords) {
    const std::size_t equals = text.find('=');
    const bool assigns =
        equals != std::string_view::npos &&
        std::ranges::count(text.substr(0, equals), '(') == std::ranges::count(text.substr(0, equals), ')');
    return !assigns &&
           std::ranges::any_of(keywords, [text](std::string_view one) { return text.starts_with(one); });
}

/// An outer one precedes those inside it.
std::vector<ConstructBody> constructBodiesOf(const debuginfo::FortranSource& source) {
    std::vector<ConstructBody> bodies;
    std::vector<int> open; // the first line of each body; 0 in a SELECT that is in no branch for a type
    for (const debuginfo::FortranSource::Statement& statement : source.statements()) {
        const std::string_view text = bareStatement(statement.text);
        const bool isBranch =
            isKeywordStatement(text, {"typeis(", "classis(", "classdefault", "rank(", "rankdefault"});
        if (!open.empty() && (isBranch || isKeywordStatement(text, {"endselect", "endassociate"}))) {
            if (open.back() != 0) {
                bodies.push_back({open.back(), statement.firstLine - 1});
            }
            open.pop_back();
        }
        if (isBranch || isKeywordStatement(text, {"associate("})) {
            open.push_back(statement.lastLine + 1);
        } else if (isKeywordStatement(text, {"selecttype(", "selectrank(", "selectcase("})) {
            open.push_back(0);
        }
    }
    std::ranges::sort(bodies, {}, &ConstructBody::first);
    return bodies;
}

struct CaseSelection {
    int head = 0;
    ConstructBody body = {};
    int statements = 0; ///< in its branches
};

/// An outer one precedes those inside it.
std::vector<CaseSelection> caseSelectionsOf(const debuginfo::FortranSource& source) {
    std::vector<CaseSelection> found;
    std::vector<CaseSelection> open; // without a head for another kind of SELECT
    for (const debuginfo::FortranSource::Statement& statement : source.statements()) {
        const std::string_view text = bareStatement(statement.text);
        if (!open.empty() && isKeywordStatement(text, {"endselect"})) {
            open.back().body.last = statement.lastLine;
            found.push_back(open.back());
            open.pop_back();
        } else if (!open.empty() && !isKeywordStatement(text, {"case(", "casedefault"})) {
            ++open.back().statements;
        }
        if (isKeywordStatement(text, {"selectcase("})) {
            open.push_back({.head = statement.firstLine, .body = {.first = statement.lastLine + 1}});
        } else if (isKeywordStatement(text, {"selecttype(", "selectrank("})) {
            open.emplace_back();
        }
    }
    std::erase_if(found, [](const CaseSelection& one) { return one.head == 0; });
    std::ranges::sort(found, {}, &CaseSelection::head);
    return found;
}

} // namespace

// The tests precede the branches. They are misplaced if an earlier statement of a branch follows them.
std::map<std::uint64_t, int> rowsOfSelections(const debuginfo::FortranSource& source,
                                              const std::map<std::uint64_t, int>& rows) {
    const auto statementAt = [&source](int line) {
        return std::ranges::lower_bound(source.statements(), line, {},
                                        &debuginfo::FortranSource::Statement::lastLine);
    };
    std::map<std::uint64_t, int> tests;
    for (const CaseSelection& selection : caseSelectionsOf(source)) {
        std::vector<std::pair<std::uint64_t, int>> inside;
        std::ranges::copy_if(rows, std::back_inserter(inside), [&](const auto& row) {
            return selection.body.first <= row.second && row.second <= selection.body.last &&
                   !tests.contains(row.first);
        });
        if (inside.size() < 2) {
            continue;
        }
        const auto first = statementAt(inside.front().second);
        const auto other =
            std::ranges::find_if(inside, [&](const auto& row) { return statementAt(row.second) != first; });
        if (other != inside.end() && statementAt(other->second) < first) {
            for (auto row = inside.begin(); row != other; ++row) {
                tests[row->first] = selection.head;
            }
        } else if (selection.statements == 1) {
            tests[inside.front().first] = selection.head;
        }
    }
    return tests;
}

std::set<std::uint64_t> rowsOfConstructHeads(const debuginfo::FortranSource& source,
                                             const std::map<std::uint64_t, int>& rows) {
    using Statement = debuginfo::FortranSource::Statement;
    const auto statementAt = [&source](int line) {
        return std::ranges::lower_bound(source.statements(), line, {}, &Statement::lastLine);
    };
    std::set<std::uint64_t> heads;
    for (const auto& [address, head] : rowsOfSelections(source, rows)) {
        heads.insert(address);
    }
    for (const auto& [address, line] : rows) {
        const auto statement = statementAt(line);
        if (statement != source.statements().end() &&
            isKeywordStatement(statement->text, {"endmodule", "endsubmodule"})) {
            heads.insert(address);
        }
    }
    // Unoptimised code keeps the order of the source, so a body cannot begin with one of its later
    // statements.
    for (const ConstructBody& body : constructBodiesOf(source)) {
        std::vector<std::uint64_t> leading;
        auto first = source.statements().end();
        bool isEarly = false;
        for (const auto& [address, line] : rows) {
            if (line < body.first || line > body.last || heads.contains(address)) {
                continue;
            }
            const auto statement = statementAt(line);
            if (leading.empty() || (statement == first && !isEarly)) {
                first = statement;
                leading.push_back(address);
            } else if (statement < first) {
                isEarly = true;
            } else {
                if (statement == first) { // its own code
                    heads.insert(leading.begin(), leading.end());
                }
                break;
            }
        }
    }
    return heads;
}

} // namespace stopline::expression
