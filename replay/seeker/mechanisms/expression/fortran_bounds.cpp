#include "replay/seeker/mechanisms/expression/fortran_bounds.h"

#include "gdbmi/debuginfo/dwarf_lines.h"
#include "replay/seeker/mechanisms/expression/assignments.h"

#include <algorithm>
#include <dwarf.h>

namespace stopline::expression {

namespace {

/// The contents of the parentheses that follow a word at the start of an item. Empty if there are none.
Tokens parenthesesAfter(const std::string& word, Tokens list) {
    for (const Tokens item : splitTokens(list, ",")) {
        if (item.size() > 3 && wordAt({item, true}, 0) == word && item[1].text == "(" &&
            item.back().text == ")") {
            return item.subspan(2, item.size() - 3);
        }
    }
    return {};
}

/// Empty unless the statement declares the array with `::`.
Tokens shapeIn(const source::Statement& statement, const std::string& name) {
    const Tokens tokens = statement.tokens;
    for (std::size_t at = 0; at + 1 < tokens.size() && !statement.isConditional(); ++at) {
        const bool isSplit = tokens[at].text == ":" && tokens[at + 1].text == ":";
        if (tokens[at].text == "::" || isSplit) {
            const Tokens entities = tokens.subspan(at + (isSplit ? 2 : 1));
            const Tokens own = parenthesesAfter(name, entities);
            const bool isListed = std::ranges::any_of(splitTokens(entities, ","), [&name](Tokens one) {
                return one.size() == 1 && wordAt({one, true}, 0) == name;
            });
            return isListed ? parenthesesAfter("dimension", tokens.first(at)) : own;
        }
    }
    return {};
}

/// From the procedure's first line to its end, with the procedures that it contains.
std::vector<source::Statement> statementsOfProcedure(const source::SourceFile& file, int firstLine) {
    std::vector<source::Statement> own;
    int depth = 0;
    for (const source::Statement& one : file.statements()) {
        if (one.lastLine() < firstLine || one.isDirective()) {
            continue;
        }
        own.push_back(one);
        const std::string first = wordAt(one, 0);
        const std::string joined = first + wordAt(one, 1);
        const std::set<std::string> words = namesIn(one);
        if (joined == "end" || joined.starts_with("endsubroutine") || joined.starts_with("endfunction") ||
            joined.starts_with("endprogram") || joined.starts_with("endprocedure")) {
            if (depth-- == 0) {
                break;
            }
        } else if (own.size() > 1 && (words.contains("subroutine") || words.contains("function"))) {
            ++depth;
        }
    }
    return own;
}

} // namespace

std::vector<Tokens> splitTokens(Tokens tokens, std::string_view separator) {
    std::vector<Tokens> parts;
    std::size_t start = 0;
    int depth = 0;
    for (std::size_t at = 0; at < tokens.size(); ++at) {
        depth += int(tokens[at].text == "(") - int(tokens[at].text == ")");
        if (depth == 0 && tokens[at].text == separator) {
            parts.push_back(tokens.subspan(start, at - start));
            start = at + 1;
        }
    }
    parts.push_back(tokens.subspan(start));
    return parts;
}

std::string textOfTokens(Tokens tokens) {
    return tokens.empty() ? std::string() : source::Statement{tokens, true}.code();
}

bool mayDefine(const source::Statement& statement, const std::string& name) {
    const std::set<std::string> words = namesIn(statement);
    const auto isNamed = [&name](const AssignedName& one) {
        return one.variable == name || one.part == name;
    };
    return words.contains(name) &&
           (words.contains("read") || std::ranges::any_of(assignedWithCounters(statement), isNamed) ||
            std::ranges::any_of(associatedBy(statement), isNamed));
}

std::optional<FortranArray> arrayAsDeclared(const std::string& name, const Object& whole,
                                            const Scope& scope) {
    const names::Meaning meaning = names::resolve(scope, name);
    if (meaning.kind != names::Meaning::Kind::Local || attributeOf(whole.type, DW_AT_data_location) ||
        names::isRegion(scope.point.function)) {
        return std::nullopt;
    }
    Dwarf_Die unit = scope.unit;
    const std::string path = debuginfo::sourcePath(&unit, std::string(names::fileOf(meaning.entry)).c_str());
    const std::string text = source::readText(path);
    const source::SourceFile file(text, source::formOf(path, text, true));
    const std::vector<source::Statement> statements =
        statementsOfProcedure(file, names::lineOf(scope.blocks.back()));
    std::vector<Tokens> shapes;
    for (const source::Statement& one : statements) {
        if (const Tokens shape = shapeIn(one, name); !shape.empty()) {
            shapes.push_back(shape);
        }
    }
    if (shapes.size() != 1) {
        return std::nullopt;
    }
    for (const std::string& word : namesIn({shapes.front(), true})) {
        const auto changes = [&word](const source::Statement& one) { return mayDefine(one, word); };
        if (word == name || std::ranges::any_of(statements, changes)) {
            return std::nullopt;
        }
    }
    FortranArray array{Object{typeOf(whole.type), whole.storage}, {}};
    Term stride = Term::word(std::int64_t(sizeOfType(array.first.type)));
    for (const Tokens dimension : splitTokens(shapes.front(), ",")) {
        const std::vector<Tokens> bounds = splitTokens(dimension, ":");
        const Term lower =
            bounds.size() == 2 ? asSubscript(compile(textOfTokens(bounds[0]), scope)) : Term::word(1);
        const std::string last = textOfTokens(bounds.back());
        const Term upper =
            last == "*" ? Term::failure("unknown array bounds") : asSubscript(compile(last, scope));
        if (lower.alwaysFails() || stride.alwaysFails()) {
            return std::nullopt;
        }
        stride = stride.apply("*", array.dimensions.emplace_back(Dimension{lower, upper, stride}).extent());
    }
    return array;
}

} // namespace stopline::expression
