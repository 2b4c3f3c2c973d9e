#include "replay/seeker/questions/origins/block_search.h"

#include "gdbmi/base/process/process_memory.h"
#include "replay/protocol/block_protocol.h"
#include "replay/protocol/wire.h"
#include "replay/seeker/mechanisms/probe/relocation.h"
#include "replay/seeker/mechanisms/search/stops/stop_resolver.h"
#include "replay/seeker/questions/origins/allocation_search.h"

namespace stopline::seek {

namespace {

std::vector<Address> returnAddressesOf(const Stack& stack) {
    std::vector<Address> addresses;
    for (const StackFrame& frame : stack) {
        addresses.push_back(frame.code + 1);
    }
    return addresses;
}

/// A dangling pointer leads to no block that relocation could find, so the pointer itself is looked for.
Address pointerInProbe(const Inquiry& inquiry, const ProgramImage& image, const Probe& probe, Address pointer,
                       Address slot) {
    if (const auto moved = slot != 0 ? addressInProbe(inquiry, image, probe, slot, 0) : std::nullopt) {
        return probe.memory().word(*moved);
    }
    if (const auto moved = addressInProbe(inquiry, image, probe, pointer, 0)) {
        return *moved;
    }
    // Optimised code can keep the only pointer in a register. Most blocks have the same address in a replay.
    if (const std::uint64_t bytes = usableSizeOf(probe.memory(), pointer);
        bytes != 0 && bytes == usableSizeOf(process::ProcessMemory(inquiry.shown()), pointer)) {
        return pointer;
    }
    throw SearchError("has that memory in no block that can be found in a replay; name a pointer variable");
}

struct BlockHistory {
    std::optional<Allocation> allocation;
    std::optional<Found> release;

    BlockHistory(Inquiry& inquiry, const HistorySearch& search, const Mark& moment, Address address) {
        AllocationSearch allocations(inquiry, search);
        allocation = allocations.lastBefore(moment, address);
        release = allocation ? allocations.releaseOf(*allocation) : std::nullopt;
    }
    [[nodiscard]] bool inUse() const { return allocation && !release; }
};

BlockFacts describeHeap(Inquiry& inquiry, const HistorySearch& search, const Mark& moment, Address address,
                        std::uint64_t usableBytes) {
    BlockHistory history(inquiry, search, moment, address);
    std::uint64_t beyond = 0;
    if (!history.inUse() && usableBytes == 0) { // it may point to the end of a block
        if (BlockHistory before(inquiry, search, moment, address - 1);
            before.inUse() && before.allocation->offset() + 1 == before.allocation->block.bytes) {
            history = std::move(before);
            beyond = 1;
        }
    }
    if (!history.allocation) {
        if (usableBytes == 0) {
            throw search.nothingFound("call of malloc, new or allocate that returned that memory");
        }
        return {.kind = BlockFacts::Kind::OldHeap,
                .bytes = usableBytes,
                .allocationEvent = search.replays().roots().front().info.event};
    }
    const Allocation& allocation = *history.allocation;
    return {.kind = BlockFacts::Kind::Heap,
            .bytes = allocation.block.bytes,
            .offset = allocation.offset() + beyond,
            .function = allocation.by,
            .release = history.release ? returnAddressesOf(history.release->stack) : std::vector<Address>(),
            .releaseEvent = history.release ? history.release->event : 0,
            .allocation = returnAddressesOf(allocation.found.stack),
            .allocationEvent = authorsSpot(search.image(), allocation.found).event};
}

} // namespace

BlockFacts findBlock(Inquiry& inquiry, const HistorySearch& search, const Mark& moment,
                     const BlockRequest& request) {
    ProgramImage& image = search.image();
    const Address pointer = request.pointer;
    auto probe = search.replays().reach(moment);
    const Stack stack = image.unwind(probe->tracee());
    const StackFrame* frame = frameHolding(stack, probe->registers().sp(), pointer);
    const process::ProcessMemory shown(inquiry.shown());
    const bool onStack =
        std::ranges::any_of(shown.regions(), [pointer](const process::ProcessMemory::Region& one) {
            return one.kind == process::ProcessMemory::Region::Kind::Stack && one.begin <= pointer &&
                   pointer < one.end;
        });
    if (onStack || (frame != nullptr && probe->tracee().followsWorker() && frame->cfa != UINT64_MAX)) {
        return {.kind = BlockFacts::Kind::Frame, .function = frame != nullptr ? frame->function->name() : ""};
    }
    if (image.isFixed(shown, pointer)) {
        return {.kind = BlockFacts::Kind::Static};
    }
    const Address slot = request.slot;
    const Address address = pointerInProbe(inquiry, image, *probe, pointer, slot);
    const std::uint64_t usableBytes = usableSizeOf(probe->memory(), address);
    probe.reset();
    return describeHeap(inquiry, search, moment, address, usableBytes);
}

} // namespace stopline::seek
