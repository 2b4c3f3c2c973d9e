#include "replay/seeker/questions/lines/register_values.h"

#include "gdbmi/debuginfo/dwarf_lines.h"
#include "replay/seeker/mechanisms/expression/assignments.h"
#include "replay/seeker/mechanisms/expression/line_copies.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/questions/lines/first_locations.h"

#include <algorithm>
#include <dwarf.h>
#include <ranges>

namespace stopline::seek {

namespace {

bool isCallStep(const flow::Instruction& one) {
    return one.branch == flow::Instruction::Branch::Call;
}

/// It chooses between values without a jump.
bool selectsValue(const flow::Instruction& instruction) {
    const std::string& name = instruction.name;
    const auto has = [&name](const char* part) { return name.find(part) != std::string::npos; };
    return name.starts_with("cmov") || name.starts_with("set") || name == "sbb" || has("blend") ||
           has("max") || has("min") || has("cmps") || has("cmpp");
}

/// It can take part in computing a number of that kind.
bool computesNumber(const flow::Instruction& instruction, bool isReal) {
    return isCallStep(instruction) ||
           std::ranges::any_of(flow::flowsOf(instruction), [isReal](const flow::Flow& one) {
               return one.operation != flow::Operation::Copy &&
                      (isReal ? flow::isVector(one.to.at) : flow::isGeneral(one.to.at));
           });
}

} // namespace

RegisterAssignments::RegisterAssignments(const StatementCode& code, const ShownLines& shown,
                                         StatementValues& statements, const expression::Scope& scope)
    : m_code(code), m_shown(shown), m_statements(statements) {
    if (expression::marksStatements(scope.unit) && !code.steps().empty()) {
        readMarks(scope);
    }
}

void RegisterAssignments::readMarks(const expression::Scope& scope) {
    Dwarf_Die unit = scope.unit;
    Address previous = 0;
    std::uint64_t view = 0;
    for (const debuginfo::LineRow& row : debuginfo::lineRowsOf(&unit)) {
        const Address address = row.address + scope.point.bias;
        view = std::exchange(previous, row.endsSequence ? 0 : address) == address ? view + 1 : 0;
        if (!row.statement || row.endsSequence || row.file == nullptr ||
            !m_code.graph().isReachable(address)) {
            continue;
        }
        const std::string file = debuginfo::sourcePath(&unit, row.file);
        if (!debuginfo::isLibrarySource(file)) {
            m_marks.emplace(
                address, StatementMark{{.moment = {}, .pc = address, .file = file, .line = row.line}, view});
        }
    }
}

bool RegisterAssignments::isAssignedByOther(const Spot& place, const Spot& own, const std::string& name) {
    return StatementCode::keyOf(m_statements.startOf(place)) != StatementCode::keyOf(own) &&
           std::ranges::count(m_statements.targetsOf(place), name) != 0;
}

std::optional<unsigned> RegisterAssignments::resultOf(std::size_t step, const LocalTarget& target) {
    const std::vector<StatementCode::Step>& steps = m_code.steps();
    const Spot& own = steps[step].place.statement;
    std::set<unsigned> written = registersSetBy(*steps[step].instruction);
    constexpr int kMostSteps = 64;
    std::size_t last = step;
    for (int count = 0; count < kMostSteps && !written.empty(); ++count) {
        // Up to the mark of the next assignment, the location belongs to this one.
        const flow::Instruction& before = *steps[last].instruction;
        const Address address = before.fallsThrough ? before.next : before.target();
        std::uint64_t lastView = UINT64_MAX;
        for (auto [mark, end] = m_marks.equal_range(address); mark != end; ++mark) {
            if (isAssignedByOther(mark->second.statement, own, target.value.name)) {
                lastView = std::min(lastView, mark->second.view);
            }
        }
        for (const expression::LocationRange& range : target.ranges) {
            if (range.isRegister && range.registers.size() == 1 &&
                written.contains(range.registers.front()) && range.begin <= std::pair(address, lastView) &&
                range.end > std::pair(address, std::uint64_t{0})) {
                return range.registers.front();
            }
        }
        const auto isThere = [address](const StatementCode::Step& one) {
            return one.instruction->address == address;
        };
        last = before.fallsThrough ? last + 1
                                   : std::size_t(std::ranges::find_if(steps, isThere) - steps.begin());
        if (last == steps.size() || isConditionalJump(before) || lastView != UINT64_MAX ||
            isCallStep(*steps[last].instruction) ||
            isAssignedByOther(steps[last].place.statement, own, target.value.name)) {
            break;
        }
        for (const unsigned number : registersSetBy(*steps[last].instruction)) {
            written.erase(number);
        }
    }
    return std::nullopt;
}

RegisterAssignments::Outcome RegisterAssignments::outcomeOf(const std::vector<std::size_t>& steps,
                                                            const std::string& name) {
    const Spot& place = m_code.steps()[steps.back()].place.statement;
    const auto scope = m_statements.scopeOf(place);
    std::optional<LocalTarget> target = scope ? LocalTarget::in(*scope, name) : std::nullopt;
    if (!target) {
        return {};
    }
    const auto computes = [&](std::size_t step) {
        return computesNumber(*m_code.steps()[step].instruction, target->type.isReal());
    };
    // `x = a; if (c) x = b;` becomes one selection, which can have the first line.
    const auto selects = [this](std::size_t step) { return selectsValue(*m_code.steps()[step].instruction); };
    if (std::ranges::any_of(steps, selects) && !m_code.correctionsOf(place, name).empty()) {
        return {.last = m_code.steps()[steps.back()].instruction->address};
    }
    const bool isOnlyTarget = m_statements.targetsOf(place).size() == 1;
    // A copy can also move the variable's old value.
    const bool acceptsCopy = !readsItsTarget(m_statements.statementOf(place).value(), name) ||
                             std::ranges::any_of(steps, computes);
    for (const std::size_t step : steps | std::views::reverse) {
        const flow::Instruction& instruction = *m_code.steps()[step].instruction;
        const auto number = acceptsCopy ? resultOf(step, *target) : std::nullopt;
        const bool canTap = !isCallStep(instruction) || !m_code.graph().isJoin(instruction.next);
        if (number && canTap && m_code.followsItsCondition(m_code.steps()[step].place.statement)) {
            target->value.term = expression::Term::inRegister(*number).bitsAs(target->type);
            AssignmentSite site{place, !isCallStep(instruction), {target->value}};
            site.statement.pc = site.isAfter ? instruction.address : instruction.next;
            return {.site = site, .last = instruction.address};
        }
        // The integer arithmetic of a line is mostly for addresses and loops.
        const bool isLater = isCallStep(instruction) || (target->type.isReal() && computes(step));
        if (number || (isOnlyTarget && isLater)) {
            return {.last = instruction.address};
        }
    }
    return {};
}

std::vector<AssignmentSite> RegisterAssignments::afterCode(const std::vector<std::size_t>& steps,
                                                           const std::string& name) {
    std::map<std::size_t, std::vector<std::size_t>> blocks;
    bool forks = false;
    for (const std::size_t step : steps) {
        blocks[m_code.steps()[step].block].push_back(step);
        forks = forks || isConditionalJump(*m_code.steps()[step].instruction);
    }
    std::vector<Outcome> outcomes;
    for (const auto& [block, own] : blocks) {
        if (Outcome outcome = outcomeOf(own, name); m_code.graph().isReachable(outcome.last)) {
            outcomes.push_back(std::move(outcome));
        }
    }
    std::vector<AssignmentSite> sites;
    for (const Outcome& one : outcomes) {
        if (!one.site) {
            continue;
        }
        // After a branch within the statement, a later block can replace the result.
        const expression::FlowGraph::Loop* loop = m_code.graph().loopAround(one.last);
        const auto staysInIteration = [loop](Address /*from*/, Address to) {
            return loop == nullptr || (to != loop->header && loop->body.contains(to));
        };
        const std::set<Address> later =
            forks ? m_code.graph().reachedFrom(one.last, staysInIteration) : std::set<Address>();
        if (std::ranges::any_of(outcomes, [&](const Outcome& other) {
                return other.last != one.last && later.contains(other.last);
            })) {
            return {};
        }
        sites.push_back(*one.site);
    }
    return sites;
}

std::optional<AssignmentSite> RegisterAssignments::atMark(const StatementMark& mark, const std::string& name,
                                                          bool hasCode) try {
    // A mark at a join can belong to the code before it.
    const Spot& place = mark.statement;
    const auto scope = m_code.graph().isJoin(place.pc) ? std::nullopt : m_statements.scopeOf(place);
    if (!scope || (debuginfo::tagOf(scope->blocks.back()) != DW_TAG_subprogram && !m_shown.isListed(place))) {
        return std::nullopt;
    }
    std::optional<LocalTarget> target = LocalTarget::in(*scope, name);
    const expression::LocationRange::Point after(place.pc, mark.view + 1);
    const auto beginsHere = [&](const expression::LocationRange& range) {
        return range.begin == after && (range.computed || (range.isRegister && !hasCode));
    };
    if (!target || std::ranges::none_of(target->ranges, beginsHere) || !m_code.followsItsCondition(place)) {
        return std::nullopt;
    }
    expression::CodePoint point = scope->point;
    point.asGdb = false;
    point.view = after.second;
    target->value.term = expression::storageOf(target->entry, point).load(target->type).forMachineCode();
    if (target->value.term.isMissing()) {
        return std::nullopt;
    }
    return AssignmentSite{m_statements.startOf(place), false, {target->value}};
} catch (const expression::Unsupported&) {
    return std::nullopt;
}

std::vector<AssignmentSite> RegisterAssignments::find() {
    std::vector<AssignmentSite> sites;
    FirstLocations::Found computed;
    FirstLocations::Found marked;
    for (const auto& [key, steps] : m_code.statements()) {
        const auto text = m_statements.statementOf(m_code.steps()[steps.front()].place.statement);
        for (const std::string& name : text ? localsAssignedBy(*text) : std::vector<std::string>()) {
            if (const auto found = afterCode(steps, name); !found.empty()) {
                computed.emplace(key, name);
                std::ranges::copy(found, std::back_inserter(sites));
            }
        }
    }
    for (const auto& [address, mark] : m_marks) {
        const StatementCode::Key key = StatementCode::keyOf(m_statements.startOf(mark.statement));
        const auto text = m_statements.statementOf(mark.statement);
        const bool isSingle = text && std::ranges::count_if(text->tokens, &source::Token::starts) == 1;
        for (const std::string& name : isSingle ? localsAssignedBy(*text) : std::vector<std::string>()) {
            if (computed.contains({key, name})) {
                continue;
            }
            if (auto site = atMark(mark, name, m_code.statements().contains(key))) {
                marked.emplace(key, name);
                sites.push_back(*std::move(site));
            }
        }
    }
    computed.merge(marked);
    std::ranges::move(FirstLocations(m_code, m_statements).find(computed), std::back_inserter(sites));
    return sites;
}

} // namespace stopline::seek
