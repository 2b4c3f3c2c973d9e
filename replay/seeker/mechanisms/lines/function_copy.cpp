#include "replay/seeker/mechanisms/lines/function_copy.h"

#include "gdbmi/base/diagnostics/assertion.h"

#include <algorithm>
#include <dwarf.h>
#include <elfutils/libdwfl.h>
#include <tuple>

namespace stopline::seek {

namespace {

using expression::FlowGraph;
using expression::Scope;

FlowGraph flowGraphOf(const Scope& scope, const expression::StatementOrder::CodeReader& read) {
    std::map<Address, std::string> code;
    Address entry = 0;
    Dwarf_Die function = scope.point.function;
    Dwarf_Addr base = 0;
    Dwarf_Addr begin = 0;
    Dwarf_Addr end = 0;
    for (std::ptrdiff_t next = 0; (next = dwarf_ranges(&function, next, &base, &begin, &end)) > 0;) {
        code[begin + scope.point.bias] = read(begin + scope.point.bias, end - begin);
        entry = entry == 0 ? begin + scope.point.bias : entry;
    }
    return {code, entry};
}

/// The first of the rows that control does not reach only through another.
Address firstAmong(const FlowGraph& graph, const std::vector<Address>& rows) {
    for (const Address row : rows) {
        const auto precedes = [&](Address other) {
            return other != row && graph.isReachable(other) && graph.commonDominator(other, row) == other;
        };
        if (graph.isReachable(row) && std::ranges::none_of(rows, precedes)) {
            return row;
        }
    }
    return rows.front();
}

bool leadsToItself(const FlowGraph& graph, Address instruction) {
    bool returns = false;
    std::ignore = graph.reachedFrom(instruction, [&](Address /*from*/, Address to) {
        returns = returns || to == instruction;
        return !returns;
    });
    return returns;
}

/// Other compilers than GCC have no reliable marks.
bool beginsStatement(const LineTable::Code& code) {
    return code.isStatement || (!code.unit->marksStatements && !code.unit->isGnuFortran);
}

const FunctionCopy::Start& lowestOf(const std::vector<FunctionCopy::Start>& starts) {
    STOPLINE_ASSERT(!starts.empty(), "a copy of a line has a start");
    return *std::ranges::min_element(starts, {}, [](const FunctionCopy::Start& one) {
        return std::pair(!beginsStatement(one.code), one.scope.point.address);
    });
}

} // namespace

FunctionCopy::FunctionCopy(const std::vector<Start>& starts, HeadVisits heads,
                           const expression::StatementOrder::CodeReader& read,
                           const std::shared_ptr<expression::StatementOrder::Cache>& cache)
    : m_code(lowestOf(starts).code), m_first(lowestOf(starts).scope), m_order(m_first, read, cache),
      m_unrolled(m_order, m_first), m_isMarked(m_code.unit->marksStatements && m_code.isStatement) {
    m_code.view = 0;
    if (!m_first.optimised) {
        m_unoptimised = flowGraphOf(m_first, read);
    }
    m_conditions = jumpsOfCondition(starts);
    std::vector<Start> own;
    std::ranges::copy_if(starts, std::back_inserter(own), [this](const Start& one) {
        const Address address = one.scope.point.address;
        return !precedesCondition(address) && (address == m_first.point.address || !leadsToError(address));
    });
    own = own.empty() ? starts : own;
    const bool hasStatement = beginsStatement(lowestOf(own).code);
    for (const auto& [code, scope] : own) {
        const Address address = scope.point.address;
        (beginsStatement(code) || !hasStatement ? m_starts : m_continuations).emplace(address, scope);
        m_byColumn[code.column].push_back(address);
        m_views.emplace(std::pair(code.column, address), code.view);
    }
    const Addresses chosen = chooseStops(heads);
    for (const Address address : chosen) {
        // Only GNU Fortran begins a statement before the calls of the preceding ones.
        for (const Address stop :
             m_code.unit->isGnuFortran ? m_order.stopsFor(address) : Addresses{address}) {
            addStop(admit(stop) ? stop : address);
        }
    }
    findRanges();
}

int FunctionCopy::lineAt(Address address) const {
    int number = INT_MAX;
    dwfl_lineinfo(dwfl_module_getsrc(m_code.unit->module, address), nullptr, &number, nullptr, nullptr,
                  nullptr);
    return number;
}

bool FunctionCopy::admit(Address address) {
    if (m_starts.contains(address) || m_continuations.contains(address)) {
        return true;
    }
    const auto scope = m_code.scopeAt(address);
    return scope && scope->blocks.back().addr == m_first.blocks.back().addr &&
           m_continuations.emplace(address, *scope).second;
}

FunctionCopy::Addresses FunctionCopy::startAddresses() const {
    Addresses addresses;
    std::ranges::transform(m_starts, std::back_inserter(addresses),
                           [](const auto& one) { return one.first; });
    return addresses;
}

bool FunctionCopy::leadsToError(Address address) const {
    const auto& steps = m_order.steps();
    auto step = steps.find(address);
    while (step != steps.end() && step->second.instruction.branch == flow::Instruction::Branch::None) {
        ++step;
    }
    return step != steps.end() && step->second.reportsError;
}

FunctionCopy::Addresses FunctionCopy::jumpsOfCondition(const std::vector<Start>& starts) const {
    const std::optional<expression::Construct>& choice = m_unrolled.text().choice;
    Addresses jumps;
    if (!m_first.optimised || m_isMarked || !choice) {
        return jumps;
    }
    for (const Start& start : starts) {
        const Address block = graph().blockOf(start.scope.point.address);
        if (!graph().isReachable(block) || graph().isJoin(block)) {
            continue;
        }
        const Address jump = graph().dominatorOf(block);
        const int line = jump != block && m_order.steps().contains(jump) ? m_order.lineInFunction(jump) : 0;
        if (choice->firstLine <= line && line <= choice->endOfHead) {
            jumps.push_back(jump);
        }
    }
    return jumps;
}

bool FunctionCopy::precedesCondition(Address address) const {
    return std::ranges::any_of(m_conditions, [&](Address jump) {
        return graph().isReachable(address) && graph().loopAround(address) == graph().loopAround(jump) &&
               graph().commonDominator(address, jump) == address;
    });
}

bool FunctionCopy::isLoopHead() const {
    return std::ranges::any_of(expression::constructsAround(m_order.statementsOf(*m_code.file), m_code.line),
                               [this](const expression::Construct& one) {
                                   return one.kind == expression::Construct::Kind::Loop &&
                                          m_code.line <= one.endOfHead;
                               });
}

FunctionCopy::Addresses FunctionCopy::chooseStops(HeadVisits heads) {
    Addresses entries = entriesInDoLoops();
    m_isInDoLoop = !entries.empty();
    if (!m_isInDoLoop && heads == HeadVisits::Tests && isLoopHead()) {
        if (Addresses tests = testsOfLoop(); !tests.empty()) {
            return tests;
        }
    }
    entries = m_isInDoLoop ? entries : firstStarts();
    const bool hasCopies = m_unrolled.copies().size() > (m_unrolled.text().repeats ? 0U : 1U);
    if (m_isMarked || !hasCopies || (m_isInDoLoop && !m_unrolled.doubt().empty())) {
        return entries;
    }
    const Addresses stops = stopsInCopies(m_code.unit->isGnuFortran ? entries : Addresses());
    return stops.empty() ? entries : stops;
}

FunctionCopy::Addresses FunctionCopy::entriesInDoLoops() {
    if (!m_code.unit->isGnuFortran || !m_first.optimised) {
        return {};
    }
    for (const FlowGraph::Loop& loop : graph().loops()) { // a whole loop can lie inside one row
        if (lineAt(loop.header) == m_code.line) {
            admit(loop.header);
        }
    }
    expression::FortranLine line{.source = m_order.fortranSourceOf(*m_code.file),
                                 .number = m_code.line,
                                 .rows = {},
                                 .lineAt = [this](Address address) { return lineAt(address); }};
    for (const auto* rows : {&m_starts, &m_continuations}) {
        for (const auto& [address, scope] : *rows) {
            if (graph().isReachable(address)) {
                line.rows.emplace(address, rows == &m_starts);
            }
        }
    }
    const std::string_view producer = names::textOf(m_first.unit, DW_AT_producer);
    line.mayBeSplit = std::ranges::any_of(
        std::array{" -O3", " -Ofast", "-vectorize", " -funroll", " -fopenmp"},
        [producer](const char* option) { return producer.find(option) != std::string_view::npos; });
    Addresses entries;
    for (const expression::LinePiece& piece : expression::piecesInDoLoops(graph(), line)) {
        for (const Address address : piece.entries) {
            if (admit(address)) {
                entries.push_back(address);
            } else if (!piece.rows.empty()) {
                entries.push_back(piece.rows.front());
            }
        }
    }
    return entries;
}

FunctionCopy::Addresses FunctionCopy::testsOfLoop() {
    if (m_first.optimised && !m_isMarked) {
        return {};
    }
    std::map<int, std::set<Address>> byDepth;
    for (const Address row : startAddresses()) {
        if (graph().isReachable(row)) {
            byDepth[graph().depthOf(row)].insert(row);
        }
    }
    for (const FlowGraph::Loop& loop : graph().loops()) { // the test can lie in the middle of a row
        if (!m_first.optimised && lineAt(loop.header) == m_code.line && admit(loop.header)) {
            byDepth[graph().depthOf(loop.header)].insert(loop.header);
        }
    }
    if (byDepth.size() == 1 && m_first.optimised) {
        // After a peeled pass, a loop can have two entries. The graph does not count that as a loop.
        std::set<Address> repeated = byDepth.begin()->second;
        std::erase_if(repeated, [this](Address row) { return !leadsToItself(graph(), row); });
        if (!repeated.empty() && repeated.size() < byDepth.begin()->second.size()) {
            return marksOfCondition(repeated);
        }
    }
    if (byDepth.size() < 2) {
        return {};
    }
    const std::set<Address>& deepest = byDepth.rbegin()->second;
    if (!m_first.optimised) {
        return {firstAmong(graph(), {deepest.begin(), deepest.end()})};
    }
    return marksOfCondition(deepest);
}

// A loop's condition has more marks than its step, since one lies before the loop. That one can lie outside
// of the counter's block, so all get the scope of a mark in the loop.
FunctionCopy::Addresses FunctionCopy::marksOfCondition(const std::set<Address>& inLoop) {
    const auto weight = [&](const auto& column) {
        const Addresses& marks = column.second;
        const bool isKeyword = column.first == m_byColumn.begin()->first; // g++ gives it to the step too
        return std::tuple(std::ranges::find_first_of(marks, inLoop) != marks.end(), !isKeyword, marks.size());
    };
    const auto& [column, marks] = *std::ranges::max_element(m_byColumn, {}, weight);
    const Scope inner = m_starts.at(*std::ranges::find_first_of(marks, inLoop));
    for (const Address mark : marks) {
        Scope& scope = m_starts.at(mark) = inner;
        scope.point.address = mark;
        scope.point.view = m_views.at({column, mark});
    }
    return marks;
}

FunctionCopy::Addresses FunctionCopy::stopsInCopies(const Addresses& preferred) {
    Addresses stops;
    for (const expression::LineCopies::Copy& copy : m_unrolled.copies()) {
        const auto inside = std::ranges::find_if(
            preferred, [&copy](Address one) { return copy.from <= one && one <= copy.to; });
        const auto isPreparedByCopy = [&](Address entry) {
            return graph().isReachable(entry) && graph().depthOf(copy.stop) < graph().depthOf(entry) &&
                   graph().commonDominator(copy.stop, entry) == copy.stop;
        };
        if (m_isInDoLoop && inside == preferred.end() && std::ranges::any_of(preferred, isPreparedByCopy)) {
            continue;
        }
        const Address stop = inside != preferred.end() ? *inside : copy.stop;
        if (!precedesCondition(stop) && admit(stop)) {
            stops.push_back(stop);
        }
    }
    return stops;
}

Address FunctionCopy::beforeOwnLoops(Address address) {
    const auto isOwnExit = [this](Address exit) {
        return m_order.steps().contains(exit) && m_order.isOwn(exit);
    };
    Address before = address;
    while (const FlowGraph::Loop* loop = graph().isReachable(before) ? graph().loopAround(before) : nullptr) {
        if (loop->exits.empty() || !std::ranges::all_of(loop->exits, isOwnExit) ||
            graph().dominatorOf(loop->header) == loop->header) {
            break;
        }
        before = graph().dominatorOf(loop->header);
    }
    return admit(before) ? before : address;
}

FunctionCopy::Addresses FunctionCopy::firstStarts() {
    const Address lowest = m_starts.begin()->first;
    // Unoptimised code keeps the order of the source, except in a parallel region.
    if (!m_first.optimised) {
        return {names::isRegion(m_first.point.function) ? firstAmong(graph(), startAddresses()) : lowest};
    }
    if (m_isMarked) {
        return m_byColumn.begin()->second;
    }
    const bool mayRepeat = m_unrolled.text().repeats || !m_unrolled.text().isReadable;
    std::set<Address> starts;
    for (const Address start : startAddresses()) {
        starts.insert(mayRepeat ? start : beforeOwnLoops(start));
    }
    const Addresses addresses = graph().entriesAmong({starts.begin(), starts.end()});
    return addresses.empty() ? Addresses{lowest} : addresses;
}

void FunctionCopy::addStop(Address address) {
    const Scope& scope = (m_starts.contains(address) ? m_starts : m_continuations).at(address);
    m_stops.try_emplace(address, Stop{.scope = scope, .from = address, .to = address});
}

void FunctionCopy::findRanges() {
    const auto& steps = m_order.steps();
    for (auto& [address, stop] : m_stops) {
        const auto isInside = [at = address](const auto& one) { return one.from <= at && at <= one.to; };
        const auto copy = std::ranges::find_if(m_unrolled.copies(), isInside);
        if (!m_isMarked && copy != m_unrolled.copies().end()) {
            stop.from = copy->from;
            stop.to = copy->to;
            continue;
        }
        for (auto step = steps.find(address); step != steps.end() && !step->second.calls;) {
            const flow::Instruction& one = step->second.instruction;
            if (one.branch != flow::Instruction::Branch::None || graph().isJoin(one.next) ||
                m_stops.contains(one.next)) {
                break;
            }
            stop.to = one.next;
            ++step;
        }
    }
}

std::vector<FunctionCopy::FinalTest> FunctionCopy::finalTests() const {
    if (!m_first.optimised || m_isMarked || !m_unrolled.text().beginsLoop) {
        return {};
    }
    const auto& steps = m_order.steps();
    std::vector<FinalTest> tests;
    for (const FlowGraph::Loop& loop : graph().loops()) {
        Addresses own;
        std::ranges::copy_if(loop.exits, std::back_inserter(own), [&](Address exit) {
            return steps.contains(exit) && m_order.isOfLine(exit) && graph().loopAround(exit) == &loop;
        });
        if (own.size() != 1) {
            continue;
        }
        const Address jump = own.front();
        const auto isLaterWork = [&](Address one) {
            const auto step = steps.find(one);
            return one != jump && step != steps.end() && !m_order.isOfLine(one) &&
                   (step->second.stores || step->second.calls) && graph().commonDominator(jump, one) == jump;
        };
        if (std::ranges::none_of(loop.body, isLaterWork)) {
            tests.push_back(
                {.jump = jump, .leavesIfTaken = !loop.body.contains(steps.at(jump).instruction.target())});
        }
    }
    return tests;
}

} // namespace stopline::seek
