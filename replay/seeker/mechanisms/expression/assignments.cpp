#include "replay/seeker/mechanisms/expression/assignments.h"

#include "gdbmi/source/brackets.h"

#include <algorithm>
#include <cctype>

namespace stopline::expression {

namespace {

bool isName(const std::string& word) {
    return !word.empty() && source::isWordCharacter(word[0]) && !source::isDigit(word[0]);
}

bool selectsPart(const std::string& word, bool fortran) {
    return fortran ? word == "%" : word == "." || word == "->" || word == "::";
}

/// The token is a name, and no member. A leading :: selects nothing.
bool beginsDesignator(const source::Statement& statement, std::size_t at) {
    const std::string before = wordAt(statement, at - 1);
    const std::string owner = wordAt(statement, at - 2);
    return isName(wordAt(statement, at)) && (!selectsPart(before, statement.ignoresCase) ||
                                             (before == "::" && (!isName(owner) || owner == "else")));
}

/// Reads a name with its subscripts and members, and returns the index after it.
std::size_t readDesignator(const source::Statement& statement, std::size_t at, AssignedName& name) {
    name = {wordAt(statement, at), wordAt(statement, at), wordAt(statement, at - 1) == "*"};
    if (!statement.ignoresCase && wordAt(statement, at - 1) == "::") {
        name.variable.insert(0, "::");
    }
    const std::size_t first = at;
    for (int depth = 0; ++at < statement.tokens.size();) {
        const std::string word = wordAt(statement, at);
        if (word == "(" || word == "[" || depth > 0) {
            depth += source::depthChange(word, "()[]");
            name.indirect = true;
        } else if (selectsPart(word, statement.ignoresCase)) {
            name.part = wordAt(statement, ++at);
            name.indirect = name.indirect || word == "->";
        } else {
            break;
        }
    }
    const std::size_t length = std::min(at, statement.tokens.size()) - first;
    const std::string factor = wordAt(statement, first - 2);
    const bool followsOperand =
        factor != "else" && !factor.empty() &&
        (source::isWordCharacter(factor.back()) || factor == ")" || factor == "]" || factor == "*");
    name.text = !statement.ignoresCase && wordAt(statement, first - 1) == "*" && !followsOperand ? "*" : "";
    name.text += source::Statement{statement.tokens.subspan(first, length), statement.ignoresCase}.text();
    return at;
}

} // namespace

std::string wordAt(const source::Statement& statement, std::size_t index) {
    std::string text = index < statement.tokens.size() ? statement.tokens[index].text : "";
    for (char& c : text) {
        c = statement.ignoresCase ? char(std::tolower(static_cast<unsigned char>(c))) : c;
    }
    return text;
}

std::vector<AssignedName> assignedBy(const source::Statement& statement) {
    const bool isLoop =
        statement.tokens[0].inHead || namesIn(statement).contains(statement.ignoresCase ? "do" : "for");
    return statement.isDirective() || isLoop ? std::vector<AssignedName>() : assignedWithCounters(statement);
}

std::vector<AssignedName> assignedWithCounters(const source::Statement& statement) {
    static const std::set<std::string> assigning{
        "=", "+=", "-=", "*=", "/=", "%=", "&=", "|=", "^=", "++", "--"};
    const bool fortran = statement.ignoresCase;
    std::vector<AssignedName> found;

    for (std::size_t at = 0; at < statement.tokens.size(); ++at) {
        const std::string before = wordAt(statement, at - 1);
        // In Fortran these precede a keyword argument or an initialisation.
        if (!beginsDesignator(statement, at) ||
            (fortran && (before == "(" || before == "," || before.ends_with(':')))) {
            continue;
        }
        AssignedName name;
        const std::size_t end = readDesignator(statement, at, name);
        const std::string after = wordAt(statement, end);
        name.declares = !fortran && at > 0 && isName(wordAt(statement, 0)) &&
                        wordAt(statement, 0) != "else" && (isName(before) || before == "*");
        name.indirect = name.indirect && !name.declares;
        if ((fortran ? after == "=" && wordAt(statement, end + 1) != "="
                     : assigning.contains(after) || before == "++" || before == "--") &&
            wordAt(statement, 0) != "static") {
            found.push_back(name);
        }
    }
    return found;
}

std::vector<AssignedName> associatedBy(const source::Statement& statement) {
    static const std::set<std::string> associating{"allocate", "deallocate", "nullify", "move_alloc"};
    std::vector<AssignedName> found;
    bool hasList = false;
    int depth = 0;
    for (std::size_t at = 0; statement.ignoresCase && at < statement.tokens.size(); ++at) {
        const std::string before = wordAt(statement, at - 1);
        depth += source::depthChange(wordAt(statement, at), "()[]");
        if (!beginsDesignator(statement, at)) {
            continue;
        }
        AssignedName name;
        const std::string after = wordAt(statement, readDesignator(statement, at, name));
        const bool beginsItem = before == "(" || before == "," || before.ends_with(':');
        const bool isListed = hasList && depth == 1 && beginsItem && (after == "," || after == ")");
        if (isListed || (depth == 0 && !beginsItem && after == "=>")) {
            found.push_back(name);
        }
        hasList = hasList || (depth == 0 && associating.contains(name.variable));
    }
    return found;
}

std::vector<AssignedName> designatorsIn(const source::Statement& statement) {
    static const std::set<std::string> declaring{"integer",   "real",      "double", "complex",
                                                 "logical",   "character", "type",   "class",
                                                 "dimension", "intent",    "use"};
    const bool declares = statement.ignoresCase && declaring.contains(wordAt(statement, 0));
    std::vector<AssignedName> found;
    int depth = 0;
    for (std::size_t at = 0; at < statement.tokens.size(); ++at) {
        depth += int(statement.tokens[at].text == "(") - int(statement.tokens[at].text == ")");
        if (beginsDesignator(statement, at) && (!declares || depth > 0)) {
            readDesignator(statement, at, found.emplace_back());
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
