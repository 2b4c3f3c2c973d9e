#include "replay/seeker/questions/lines/source_values.h"

#include "replay/seeker/mechanisms/expression/assignments.h"
#include "replay/seeker/mechanisms/expression/compiler.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/expression/types.h"
#include "replay/seeker/questions/lines/visit_taps.h"

#include <dwarf.h>
#include <filesystem>
#include <sstream>

namespace stopline::seek {

namespace {

/// The parentheses after `if` and the like, if the statement has just one such head. Otherwise all of it.
source::Statement conditionIn(const source::Statement& statement) {
    static const std::set<std::string> heads{"if", "elseif", "while", "for", "switch", "case"};
    std::vector<std::size_t> openings;
    for (std::size_t at = 1; at < statement.tokens.size(); ++at) {
        if (statement.tokens[at].text == "(" && heads.contains(expression::wordAt(statement, at - 1))) {
            openings.push_back(at);
        }
    }
    if (openings.size() != 1) {
        return statement;
    }
    const std::span<const source::Token> rest = statement.tokens.subspan(openings.front());
    std::size_t length = 1;
    for (int depth = 1; depth > 0 && length < rest.size(); ++length) {
        depth += int(rest[length].text == "(") - int(rest[length].text == ")");
    }
    return {rest.first(length), statement.ignoresCase};
}

} // namespace

SourceValue::Style SourceValue::styleOf(Dwarf_Die type, bool isFortran) {
    if (debuginfo::tagOf(type) == DW_TAG_pointer_type && !isFortran) {
        return Style::Pointer;
    }
    if (debuginfo::constantOf(type, DW_AT_encoding) == DW_ATE_boolean) {
        return isFortran ? Style::Logical : Style::Bool;
    }
    return Style::Number;
}

std::optional<SourceValue> SourceValue::of(const std::string& text, const expression::Scope& scope) try {
    SourceValue value{text, expression::compile(text, scope)};
    if (const auto object = expression::compileObject(text, scope)) {
        value.address = object->storage.address;
        value.style = styleOf(object->type, scope.fortran);
    }
    return value;
} catch (const expression::Unsupported&) {
    return std::nullopt;
}

VisitValue SourceValue::shown(std::optional<std::uint64_t> bits) const {
    VisitValue value;
    readTappedValue(*term.operator->(), bits, value);
    if (!bits || style == Style::Number) {
        return value;
    }
    std::ostringstream text;
    if (style == Style::Pointer) {
        text << "0x" << std::hex << *bits;
    } else if (style == Style::Bool) {
        text << std::boolalpha << (*bits != 0);
    } else {
        text << (*bits != 0 ? ".TRUE." : ".FALSE.");
    }
    return {VisitValue::Kind::Text, *bits, text.str()};
}

Spot StatementValues::placeOf(Address code) const {
    const debuginfo::CodeLine line = m_image.files().lineAt(code).value_or(debuginfo::CodeLine());
    return {{}, 0, code, std::filesystem::path(line.file).lexically_normal(), line.line, line.function};
}

std::optional<source::Statement> StatementValues::statementAt(Address code) {
    const Spot place = placeOf(code);
    const auto [known, isNew] = m_statements.try_emplace(place.file);
    if (isNew) {
        const std::string text = source::readText(place.file);
        known->second = m_files.emplace_back(text, source::formOf(place.file, text)).statementsByLine();
    }
    const auto found = std::ranges::find_if(known->second, [&place](const source::Statement& one) {
        return !one.isDirective() && one.firstLine() <= place.line && place.line <= one.lastLine();
    });
    return found != known->second.end() ? std::optional(*found) : std::nullopt;
}

int StatementValues::firstLineOf(Address code) {
    const auto statement = statementAt(code);
    return statement ? statement->firstLine() : placeOf(code).line;
}

std::optional<expression::Scope> StatementValues::scopeAt(Address code) const try {
    return expression::Scope::ofCondition(m_image.files(), code);
} catch (const expression::Unsupported&) {
    return std::nullopt;
}

std::vector<SourceValue> StatementValues::operandsOf(Address jump) {
    constexpr std::size_t kMostOperands = 12;
    const auto statement = statementAt(jump);
    const auto scope = scopeAt(jump);
    std::vector<SourceValue> values;
    if (!statement || !scope) {
        return values;
    }
    for (const expression::AssignedName& name : expression::designatorsIn(conditionIn(*statement))) {
        if (values.size() < kMostOperands && std::ranges::count(values, name.text, &SourceValue::name) == 0) {
            if (auto value = SourceValue::of(name.text, *scope)) {
                values.push_back(*std::move(value));
            }
        }
    }
    return values;
}

std::vector<std::string> StatementValues::targetsOf(Address code) {
    std::vector<std::string> targets;
    if (const auto statement = statementAt(code)) {
        for (const expression::AssignedName& name : expression::assignedWithCounters(*statement)) {
            const std::string& text = name.declares ? name.variable : name.text;
            if (std::ranges::count(targets, text) == 0) {
                targets.push_back(text);
            }
        }
    }
    return targets;
}

} // namespace stopline::seek
