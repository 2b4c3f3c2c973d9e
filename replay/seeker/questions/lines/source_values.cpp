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

expression::Term addressTermOf(const flow::Argument& memory) {
    using expression::Term;
    const auto registerOf = [](flow::Location at) {
        return at == 0 ? Term::word(0)
                       : Term::inRegister(unsigned((at - flow::kRegisters) / flow::kRegisterBytes));
    };
    return registerOf(memory.index)
        .apply("*", Term::word(std::int64_t(memory.scale)))
        .apply("+", registerOf(memory.base))
        .apply("+", Term::word(std::int64_t(memory.constant)));
}

const debuginfo::CodeLine& StatementValues::lineAt(Address code) {
    const auto [known, isNew] = m_lines.try_emplace(code);
    if (debuginfo::CodeLine& line = known->second; isNew) {
        line = m_image.files().lineAt(code).value_or(debuginfo::CodeLine());
        line.file = std::filesystem::path(line.file).lexically_normal();
    }
    return known->second;
}

Spot StatementValues::placeOf(Address code) {
    const debuginfo::CodeLine& line = lineAt(code);
    return {{}, 0, code, line.file, line.line, line.function};
}

StatementValues::File& StatementValues::fileOf(const Spot& place) {
    if (const auto known = m_files.find(place.file); known != m_files.end()) {
        return known->second;
    }
    // The name of an included file does not tell its language.
    const Function* function = m_image.functionAt(place.pc);
    const bool isFortran = function != nullptr && source::isFortranFile(*function->rows.front().file) &&
                           !place.file.ends_with(".c") && !place.file.ends_with(".cpp");
    const std::string text = source::readText(place.file);
    const source::Form form = source::formOf(place.file, text, isFortran);
    File& file = m_files.emplace(place.file, File{source::SourceFile(text, form)}).first->second;
    file.byLine = file.scanned.statementsByLine();
    file.single = file.scanned.statements();
    return file;
}

std::optional<source::Statement> StatementValues::statementOf(const Spot& place) {
    const std::vector<source::Statement>& all = fileOf(place).byLine;
    const auto found = std::ranges::lower_bound(all, place.line, {}, &source::Statement::lastLine);
    const bool hasLine = found != all.end() && !found->isDirective() && found->firstLine() <= place.line;
    return hasLine ? std::optional(*found) : std::nullopt;
}

Spot StatementValues::startOf(Spot place) {
    if (const auto statement = statementOf(place)) {
        place.line = statement->firstLine();
    }
    return place;
}

const std::vector<expression::Construct>& StatementValues::constructsAround(const Spot& place) {
    File& file = fileOf(place);
    const auto [known, isNew] = file.constructs.try_emplace(place.line);
    if (isNew) {
        known->second = expression::constructsAround(file.single, place.line);
    }
    return known->second;
}

bool StatementValues::followsDirective(const Spot& place) {
    const std::vector<source::Statement>& all = fileOf(place).byLine;
    const auto own = std::ranges::lower_bound(all, place.line, {}, &source::Statement::lastLine);
    return own != all.begin() && std::prev(own)->isDirective() &&
           std::prev(own)->code().find("omp") != std::string::npos;
}

std::optional<expression::Scope> StatementValues::scopeOf(const Spot& place) {
    const Function* function = m_image.functionAt(place.pc);
    const auto [entry, isNew] = m_entryScopes.try_emplace(function);
    if (isNew && function != nullptr) {
        entry->second = scopeAt(function->body);
    }
    if (!entry->second) {
        return std::nullopt;
    }
    expression::CodePoint point = entry->second->point;
    point.address = place.pc;
    auto scope = expression::Scope::at(point, entry->second->unit, place.file, place.line);
    if (scope) {
        scope->files = entry->second->files;
    }
    return scope;
}

std::optional<expression::Scope> StatementValues::scopeAt(Address code) const try {
    expression::Scope scope = expression::Scope::ofCondition(m_image.files(), code);
    scope.readsAccessors = false;
    return scope;
} catch (const expression::Unsupported&) {
    return std::nullopt;
}

std::vector<SourceValue> StatementValues::operandsOf(const Spot& place) {
    constexpr std::size_t kMostOperands = 12;
    const auto statement = statementOf(place);
    const auto scope = scopeAt(place.pc);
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

std::vector<std::string> StatementValues::targetsOf(const Spot& place) {
    std::vector<std::string> targets;
    if (const auto statement = statementOf(place)) {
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
