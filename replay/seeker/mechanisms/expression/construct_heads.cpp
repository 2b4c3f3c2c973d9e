#include "replay/seeker/mechanisms/expression/construct_heads.h"

#include <algorithm>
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

} // namespace

std::set<std::uint64_t> rowsOfConstructHeads(const debuginfo::FortranSource& source,
                                             const std::map<std::uint64_t, int>& rows) {
    using Statement = debuginfo::FortranSource::Statement;
    const auto statementAt = [&source](int line) {
        return std::ranges::lower_bound(source.statements(), line, {}, &Statement::lastLine);
    };
    std::set<std::uint64_t> heads;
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
