#include "replay/seeker/expression/assignments.h"

#include <algorithm>
#include <cctype>

namespace stopline::expression {

namespace {

/// Empty outside the statement.
std::string wordAt(const source::Statement& statement, std::size_t index) {
    std::string text = index < statement.tokens.size() ? statement.tokens[index].text : "";
    for (char& c : text) {
        c = statement.ignoresCase ? char(std::tolower(static_cast<unsigned char>(c))) : c;
    }
    return text;
}

bool isName(const std::string& word) {
    return !word.empty() && source::isWordCharacter(word[0]) && !source::isDigit(word[0]);
}

bool selectsPart(const std::string& word, bool fortran) {
    return fortran ? word == "%" : word == "." || word == "->" || word == "::";
}

/// Reads a name with its subscripts and members, and returns the index after it.
std::size_t readDesignator(const source::Statement& statement, std::size_t at, AssignedName& name) {
    name = {wordAt(statement, at), wordAt(statement, at), wordAt(statement, at - 1) == "*"};
    for (int depth = 0; ++at < statement.tokens.size();) {
        const std::string word = wordAt(statement, at);
        if (word == "(" || word == "[" || depth > 0) {
            depth += word == "(" || word == "[" ? 1 : word == ")" || word == "]" ? -1 : 0;
            name.indirect = true;
        } else if (selectsPart(word, statement.ignoresCase)) {
            name.part = wordAt(statement, ++at);
            name.indirect = name.indirect || word == "->";
        } else {
            break;
        }
    }
    return at;
}

} // namespace

std::vector<AssignedName> assignedBy(const source::Statement& statement) {
    static const std::set<std::string> assigning{
        "=", "+=", "-=", "*=", "/=", "%=", "&=", "|=", "^=", "++", "--"};
    const bool fortran = statement.ignoresCase;
    std::vector<AssignedName> found;
    if (statement.isDirective() || statement.tokens[0].inHead ||
        namesIn(statement).contains(fortran ? "do" : "for")) {
        return found;
    }
    for (std::size_t at = 0; at < statement.tokens.size(); ++at) {
        const std::string before = wordAt(statement, at - 1);
        // In Fortran these precede a keyword argument or an initialisation.
        if (!isName(wordAt(statement, at)) || selectsPart(before, fortran) ||
            (fortran && (before == "(" || before == "," || before.ends_with(':')))) {
            continue;
        }
        AssignedName name;
        const std::string after = wordAt(statement, readDesignator(statement, at, name));
        name.declares = !fortran && at > 0 && isName(wordAt(statement, 0)) &&
                        wordAt(statement, 0) != "else" && (isName(before) || before == "*");
        name.indirect = name.indirect && !name.declares;
        if ((fortran ? after == "=" : assigning.contains(after) || before == "++" || before == "--") &&
            wordAt(statement, 0) != "static") {
            found.push_back(name);
        }
    }
    return found;
}

std::set<std::string> namesIn(const source::Statement& statement) {
    std::set<std::string> found;
    for (std::size_t at = 0; at < statement.tokens.size(); ++at) {
        if (const std::string word = wordAt(statement, at); isName(word)) {
            found.insert(word);
        }
    }
    return found;
}

} // namespace stopline::expression
