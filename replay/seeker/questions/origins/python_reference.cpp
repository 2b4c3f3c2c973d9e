#include "replay/seeker/questions/origins/python_reference.h"

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/probe/python_memory.h"
#include "replay/seeker/mechanisms/search/stops/python_search.h"
#include "replay/seeker/questions/origins/operand_search.h"

#include <algorithm>

namespace stopline::seek {

namespace {

/// Since Python 3.14, a variable has flags in its lowest bits.
Address objectIn(const process::ProcessMemory& memory, Address slot) {
    return memory.word(slot) & ~Address{3};
}

/// With its stack of values, and the frame that a call is preparing.
bool isInPythonFrame(const process::ProcessMemory& memory, Address address) {
    constexpr std::uint64_t kValueStackBytes = 1024;
    const bool isObject =
        readControl<trace::PythonLayout>(memory, offsetof(trace::PythonControl, layout)).minor < 11;
    return std::ranges::any_of(pythonFramesOf(memory), [=](const PythonFrame& one) {
        return address - one.address < one.bytes + (isObject ? 0 : kValueStackBytes);
    });
}

/// `cell` becomes that of the write's replays.
Found lastStoreOfReference(const HistorySearch& search, const Mark& moment, Cell& cell) {
    Wanted wanted;
    wanted.observed.others = search.watch(*search.replays().reach(moment), cell.address, cell.bytes.size());
    const std::uint64_t lineage = search.replays().rootOf(moment.calls).lineage;
    for (const Window& window : search.windowsBefore(moment)) {
        if (!search.carryInto(window, wanted.observed.others)) {
            throw SearchError("has not assigned it since event " +
                              std::to_string(search.at(window.to).event) + ", where its object is not found");
        }
        if (auto found = search.lastIn(window, wanted)) {
            if (found->hit.threadPc != 0 || found->hit.inCall) {
                throw SearchError("has assigned it in another thread, or in a callback of MPI");
            }
            cell.address = wanted.observed.others.front().address;
            const std::string written =
                search.replays().reach(found->moment())->memory().read(cell.address, cell.bytes.size());
            if (written != cell.bytes && search.replays().rootOf(found->moment().calls).lineage == lineage) {
                throw SearchError("keeps it at another address in each replay");
            }
            cell.bytes = written;
            return *std::move(found);
        }
    }
    throw search.nothingFound("assignment to it since MPI_Init");
}

/// The line of an import can have begun before MPI_Init.
Spot lineOfStore(const HistorySearch& search, const Found& write) try {
    return PythonSearch(search).next(write.moment());
} catch (const SearchError&) {
    Spot spot = spotOf(write);
    PythonSearch::addPlace(*search.replays().reach(write.moment()), spot);
    if (spot.line == 0) {
        throw;
    }
    return spot;
}

/// A dictionary or a list that grows moves its references. An assignment takes one from a frame instead.
std::optional<Operand> sourceOfMove(const HistorySearch& search, OperandSearch& operands, const Found& write,
                                    const Cell& cell) {
    const OperandSearch::Result result = operands.ofWrite(write.moment(), cell);
    const std::vector<Operand>& all = result.computation.operands;
    const auto source = std::ranges::find_if(all, [&](const Operand& one) {
        return one.role == Operand::Role::Value && one.copied && !flow::isRegister(one.cell.address) &&
               one.cell.bytes == cell.bytes;
    });
    if (source == all.end()) {
        return std::nullopt;
    }
    const auto probe = search.replays().reach(source->moment);
    const bool isInHeap = !search.image().isFixed(probe->memory(), source->cell.address) &&
                          !isInPythonFrame(probe->memory(), source->cell.address);
    // One short loop loads and stores it.
    constexpr Address kLoopBytes = 256;
    const StackFrame loader = search.image().unwind(probe->tracee()).front();
    const bool isSameLoop = loader.cfa == write.stack.front().cfa &&
                            write.stack.front().pc - loader.pc + kLoopBytes < 2 * kLoopBytes;
    return isInHeap && isSameLoop ? std::optional(*source) : std::nullopt;
}

} // namespace

bool isPythonReference(const HistorySearch& search, const Mark& moment, const Cell& cell) {
    constexpr Address kType = 8;
    constexpr Address kTypeName = 24;
    constexpr int kMostMetaclasses = 4;
    constexpr unsigned kAddressBits = 47;
    Address pointer = 0;
    cell.bytes.copy(reinterpret_cast<char*>(&pointer), sizeof pointer);
    if (cell.bytes.size() != sizeof pointer || flow::isRegister(cell.address) || pointer == 0 ||
        pointer >> kAddressBits != 0 || !PythonSearch(search).present()) {
        return false;
    }
    const auto probe = search.replays().reach(moment);
    const process::ProcessMemory& memory = probe->memory();
    Address type = objectIn(memory, cell.address);
    for (int i = 0; i < kMostMetaclasses; ++i) {
        type = memory.word(type + kType);
    }
    return memory.read(memory.word(type + kTypeName), sizeof "type") ==
               std::string_view("type", sizeof "type") &&
           PythonSearch(search).covers(search.image().unwind(probe->tracee()));
}

std::optional<Operand> sourceOfMemoryCopy(const HistorySearch& search, const Found& write, const Cell& cell) {
    if (write.stack.size() < 2 || search.image().moduleAt(write.stack[0].pc) != Module::C) {
        return std::nullopt;
    }
    const auto probe = search.replays().reach(write.moment());
    const auto& copies = probe->replay().probe.copyFunctions;
    const std::set<Address> code(std::begin(copies), std::end(copies));
    const auto entry = search.lastIn({Position::on(write.moment().back(UINT64_MAX)), write.moment()},
                                     {{{code.begin(), code.end()}}});
    if (!entry || entry->stack.size() < 2 || entry->stack[1].pc != write.stack[1].pc) {
        return std::nullopt;
    }
    const Registers entered = search.replays().reach(entry->moment())->registers();
    if (entered.sp() < probe->registers().sp() || cell.address - entered.argument(0) >= entered.argument(2)) {
        return std::nullopt;
    }
    return Operand{Operand::Role::Value,
                   {entered.argument(1) + (cell.address - entered.argument(0)), cell.bytes},
                   entry->moment(),
                   false,
                   true};
}

std::optional<Operand> sourceOfReference(const HistorySearch& search, OperandSearch& operands,
                                         const Found& write, const Cell& cell) {
    const std::optional<Operand> moved = sourceOfMove(search, operands, write, cell);
    return moved ? moved : sourceOfMemoryCopy(search, write, cell);
}

Link findPythonBinding(const HistorySearch& search, OperandSearch& operands, Mark moment, Cell cell) {
    const bool isLocal = isInPythonFrame(search.replays().reach(moment)->memory(), cell.address);
    for (;;) {
        const Found write = lastStoreOfReference(search, moment, cell);
        const std::optional<Operand> source = isLocal ? sourceOfMemoryCopy(search, write, cell)
                                                      : sourceOfReference(search, operands, write, cell);
        if (!source) {
            return {Link::Kind::Assigned, lineOfStore(search, write), cell.bytes};
        }
        moment = source->moment;
        cell = source->cell;
    }
}

} // namespace stopline::seek
