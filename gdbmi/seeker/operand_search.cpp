#include "gdbmi/seeker/operand_search.h"

#include "gdbmi/flow/arithmetic.h"
#include "gdbmi/seeker/thread_search.h"

#include <algorithm>
#include <cmath>
#include <deque>

namespace stopline::seek {

namespace {

Slice::Want wholeValue(const flow::Part& value, bool real, const Moment& moment) {
    return {{value.at, value.size}, {{Operand::Role::Value, {value.at, value.value}, moment, real, true}}};
}

/// A store can have written only a part of the value.
Slice::Want storedPart(const InstructionTrace& trace, Slice::Want want) {
    flow::Location begin = want.part.end();
    flow::Location end = want.part.at;
    for (const flow::Flow& one : trace.steps.empty() ? std::vector<flow::Flow>() : trace.steps.back().flows) {
        if (one.to.overlaps(want.part)) {
            begin = std::min(begin, std::max(one.to.at, want.part.at));
            end = std::max(end, std::min(one.to.end(), want.part.end()));
        }
    }
    if (begin >= end) {
        throw SearchError(trace.steps.empty() || trace.steps.back().kind != Step::Kind::Undecodable
                              ? "has written it by an instruction that is not followed"
                              : "has written it by an instruction that cannot be decoded");
    }
    want.part = {begin, end - begin};
    return want;
}

bool passes(const Leaf& leaf, const Passage& passage) {
    for (const Passage* one = leaf.path.get(); one != nullptr; one = one->later.get()) {
        if (one->execution == passage.execution) {
            return true;
        }
    }
    return false;
}

bool isOnlyAdded(const Leaf& leaf) {
    using enum flow::Operation;
    for (const Passage* one = leaf.path.get(); one != nullptr; one = one->later.get()) {
        const flow::Operation operation = one->flow.operation;
        if (operation != Add && operation != Convert && (operation != Subtract || one->input.source != 0) &&
            (operation != MultiplyAdd || one->input.source != 2)) {
            return false;
        }
    }
    return leaf.path != nullptr;
}

bool isValue(const Operand& operand) {
    return operand.role != Operand::Role::Index;
}

void addOperand(Computation& computation, Operand operand) {
    const auto same = std::ranges::find_if(computation.operands, [&operand](const Operand& one) {
        return one.cell.address == operand.cell.address &&
               (one.cell.bytes == operand.cell.bytes || !isValue(one) || !isValue(operand));
    });
    if (same == computation.operands.end()) {
        computation.operands.push_back(std::move(operand));
    } else if (!isValue(*same) && isValue(operand)) {
        *same = std::move(operand);
    }
}

std::string summaryOf(const Accumulation& sum, flow::Operation operation) {
    const bool multiplies = operation == flow::Operation::Multiply;
    return (multiplies ? "a product of " : "a sum of ") + std::string(sum.isWhole ? "" : "at least ") +
           std::to_string(sum.count) + (multiplies ? " factors" : " terms") +
           (sum.count > sum.largest.size() ? "; the largest are listed" : "");
}

} // namespace

std::optional<Moment> OperandSearch::lastSpill(const Slice::Open& open) const {
    const flow::Part& slot = open.wants.front().part;
    const auto found = m_search.last(open.moment, {{{}, {writeTriggers(slot.at, slot.size).front()}}});
    return found && !found->hit.inCall && found->hit.threadPc == 0 ? std::optional(found->moment())
                                                                   : std::nullopt;
}

Slice OperandSearch::sliceBefore(const Moment& end, const flow::Part& value, bool real,
                                 std::set<Input> ends) {
    constexpr int kMostTraces = 12;
    auto probe = m_search.replays().reach(end);
    Slice slice(m_search.image(), probe->memory(), m_search.image().unwind(probe->tracee()), std::move(ends));
    probe.reset();
    InstructionTrace trace = m_tracer.before(end);
    const Slice::Want whole = wholeValue(value, real, end);
    std::vector<Slice::Want> wants{flow::isRegister(value.at) ? whole : storedPart(trace, whole)};
    // Registers are searched from the trace that has left them open.
    std::deque<std::pair<Slice::Open, InstructionTrace>> pending;
    for (int traces = 1; !wants.empty(); ++traces) {
        for (Slice::Open& open : slice.follow(trace, std::exchange(wants, {}))) {
            if (!open.wants.empty()) {
                pending.emplace_back(std::move(open), InstructionTrace{trace.begin, trace.stack});
            }
        }
        for (; wants.empty() && !pending.empty(); pending.pop_front()) {
            const auto& [open, later] = pending.front();
            std::vector<flow::Part> parts;
            std::ranges::transform(open.wants, std::back_inserter(parts), &Slice::Want::part);
            const auto next = traces >= kMostTraces ? std::nullopt
                              : open.inside != 0    ? std::optional(open.moment)
                              : flow::isRegister(parts.front().at)
                                  ? std::optional(m_tracer.afterLastWriter(later, parts))
                                  : lastSpill(open);
            trace = next ? m_tracer.before(*next, open.inside) : InstructionTrace();
            if (trace.steps.empty()) {
                std::ranges::for_each(open.wants, [&slice](const Slice::Want& one) { slice.giveUp(one); });
            } else {
                wants = open.wants;
            }
        }
    }
    return slice;
}

std::optional<Slice> OperandSearch::sliceRepeatedStatement(const Moment& store, const Cell& cell) {
    try {
        const auto trace = m_tracer.repeatStatement(store);
        if (!trace) {
            return std::nullopt;
        }
        const ProcessMemory memory(m_search.replays().roots().back().slot->pid.load());
        Slice slice(m_search.image(), memory, trace->stack, {});
        const auto open = slice.follow(
            *trace, {storedPart(*trace, wholeValue({cell.address, cell.bytes.size()}, false, store))});
        return open.size() == 1 && open.front().wants.empty() ? std::optional(std::move(slice))
                                                              : std::nullopt;
    } catch (const SearchError&) { // it has taken another path
        return std::nullopt;
    }
}

void OperandSearch::addTerms(const Accumulation& sum, const std::set<Input>& carriers, bool real,
                             Computation& computation) {
    const bool onlyFirst = sum.largest.empty();
    for (const Term& term : onlyFirst ? std::vector{sum.first} : sum.largest) {
        const Slice slice = sliceBefore(term.after, term.result, real, carriers);
        computation.gap = computation.gap.empty() ? slice.gap() : computation.gap;
        for (auto leaf = slice.leaves().rbegin(); leaf != slice.leaves().rend(); ++leaf) {
            const bool isCarried = leaf->operand.cell.address == term.carried.at &&
                                   leaf->operand.cell.bytes == term.carried.value;
            if (isValue(leaf->operand) && !isCarried) {
                Operand operand = leaf->operand;
                operand.copied = false;
                operand.remark = onlyFirst ? "" : "in term " + std::to_string(term.number);
                addOperand(computation, std::move(operand));
            }
        }
    }
}

OperandSearch::Result OperandSearch::explainSlice(const Slice& slice, const Moment& end) {
    constexpr std::size_t kMostCycles = 8;
    Result result{{{}, {}, slice.gap()}, slice.source()};
    Computation& computation = result.computation;
    const auto isBad = [](const Cycle& cycle) {
        return !std::isfinite(flow::realOf(flow::resultOf(cycle.passages.front()->flow)));
    };
    // Vectorised loops have a sum in each lane. If one is NaN, the others do not matter.
    std::vector<Cycle> sums;
    std::ranges::copy_if(slice.cycles(), std::back_inserter(sums), AccumulationSearch::accumulates);
    if (const auto bad = std::ranges::find_if(sums, isBad); bad != sums.end()) {
        sums = {Cycle(*bad)};
    }
    sums.resize(std::min(sums.size(), kMostCycles));
    for (auto leaf = slice.leaves().rbegin(); leaf != slice.leaves().rend(); ++leaf) {
        if (std::ranges::none_of(
                sums, [&leaf](const Cycle& sum) { return passes(*leaf, *sum.passages.front()); }) &&
            (sums.empty() || isValue(leaf->operand))) {
            addOperand(computation, leaf->operand);
        }
    }
    for (const Cycle& cycle : sums) {
        const Accumulation sum = AccumulationSearch(m_search, m_code).inRegisters(cycle);
        const flow::Operation operation = cycle.passages.front()->flow.operation;
        const bool chooses = operation == flow::Operation::Minimum || operation == flow::Operation::Maximum;
        const bool startsBad = !std::isfinite(flow::realOf(sum.first.carried.value));
        const bool keepsFirst = chooses && sum.first.carried.value == sum.first.result.value;
        std::set<Input> carriers;
        for (const auto& passage : cycle.passages) {
            carriers.insert(passage->input);
        }
        if (sum.count == 0) {
            throw SearchError("takes another path in each replay of that loop");
        }
        if (!keepsFirst && !(startsBad && isBad(cycle) && !chooses)) {
            addTerms(sum, carriers, true, computation);
        }
        if (keepsFirst || (!chooses && flow::realOf(sum.first.carried.value) != 0)) {
            addOperand(computation,
                       {Operand::Role::Value,
                        {sum.first.carried.at, sum.first.carried.value},
                        sum.first.before,
                        true,
                        false,
                        false,
                        isBad(cycle) && !startsBad ? "the earlier terms" : "the value before the loop"});
        }
        computation.summary = isBad(cycle)
                                  ? "an accumulation; the term that made it NaN or infinite is listed"
                              : chooses ? "the minimum or maximum of a loop; the deciding term is listed"
                              : sums.size() > 1 ? "several partial sums; their largest terms are listed"
                                                : summaryOf(sum, operation);
    }
    markForeignAddresses(computation, end);
    return result;
}

/// A heap block can lie elsewhere in the replays from an earlier checkpoint.
void OperandSearch::markForeignAddresses(Computation& computation, const Moment& end) const {
    const Replays& replays = m_search.replays();
    const ProcessMemory memory(replays.roots().back().slot->pid.load());
    for (Operand& operand : computation.operands) {
        operand.atLink = operand.atLink &&
                         (replays.rootOf(operand.moment.calls).lineage == replays.rootOf(end.calls).lineage ||
                          m_search.image().isFixed(memory, operand.cell.address));
    }
}

OperandSearch::Result OperandSearch::explainWrite(const Moment& write, const Cell& cell) {
    const bool parallel = write.endsWith(Trigger::Kind::Store);
    if (const auto slice = parallel ? sliceRepeatedStatement(write, cell) : std::nullopt) {
        return explainSlice(*slice, write);
    }
    const Moment end = parallel ? ThreadSearch(m_inquiry, m_search).inOwnThread(write) : write;
    const Slice slice = sliceBefore(end, {cell.address, cell.bytes.size(), 0, 0, cell.bytes}, false);
    const auto old = std::ranges::find_if(slice.leaves(), [&cell](const Leaf& leaf) {
        return isValue(leaf.operand) && leaf.operand.cell.address == cell.address && leaf.path;
    });
    if (old == slice.leaves().end() || parallel) {
        return explainSlice(slice, end);
    }
    const bool real = old->operand.real;
    const bool wasBad = real && !std::isfinite(flow::realOf(old->operand.cell.bytes));
    const bool isBad = real && !std::isfinite(flow::realOf(cell.bytes));
    const auto values = std::ranges::count_if(
        slice.leaves(), [](const Leaf& leaf) { return leaf.operand.role == Operand::Role::Value; });
    const bool adds = !isBad && isOnlyAdded(*old) && values > 1;
    const Accumulation sum = adds || (wasBad && isBad)
                                 ? AccumulationSearch(m_search, m_code).inMemory(end, cell, real)
                                 : Accumulation();
    if (sum.count < 2) {
        return explainSlice(slice, end);
    }
    if (isBad) {
        Result result = explainSlice(sliceBefore(sum.first.after, sum.first.result, real), sum.first.after);
        result.earlierWrite = sum.first;
        return result;
    }
    Result result{{{}, summaryOf(sum, flow::Operation::Add)}};
    addTerms(sum, {}, real, result.computation);
    if (sum.first.carried.value.find_first_not_of('\0') != std::string::npos) {
        addOperand(result.computation, {Operand::Role::Value,
                                        {cell.address, sum.first.carried.value},
                                        sum.first.before,
                                        real,
                                        false,
                                        true,
                                        old->operand.name,
                                        "before the first term"});
    }
    return result;
}

OperandSearch::Result OperandSearch::ofWrite(const Moment& write, const Cell& cell) {
    try {
        return explainWrite(write, cell);
    } catch (const SearchError& error) {
        return {{{}, {}, std::string("the rank ") + error.what()}};
    }
}

OperandSearch::Result OperandSearch::ofRegister(const Moment& moment, const Cell& cell, bool real) {
    try {
        return explainSlice(sliceBefore(moment, {cell.address, cell.bytes.size(), 0, 0, cell.bytes}, real),
                            moment);
    } catch (const SearchError& error) {
        return {{{}, {}, std::string("the rank ") + error.what()}};
    }
}

} // namespace stopline::seek
