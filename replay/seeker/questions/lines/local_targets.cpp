#include "replay/seeker/questions/lines/local_targets.h"

#include "replay/seeker/mechanisms/expression/assignments.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/flow/flow.h"

#include <algorithm>
#include <dwarf.h>

namespace stopline::seek {

std::optional<LocalTarget> LocalTarget::in(const expression::Scope& scope, const std::string& name) try {
    const names::Meaning meaning = names::resolve(scope, name);
    if (meaning.kind != names::Meaning::Kind::Local || meaning.address != 0) {
        return std::nullopt;
    }
    const Dwarf_Die type = expression::typeOf(meaning.entry);
    if (debuginfo::tagOf(type) == DW_TAG_reference_type ||
        (scope.fortran && debuginfo::tagOf(type) == DW_TAG_pointer_type)) {
        return std::nullopt;
    }
    return LocalTarget{
        .value = {.name = name, .term = {}, .style = SourceValue::styleOf(type, scope.fortran)},
        .type = expression::numberTypeOf(type),
        .entry = meaning.entry,
        .ranges = expression::rangesOf(meaning.entry, scope.point.bias)};
} catch (const expression::Unsupported&) {
    return std::nullopt;
}

std::vector<std::string> localsAssignedBy(const source::Statement& line) {
    std::vector<std::string> names;
    for (const expression::AssignedName& one : expression::assignedBy(line)) {
        if (!one.indirect && one.part == one.variable) {
            names.push_back(one.variable);
        }
    }
    // The code of a line does not tell several assignments to one variable apart.
    const std::vector<std::string> all = names;
    std::erase_if(names, [&all](const std::string& name) { return std::ranges::count(all, name) > 1; });
    return names;
}

bool readsItsTarget(const source::Statement& statement, const std::string& name) {
    return std::ranges::count(statement.tokens, std::string_view("="), &source::Token::text) == 0 ||
           std::ranges::count(expression::designatorsIn(statement), name,
                              &expression::AssignedName::variable) > 1;
}

std::set<unsigned> registersSetBy(const flow::Instruction& instruction) {
    constexpr unsigned kTappedVectors = 16;
    if (instruction.branch == flow::Instruction::Branch::Call) {
        return {0, processor::kFirstVector};
    }
    std::set<unsigned> numbers;
    for (const flow::Part& part : flow::registersWrittenBy(instruction)) {
        if (flow::isGeneral(part.at)) {
            numbers.insert(unsigned((part.at - flow::kRegisters) / flow::kRegisterBytes));
        } else if (flow::isVector(part.at) && part.at < flow::vectorRegister(kTappedVectors)) {
            numbers.insert(processor::kFirstVector +
                           unsigned((part.at - flow::vectorRegister(0)) / flow::kRegisterBytes));
        }
    }
    return numbers;
}

} // namespace stopline::seek
