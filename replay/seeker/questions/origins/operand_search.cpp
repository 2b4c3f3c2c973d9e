#include "replay/seeker/questions/origins/operand_search.h"

#include "gdbmi/base/process/process_memory.h"
#include "replay/protocol/path_protocol.h"
#include "replay/seeker/mechanisms/flow/arithmetic.h"
#include "replay/seeker/mechanisms/search/stops/thread_search.h"
#include "replay/seeker/questions/origins/carried_values.h"
#include "replay/seeker/questions/origins/crash_cause.h"

#include <algorithm>
#include <cmath>
#include <deque>

namespace stopline::seek {

namespace {

Slice::Want wholeValue(const flow::Part& value, bool real, const Mark& moment) {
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

/// An infinity that has led to a finite number on the way, as in 1 / x.
bool isAbsorbed(const Leaf& leaf) {
    for (const Passage* one = leaf.path.get();
         one != nullptr && std::isinf(flow::realOf(leaf.operand.cell.bytes)); one = one->later.get()) {
        if (const std::string result = flow::resultOf(one->flow);
            !result.empty() && std::isfinite(flow::realOf(result))) {
            return true;
        }
    }
    return false;
}

bool isValue(const Operand& operand) {
    return operand.role != Operand::Role::Index;
}

/// The leaf by which a store depends on the value that it replaces; null if there is none.
const Leaf* previousValue(const Slice& slice, Address address) {
    const auto found = std::ranges::find_if(slice.leaves(), [address](const Leaf& leaf) {
        return isValue(leaf.operand) && leaf.operand.cell.address == address && leaf.path;
    });
    return found != slice.leaves().end() ? &*found : nullptr;
}

/// The store has chosen the value that it replaces, as that of a running minimum or maximum does.
bool keepsOldValue(const Slice& slice, const Cell& cell) {
    const auto keeps = [&cell](const Leaf& leaf) {
        for (const Passage* one = leaf.path.get(); one != nullptr; one = one->later.get()) {
            if (one->flow.operation != flow::Operation::Minimum &&
                one->flow.operation != flow::Operation::Maximum) {
                return false;
            }
        }
        return leaf.operand.cell.address == cell.address && leaf.operand.cell.bytes == cell.bytes;
    };
    const auto isOther = [&keeps](const Leaf& leaf) { return isValue(leaf.operand) && !keeps(leaf); };
    return !slice.selects() && std::ranges::any_of(slice.leaves(), keeps) &&
           std::ranges::none_of(slice.leaves(), isOther);
}

void addOperand(Computation& computation, Operand operand) {
    const auto same = std::ranges::find_if(computation.operands, [&operand](const Operand& one) {
        return one.cell.address == operand.cell.address &&
               (one.cell.bytes == operand.cell.bytes || !isValue(one) || !isValue(operand));
    });
    if (same == computation.operands.end()) {
        computation.operands.push_back(std::move(operand));
    } else if (!isValue(*same) && isValue(operand)) {
        computation.operands.erase(same);
        computation.operands.push_back(std::move(operand));
    }
}

bool endsBad(const Cycle& cycle) {
    return !std::isfinite(flow::realOf(flow::resultOf(cycle.passages.front()->flow)));
}

} // namespace

std::optional<Mark> OperandSearch::lastSpill(const Slice::Open& open) const {
    const flow::Part& slot = open.wants.front().part;
    const auto found = m_search.last(open.moment, {{{}, {writeTriggers(slot.at, slot.size).front()}}});
    return found && !found->hit.inCall && found->hit.threadPc == 0 ? std::optional(found->moment())
                                                                   : std::nullopt;
}

Slice OperandSearch::sliceBefore(const Mark& end, const flow::Part& value, bool real, std::set<Input> ends) {
    const int mostTraces = m_compares ? 40 : 24;
    // The indices of a term are not listed, and the bases of its arrays were loaded long before it.
    const auto isNeeded = [isTerm = !ends.empty() && !m_compares](const Slice::Want& one) {
        return !isTerm || isValue(one.leaf.operand);
    };
    Slice slice = m_search.replays().look(end, [&](Probe& probe) {
        return Slice(m_search.image(), probe.memory(), m_search.image().unwind(probe.tracee()),
                     std::move(ends), m_compares);
    });
    InstructionTrace trace = m_tracer.before(end);
    const Slice::Want whole = wholeValue(value, real, end);
    std::vector<Slice::Want> wants{flow::isRegister(value.at) ? whole : storedPart(trace, whole)};
    // Registers are searched from the trace that has left them open.
    std::deque<std::pair<Slice::Open, InstructionTrace>> pending;
    CarriedValues carried(m_search);
    for (int traces = 1; !wants.empty(); ++traces) {
        for (Slice::Open& open : slice.follow(trace, std::exchange(wants, {}))) {
            if (std::ranges::any_of(open.wants, isNeeded)) {
                pending.emplace_back(std::move(open), InstructionTrace{trace.begin, trace.stack});
            }
        }
        for (; wants.empty() && !pending.empty(); pending.pop_front()) {
            if (!m_compares && traces < mostTraces) {
                carried.skipIterations(pending.front().first, pending.front().second);
            }
            const auto& [open, later] = pending.front();
            std::vector<flow::Part> parts;
            std::ranges::transform(open.wants, std::back_inserter(parts), &Slice::Want::part);
            std::optional<Mark> next;
            if (traces < mostTraces) {
                if (open.inside != 0) {
                    next = open.moment;
                } else if (flow::isRegister(parts.front().at)) {
                    next = m_tracer.afterLastWriter(later, parts, slice.countingSteps());
                } else {
                    next = lastSpill(open);
                }
            }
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

std::optional<Slice> OperandSearch::sliceRepeatedStatement(const Mark& store, const Cell& cell) {
    try {
        const auto trace = m_tracer.repeatStatement(store);
        if (!trace) {
            return std::nullopt;
        }
        const process::ProcessMemory memory(m_search.replays().roots().back().slot->pid.load());
        Slice slice(m_search.image(), memory, trace->stack, {}, m_compares);
        const auto open = slice.follow(
            *trace, {storedPart(*trace, wholeValue({cell.address, cell.bytes.size(), 0, 0, cell.bytes}, false,
                                                   store))});
        return open.size() == 1 && open.front().wants.empty() ? std::optional(std::move(slice))
                                                              : std::nullopt;
    } catch (const SearchError&) { // it has taken another path
        return std::nullopt;
    }
}

void OperandSearch::addTerm(const Term& term, bool real, const std::string& remark,
                            Computation& computation) {
    const Slice slice = sliceBefore(term.after, term.result, real, {term.input});
    computation.gap = computation.gap.empty() ? slice.gap() : computation.gap;
    computation.overflow = computation.overflow.empty() ? slice.overflow() : computation.overflow;
    computation.statements.insert(computation.statements.begin(), slice.statements().begin(),
                                  slice.statements().end());
    for (auto leaf = slice.leaves().rbegin(); leaf != slice.leaves().rend(); ++leaf) {
        Operand operand = leaf->operand;
        if ((isValue(operand) || m_compares) &&
            (operand.cell.address != term.carried.at || operand.cell.bytes != term.carried.value)) {
            operand.copied = false;
            operand.remark = remark;
            operand.remarkKind = remark.empty() ? Operand::RemarkKind::None : Operand::RemarkKind::InTerm;
            addOperand(computation, std::move(operand));
        }
    }
}

void OperandSearch::addFiniteTerms(const Accumulation& sum, bool real, bool multiplies, bool isLast,
                                   Computation& computation) {
    // The terms of several sums are numbered in a row. The other run can have more of them.
    const std::uint64_t earlier = computation.terms;
    std::uint64_t term = m_term <= earlier ? 0 : m_term - earlier;
    if (m_compares && isLast) {
        term = std::min(term, sum.count);
    }
    const KeptTerm* chosen = term != 0 ? sum.at(term - 1) : nullptr;
    std::vector<KeptTerm> listed;
    if (chosen != nullptr) {
        listed.push_back(*chosen);
    } else if (!m_compares || m_term == 0) {
        listed = sum.largest();
    }
    for (const KeptTerm& one : listed) {
        addTerm(accumulations().termAt(one), real,
                "in term " + std::to_string((m_compares ? earlier : 0) + one.position + 1), computation);
    }
    std::string selection;
    if (chosen != nullptr) {
        selection = "; term " + std::to_string(earlier + term) + " is listed";
    } else if (sum.count > listed.size()) {
        selection = "; the largest are listed";
    }
    computation.summary = (multiplies ? "a product of " : "a sum of ") +
                          std::string(sum.isWhole ? "" : "at least ") + std::to_string(sum.count) + " terms" +
                          selection;
    computation.isSelection = computation.isSelection || !selection.empty();
    computation.terms += sum.count;
    for (std::uint64_t position = 0; const KeptTerm* one = sum.at(position); ++position) {
        const std::string_view bytes = bytesIn(one->update.result, one->stopped->result.size);
        const double value = real ? flow::realOf(bytes) : flow::integerOf(bytes);
        computation.partialSums.append(reinterpret_cast<const char*>(&value), sizeof value);
    }
}

void OperandSearch::addSum(const Cycle& cycle, bool isOnly, bool isLast, Computation& computation) {
    const Accumulation sum = accumulations().inRegisters(cycle, m_term - computation.terms - 1);
    if (sum.count == 0) {
        throw SearchError("takes another path in each replay of that loop");
    }
    const flow::Operation operation = cycle.passages.front()->flow.operation;
    const Term first = accumulations().termAt(sum.terms.front());
    const double start = flow::realOf(first.carried.value);
    const bool chooses = operation == flow::Operation::Minimum || operation == flow::Operation::Maximum;
    std::string nameOfStart = start != 0 || m_compares ? "the value before the loop" : "";
    if (chooses && (!m_compares || endsBad(cycle))) {
        computation.summary = "the minimum or maximum of a loop; the deciding term is listed";
        computation.isSelection = true;
        // A compiler can replace some of the choices by a branch and a move. The first update that is seen
        // then carries the deciding term.
        const auto carriesTerm = [&] {
            const Slice slice = sliceBefore(first.before, first.carried, true);
            return slice.cycles().empty() && slice.leaves().size() > 1;
        };
        nameOfStart.clear();
        if (first.carried.value != first.result.value) {
            addTerm(first, true, {}, computation);
        } else if (carriesTerm()) {
            addTerm({first.before, first.carried, first.before, {}}, true, {}, computation);
        } else {
            nameOfStart = "the value before the loop";
        }
    } else if (!endsBad(cycle) && !m_compares && isOnly && sum.count == 1 && !sum.isWhole) {
        // The earlier updates lie before an MPI call, so this one is an ordinary statement.
        addTerm(first, true, {}, computation);
        nameOfStart = "the previous value";
    } else if (!endsBad(cycle)) {
        addFiniteTerms(sum, true, operation == flow::Operation::Multiply, isLast, computation);
        if (chooses) {
            computation.summary = "the minimum or maximum of a loop";
        } else if (!isOnly) {
            computation.summary =
                m_compares ? "several sums" : "several sums; their largest terms are listed";
        }
        if (!isOnly && !m_compares) {
            computation.partialSums.clear();
            computation.terms = 0;
        }
    } else if (std::isfinite(start)) {
        computation.summary = "an accumulation; the term that made it NaN or infinite is listed";
        computation.isSelection = true;
        nameOfStart = start != 0 ? "the earlier terms" : "";
        addTerm(first, true, {}, computation);
    }
    if (!nameOfStart.empty()) {
        addOperand(computation, {Operand::Role::Value,
                                 {first.carried.at, first.carried.value},
                                 first.before,
                                 true,
                                 false,
                                 false,
                                 nameOfStart});
    }
}

OperandSearch::Result OperandSearch::explainSlice(const Slice& slice, const Mark& end) {
    constexpr std::size_t kMostCycles = 8;
    Result result{{{}, slice.exception().empty() ? "" : "computed from " + slice.exception(), slice.gap()},
                  slice.source(),
                  {},
                  slice.makers(),
                  slice.selects()};
    result.computation.exception = slice.exception();
    Computation& computation = result.computation;
    computation.statements = slice.statements();
    computation.compared = slice.compared();
    computation.overflow = slice.overflow();
    // Vectorised loops have a sum in each lane. If one is NaN, the others do not matter.
    std::vector<Cycle> sums;
    std::ranges::copy_if(slice.cycles(), std::back_inserter(sums), AccumulationSearch::accumulates);
    if (const auto bad = std::ranges::find_if(sums, endsBad); bad != sums.end()) {
        sums = {Cycle(*bad)};
    }
    sums.resize(std::min(sums.size(), kMostCycles));
    // The first operand that is NaN or infinite will be suggested.
    std::vector<Leaf> leaves(slice.leaves().rbegin(), slice.leaves().rend());
    std::ranges::stable_partition(leaves, std::not_fn(isAbsorbed));
    for (const Leaf& leaf : leaves) {
        if (std::ranges::none_of(sums,
                                 [&leaf](const Cycle& sum) { return passes(leaf, *sum.passages.front()); }) &&
            (sums.empty() || isValue(leaf.operand))) {
            addOperand(computation, leaf.operand);
        }
    }
    for (const Cycle& cycle : sums) {
        addSum(cycle, sums.size() == 1, &cycle == &sums.back(), computation);
    }
    markForeignAddresses(computation, end);
    return result;
}

/// A heap block can lie elsewhere in the replays from an earlier checkpoint.
void OperandSearch::markForeignAddresses(Computation& computation, const Mark& end) const {
    const Replays& replays = m_search.replays();
    const process::ProcessMemory memory(replays.roots().back().slot->pid.load());
    for (Operand& operand : computation.operands) {
        operand.atLink = operand.atLink &&
                         (replays.rootOf(operand.moment.calls).lineage == replays.rootOf(end.calls).lineage ||
                          m_search.image().isFixed(memory, operand.cell.address));
    }
}

std::optional<OperandSearch::Result> OperandSearch::explainKeptValue(const Mark& write, const Cell& cell,
                                                                     bool real) {
    const auto isCopyOfStore = [&](const Term& other) {
        const auto lineBefore = [this](const Mark& after) {
            const Address store = m_search.at(after).stack.front().pc - 1;
            return m_search.image().files().innermostLineAt(store).line;
        };
        return lineBefore(other.after) == lineBefore(write);
    };
    const Accumulation kept = accumulations().inMemory(write, cell, real, 0, isCopyOfStore, true);
    if (kept.count < 2) {
        return std::nullopt;
    }
    const Term first = accumulations().termAt(kept.terms.front());
    Result result = explainSlice(sliceBefore(first.after, first.result, real), first.after);
    result.earlierWrite = first;
    result.computation.summary = "the later updates by this line have kept this value";
    return result;
}

OperandSearch::Result OperandSearch::explainWrite(const Mark& write, const Cell& cell) {
    const bool parallel = write.endsWith(Trigger::Kind::Store);
    if (const auto slice = parallel ? sliceRepeatedStatement(write, cell) : std::nullopt) {
        return explainSlice(*slice, write);
    }
    Mark end = parallel ? ThreadSearch(m_inquiry, m_search).inOwnThread(write) : write;
    std::optional<Replays::OneThread> ownThread;
    if (parallel) {
        constexpr std::chrono::milliseconds kLongWay(25);
        ownThread.emplace(m_search.replays());
        const auto begin = std::chrono::steady_clock::now();
        if (const Found store = m_search.at(end); std::chrono::steady_clock::now() - begin > kLongWay) {
            end = m_search.throughNeighbour(store);
        }
    }
    const Slice slice = sliceBefore(end, {cell.address, cell.bytes.size(), 0, 0, cell.bytes}, false);
    const bool isReal = std::ranges::any_of(slice.leaves(), [](const Leaf& one) { return one.operand.real; });
    const bool isFinite = !isReal || std::isfinite(flow::realOf(cell.bytes));
    if (!parallel && !m_compares && isFinite && keepsOldValue(slice, cell)) {
        if (auto result = explainKeptValue(end, cell, isReal)) {
            return *std::move(result);
        }
    }
    const Leaf* old = previousValue(slice, cell.address);
    if (old == nullptr || parallel || m_term == kLastUpdate) {
        return explainSlice(slice, end);
    }
    const bool real = old->operand.real;
    const bool wasBad = real && !std::isfinite(flow::realOf(old->operand.cell.bytes));
    const bool isBad = real && !std::isfinite(flow::realOf(cell.bytes));
    const auto values = std::ranges::count_if(
        slice.leaves(), [](const Leaf& leaf) { return leaf.operand.role == Operand::Role::Value; });
    // A comparison skips all updates of a counter or a recurrence up to the first one that differs.
    const bool adds = !isBad && (m_compares || (isOnlyAdded(*old) && values > 1));
    const auto updates = [this, real](const Term& term) {
        const Slice other = sliceBefore(term.after, term.result, real);
        const Leaf* replaced = previousValue(other, term.result.at);
        return replaced != nullptr && (m_compares || isOnlyAdded(*replaced));
    };
    const Accumulation sum = adds || (wasBad && isBad)
                                 ? accumulations().inMemory(end, cell, real, m_term - 1, updates)
                                 : Accumulation();
    if (sum.count < 2) {
        return explainSlice(slice, end);
    }
    const Term first = accumulations().termAt(sum.terms.front());
    if (isBad) {
        Result result = explainSlice(sliceBefore(first.after, first.result, real), first.after);
        result.earlierWrite = first;
        result.computation.summary = "the first of several updates that left it NaN or infinite";
        return result;
    }
    Result result;
    result.computation.statements = slice.statements();
    addFiniteTerms(sum, real, false, true, result.computation);
    if (std::string& summary = result.computation.summary; !isOnlyAdded(*old) || values <= 1) {
        summary.replace(0, std::string_view("a sum").size(), "a series");
    }
    if (m_compares || first.carried.value.find_first_not_of('\0') != std::string::npos) {
        addOperand(result.computation, {.cell = Cell{cell.address, first.carried.value},
                                        .moment = first.before,
                                        .real = real,
                                        .name = old->operand.name,
                                        .remark = "before the first term",
                                        .remarkKind = Operand::RemarkKind::BeforeFirstTerm});
    }
    return result;
}

OperandSearch::Result OperandSearch::ofWrite(const Mark& write, const Cell& cell) {
    try {
        return explainWrite(write, cell);
    } catch (const SearchError& error) {
        return {{{}, {}, std::string("the rank ") + error.what()}};
    }
}

OperandSearch::Result OperandSearch::ofRegister(const Mark& moment, const Cell& cell, bool real) {
    try {
        return explainSlice(sliceBefore(moment, {cell.address, cell.bytes.size(), 0, 0, cell.bytes}, real),
                            moment);
    } catch (const SearchError& error) {
        return {{{}, {}, std::string("the rank ") + error.what()}};
    }
}

OperandSearch::Result OperandSearch::ofBranch(const Mark& moment) {
    return ofRegister(
        moment, {flow::conditionRegister().at, std::string(flow::conditionRegister().size, '\0')}, false);
}

OperandSearch::Result OperandSearch::ofAddress(const Mark& moment, const flow::Instruction& instruction) {
    Result result;
    const auto add = [&result](const Computation& more) {
        std::ranges::for_each(more.operands,
                              [&result](const Operand& one) { addOperand(result.computation, one); });
        std::ranges::copy(more.statements, std::back_inserter(result.computation.statements));
        result.computation.gap = result.computation.gap.empty() ? more.gap : result.computation.gap;
    };
    if (const auto lane =
            instruction.lanes ? wildIndex(instruction, *m_search.replays().reach(moment)) : std::nullopt) {
        add(ofRegister(moment, {lane->index, std::string(lane->indexBytes, '\0')}, false).computation);
    }
    for (const flow::Argument& argument : instruction.arguments) {
        for (const flow::Location at : {argument.base, argument.index}) {
            if (argument.kind == flow::Argument::Kind::Memory && flow::isGeneral(at) &&
                at != flow::generalRegister(processor::kSp)) {
                add(ofRegister(moment, {at, std::string(sizeof(Address), '\0')}, false).computation);
            }
        }
    }
    return result;
}

} // namespace stopline::seek
