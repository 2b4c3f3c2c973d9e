#include "replay/seeker/questions/lines/stored_values.h"

#include "replay/seeker/mechanisms/expression/assignments.h"
#include "replay/seeker/mechanisms/expression/syntax.h"

#include <algorithm>

namespace stopline::seek {

namespace {

bool isFrameSlot(const flow::Argument& memory, const Function& function) {
    const bool hasFramePointer = function.body != function.begin;
    return memory.index == 0 &&
           (memory.base == flow::generalRegister(processor::kSp) ||
            (hasFramePointer && memory.base == flow::generalRegister(processor::kFramePointer)));
}

/// The type of the one real number that the instruction stores.
std::optional<expression::NumberType> realStoredBy(const flow::Instruction& store) {
    if (!store.name.ends_with("movsd") && !store.name.ends_with("movss")) {
        return std::nullopt;
    }
    return expression::NumberType{expression::NumberType::Kind::Real, unsigned(store.access()->size)};
}

} // namespace

bool isTappableStore(const flow::Instruction& instruction) {
    const flow::Argument* memory = instruction.access();
    return instruction.branch == flow::Instruction::Branch::None && memory != nullptr && memory->writes &&
           !memory->threadLocal && !instruction.lanes && !instruction.repeated;
}

std::vector<SourceValue> targetsCoveredBy(const flow::Instruction& store,
                                          const std::vector<std::string>& targets,
                                          const expression::Scope& scope) {
    const flow::Argument& memory = *store.access();
    std::vector<SourceValue> values;
    for (const std::string& target : targets) {
        auto value = SourceValue::of(target, scope);
        if (value && !value->address.alwaysFails()) {
            const expression::Term offset = value->address.apply("-", addressTermOf(memory))
                                                .bitsAs({expression::NumberType::Kind::Unsigned});
            value->term = value->term.provided(
                offset.apply("<", expression::Term::word(std::int64_t(memory.size))), "another store");
            values.push_back(*std::move(value));
        }
    }
    return values;
}

OptimisedStores::OptimisedStores(ProgramImage& image, const StatementCode& code, StatementValues& statements)
    : m_image(image), m_code(code), m_statements(statements) {
    for (const StatementCode::Step& step : code.steps()) {
        const flow::Argument* memory = step.instruction->access();
        if (memory != nullptr && memory->writes &&
            (memory->base != flow::generalRegister(processor::kSp) || memory->index != 0)) {
            m_storingBlocks[StatementCode::keyOf(step.place.statement)].insert(step.block);
        }
    }
}

std::vector<Spot> OptimisedStores::neighboursWithoutStore(const Spot& statement) {
    constexpr int kMostLines = 12;
    std::vector<Spot> found;
    for (const int direction : {-1, 1}) {
        for (int distance = 1; distance <= kMostLines; ++distance) {
            Spot other = statement;
            other.line += direction * distance;
            const auto text = m_statements.statementOf(other);
            if (!text || text->firstLine() != other.line) {
                continue;
            }
            const std::vector<expression::AssignedName> assigned = expression::assignedBy(*text);
            if (assigned.empty() || expression::namesIn(*text).contains("if")) {
                break;
            }
            const bool isPart =
                assigned.front().text != assigned.front().variable && !assigned.front().declares;
            if (isPart && !m_storingBlocks.contains(StatementCode::keyOf(other))) {
                found.push_back(other);
            }
        }
    }
    return found;
}

bool OptimisedStores::storesForOtherBranch(const Spot& statement, const std::vector<std::string>& targets) {
    for (const expression::Construct& choice : m_statements.constructsAround(statement)) {
        Spot other = statement;
        for (other.line = choice.firstLine; other.line <= choice.lastLine; ++other.line) {
            if (choice.branchOf(other.line) == choice.branchOf(statement.line) ||
                m_storingBlocks.contains(StatementCode::keyOf(m_statements.startOf(other)))) {
                continue;
            }
            const std::vector<std::string> theirs = m_statements.targetsOf(other);
            if (std::ranges::find_first_of(theirs, targets) != theirs.end()) {
                return true;
            }
        }
    }
    return false;
}

bool OptimisedStores::storesForCorrection(const Spot& statement,
                                          const std::vector<std::string>& targets) const {
    return std::ranges::any_of(targets, [&](const std::string& target) {
        return std::ranges::any_of(m_code.correctionsOf(statement, target), [this](const Spot& other) {
            return !m_storingBlocks.contains(StatementCode::keyOf(other));
        });
    });
}

std::vector<SourceValue> OptimisedStores::lanesOf(const StatementCode::Step& store,
                                                  const expression::Scope& scope) {
    const Spot& place = store.place.statement;
    const flow::Argument& memory = *store.instruction->access();
    const source::Statement statement = m_statements.statementOf(place).value();
    std::vector<expression::AssignedName> targets = expression::assignedWithCounters(statement);
    std::erase_if(targets, [](const expression::AssignedName& one) { return !one.indirect; });
    const debuginfo::CodeLine own = m_image.files().innermostLineAt(place.pc);
    if (targets.size() != 1 || isFrameSlot(memory, *m_image.functionAt(place.pc)) ||
        own.line < statement.firstLine() || own.line > statement.lastLine() ||
        m_statements.lineAt(place.pc).line != own.line) {
        return {};
    }
    SourceValue value{.name = targets.front().text, .term = {}};
    std::optional<expression::Object> object;
    try {
        expression::Scope forType = scope; // the address is not needed
        forType.point.knowsEntry = true;
        object = expression::compileObject(value.name, forType);
    } catch (const expression::Unsupported&) { // an accessor, or a subscript that only gdb can compute
        object.reset();
    }
    std::optional<expression::NumberType> type = realStoredBy(*store.instruction);
    if (object) {
        const expression::NumberType declared = expression::numberTypeOf(object->type);
        if (type && (!declared.isReal() || declared.bytes != type->bytes)) {
            return {};
        }
        type = declared;
        value.style = SourceValue::styleOf(object->type, scope.fortran);
    } else if (const auto blocks = m_storingBlocks.find(StatementCode::keyOf(place));
               blocks == m_storingBlocks.end() || blocks->second.count(store.block) != 1) {
        return {}; // they may be the parts of a structure
    }
    const bool isWide = type && memory.size != type->bytes;
    if (!type || memory.size % type->bytes != 0 ||
        (isWide &&
         (m_code.graph().loopAround(place.pc) == nullptr || !neighboursWithoutStore(place).empty()))) {
        return {};
    }
    std::vector<SourceValue> lanes;
    for (std::uint64_t offset = 0; offset < memory.size; offset += type->bytes) {
        value.term =
            addressTermOf(memory).apply("+", expression::Term::word(std::int64_t(offset))).load(*type);
        lanes.push_back(value);
    }
    return lanes;
}

std::vector<AssignmentSite> OptimisedStores::sitesOf(const StatementCode::Step& store) try {
    const Spot& place = store.place.statement;
    const std::vector<std::string> targets =
        store.place.isInlined ? std::vector<std::string>() : m_statements.targetsOf(place);
    const auto scope =
        !targets.empty() && m_code.followsItsCondition(place) ? m_statements.scopeOf(place) : std::nullopt;
    if (!scope || storesForOtherBranch(place, targets) || storesForCorrection(place, targets)) {
        return {};
    }
    std::vector<AssignmentSite> sites{{place, true, targetsCoveredBy(*store.instruction, targets, *scope)}};
    std::erase_if(sites.front().values,
                  [](const SourceValue& one) { return one.term.forMachineCode().isMissing(); });
    if (sites.front().values.empty()) {
        sites.front().values = lanesOf(store, *scope);
    } else if (store.instruction->access()->size > sites.front().values.front().term->type.bytes) {
        for (const Spot& other : neighboursWithoutStore(place)) {
            sites.push_back(
                {other, true, targetsCoveredBy(*store.instruction, m_statements.targetsOf(other), *scope)});
        }
    }
    std::erase_if(sites, [](const AssignmentSite& one) { return one.values.empty(); });
    return sites;
} catch (const expression::Unsupported&) { // the target is no number
    return {};
}

} // namespace stopline::seek
