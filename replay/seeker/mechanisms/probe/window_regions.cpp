#include "replay/seeker/mechanisms/probe/window_regions.h"

#include "replay/protocol/rewind_protocol.h"

namespace stopline::seek {

std::vector<trace::WindowRegion> windowRegionsOf(const process::ProcessMemory& memory) {
    using Table = trace::WindowRegions;
    const std::uint64_t used = memory.word(Table::kAddress + offsetof(Table, used));
    if (memory.word(Table::kAddress) != Table::kMagic || used > Table::kSlots) {
        return {};
    }
    return agent::decodeEntries<trace::WindowRegion>(
        memory.read(Table::kAddress + offsetof(Table, slots), used * sizeof(trace::WindowRegion)));
}

std::optional<Address> relocateInWindow(const process::ProcessMemory& from, const process::ProcessMemory& to,
                                        Address address) {
    for (const trace::WindowRegion& here : windowRegionsOf(from)) {
        if (address - here.address >= here.bytes) {
            continue;
        }
        for (const trace::WindowRegion& there : windowRegionsOf(to)) {
            if (there.window == here.window && there.liveAddress == here.liveAddress &&
                there.bytes == here.bytes) {
                return there.address + (address - here.address);
            }
        }
    }
    return std::nullopt;
}

} // namespace stopline::seek
