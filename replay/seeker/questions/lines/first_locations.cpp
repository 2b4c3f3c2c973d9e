#include "replay/seeker/questions/lines/first_locations.h"

#include "replay/seeker/mechanisms/expression/assignments.h"
#include "replay/seeker/mechanisms/expression/syntax.h"

#include <algorithm>
#include <dwarf.h>

namespace stopline::seek {

namespace {

bool containsLine(const expression::Construct& construct, int line) {
    return construct.firstLine <= line && line <= construct.lastLine;
}

} // namespace

FirstLocations::FirstLocations(const StatementCode& code, StatementValues& statements)
    : m_code(code), m_statements(statements) {
    for (std::size_t i = 0; i < code.steps().size(); ++i) {
        m_stepAt.emplace(code.steps()[i].instruction->address, i);
    }
}

std::vector<FirstLocations::Body> FirstLocations::bodies() {
    std::vector<Body> all;
    for (const auto& [key, steps] : m_code.statements()) {
        const Spot& place = m_code.steps()[steps.front()].place.statement;
        if (place.line == 0) {
            continue;
        }
        if (all.empty() || all.back().first.file != place.file ||
            all.back().first.function != place.function) {
            const bool followsOther = !all.empty() && all.back().first.file == place.file;
            const int earliest = followsOther ? all.back().lastLine + 1 : 1;
            all.push_back({place});
            if (const auto scope = m_statements.scopeOf(place);
                scope && names::lineOf(scope->blocks.back()) != 0) {
                all.back().first.line =
                    std::min(std::max(names::lineOf(scope->blocks.back()), earliest), place.line);
            }
        }
        all.back().lastLine = place.line;
    }
    for (Body& body : all) {
        for (Spot place = body.first; place.line <= body.lastLine; ++place.line) {
            const auto text = m_statements.statementOf(place);
            if (!text || text->firstLine() != place.line) {
                continue;
            }
            for (const expression::AssignedName& one : expression::assignedWithCounters(*text)) {
                if (!one.indirect && one.part == one.variable) {
                    body.assignments[one.variable].push_back(place.line);
                }
            }
        }
    }
    return all;
}

const expression::Construct* FirstLocations::loopAround(const Spot& place, bool isOutermost) {
    const expression::Construct* found = nullptr;
    for (const expression::Construct& one : m_statements.constructsAround(place)) {
        if (one.kind == expression::Construct::Kind::Loop && (isOutermost || found == nullptr)) {
            found = &one;
        }
    }
    return found;
}

bool FirstLocations::isOnlySource(const Spot& statement, const std::vector<int>& assignments) {
    const expression::Construct* nest = loopAround(statement, true);
    return assignments.size() == 1 ||
           (nest != nullptr && std::ranges::all_of(assignments, [&](int line) {
                Spot other = statement;
                other.line = line;
                return line == statement.line ||
                       (!containsLine(*nest, line) && loopAround(other, true) != nullptr);
            }));
}

Address FirstLocations::codeNear(const Spot& statement) const {
    const auto next = m_code.statements().lower_bound(StatementCode::keyOf(statement));
    return m_code.steps()[next->second.front()].instruction->address;
}

const StatementCode::Step* FirstLocations::readingStep(const expression::LocationRange& range) const {
    const std::vector<StatementCode::Step>& steps = m_code.steps();
    const auto start = m_stepAt.find(range.begin.first);
    if (start == m_stepAt.end() || m_code.graph().isJoin(start->first)) {
        return nullptr;
    }
    const StatementCode::Step& first = steps[start->second];
    if (!range.isRegister) {
        const flow::Argument* before =
            start->second != 0 ? steps[start->second - 1].instruction->access() : nullptr;
        const bool isOwnSlot = !range.computed && range.registers.empty();
        return !isOwnSlot || (before != nullptr && before->writes) ? &first : nullptr;
    }
    // The location in a register can begin before the computation has ended.
    const StatementCode::Step* reading = nullptr;
    for (std::size_t i = start->second; i < steps.size() && steps[i].instruction->address < range.end.first;
         ++i) {
        const flow::Instruction& one = *steps[i].instruction;
        const bool changes = one.next < range.end.first && one.branch != flow::Instruction::Branch::Call &&
                             registersSetBy(one).contains(range.registers.at(0));
        if (changes) {
            reading = nullptr;
        } else if (reading == nullptr && steps[i].block == first.block) {
            reading = &steps[i];
        }
    }
    return reading;
}

std::optional<AssignmentSite> FirstLocations::siteIn(const expression::LocationRange& range, Spot statement,
                                                     const LocalTarget& target) try {
    const StatementCode::Step* step = readingStep(range);
    if (step == nullptr || !m_code.graph().isReachable(step->instruction->address)) {
        return std::nullopt;
    }
    statement.pc = step->instruction->address;
    const Spot& there = step->place.statement;
    const expression::Construct* loop = loopAround(statement, false);
    const bool isInMachineLoop = m_code.graph().loopAround(statement.pc) != nullptr;
    const bool runsWithStatement =
        loop != nullptr ? isInMachineLoop && there.file == statement.file && containsLine(*loop, there.line)
                        : !isInMachineLoop;
    const auto scope = runsWithStatement && m_code.followsItsCondition(statement)
                           ? m_statements.scopeOf(statement)
                           : std::nullopt;
    if (!scope) {
        return std::nullopt;
    }
    expression::CodePoint point = scope->point;
    point.asGdb = false;
    point.view = statement.pc == range.begin.first ? range.begin.second : 0;
    SourceValue value = target.value;
    value.term = expression::storageOf(target.entry, point).load(target.type).forMachineCode();
    if (value.term.isMissing() || value.term.alwaysFails()) {
        return std::nullopt;
    }
    return AssignmentSite{statement, false, {value}};
} catch (const expression::Unsupported&) {
    return std::nullopt;
}

std::vector<AssignmentSite> FirstLocations::sitesOf(Spot statement, const std::string& name) {
    statement.pc = codeNear(statement);
    const auto scope = m_statements.scopeOf(statement);
    const auto target = scope ? LocalTarget::in(*scope, name) : std::nullopt;
    std::vector<AssignmentSite> sites;
    if (!target || debuginfo::tagOf(target->entry) != DW_TAG_variable) { // an argument has an earlier value
        return sites;
    }
    for (const expression::LocationRange& range : target->ranges) {
        const bool continues =
            std::ranges::count(target->ranges, range.begin, &expression::LocationRange::end) != 0;
        if (auto site = continues ? std::nullopt : siteIn(range, statement, *target)) {
            sites.push_back(*std::move(site));
        }
    }
    // A variable can lose its location and get another one for the same value.
    std::set<Address> repeated;
    for (const AssignmentSite& site : sites) {
        const expression::FlowGraph::Loop* loop = m_code.graph().loopAround(site.statement.pc);
        std::set<Address> later = m_code.graph().reachedFrom(site.statement.pc, [loop](Address, Address to) {
            return loop == nullptr || (to != loop->header && loop->body.contains(to));
        });
        later.erase(site.statement.pc);
        repeated.merge(later);
    }
    std::erase_if(
        sites, [&repeated](const AssignmentSite& one) { return !repeated.insert(one.statement.pc).second; });
    return sites;
}

std::vector<AssignmentSite> FirstLocations::find(const Found& known) {
    std::vector<AssignmentSite> sites;
    for (const Body& body : bodies()) {
        for (const auto& [name, lines] : body.assignments) {
            for (const int line : lines) {
                Spot statement = body.first;
                statement.line = line;
                const source::Statement text = m_statements.statementOf(statement).value();
                if (!known.contains({StatementCode::keyOf(statement), name}) &&
                    std::ranges::count(localsAssignedBy(text), name) != 0 && !readsItsTarget(text, name) &&
                    isOnlySource(statement, lines)) {
                    std::ranges::move(sitesOf(statement, name), std::back_inserter(sites));
                }
            }
        }
    }
    return sites;
}

} // namespace stopline::seek
