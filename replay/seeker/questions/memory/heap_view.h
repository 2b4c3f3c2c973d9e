#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/questions/process_state/address_space.h"
#include "tracelib/format/control/memory_control.h"

namespace stopline::memory {

using seek::Address;

/// The value has zeros where the memory cannot be read.
template <typename Value>
[[nodiscard]] Value readValue(const process::ProcessMemory& memory, Address address) {
    Value value{};
    memory.read(address, sizeof value).copy(reinterpret_cast<char*>(&value), sizeof value);
    return value;
}

struct HeapBlock {
    verify::Range range;
    std::uint32_t allocation = 0; ///< This and `release` are indices of sites. They are zero if unknown.
    std::uint32_t release = 0;
};

/// Reads the checked heap of a stopped probe, by its shadow. The memory must outlive it.
class HeapView {
  public:
    explicit HeapView(const process::ProcessMemory& memory) : m_memory(memory) {}

    /// The blocks that are older than the replay have no red zones, so the headers of their chunks stand in.
    void guardOldBlocks(int pid);

    [[nodiscard]] trace::Shadow shadowAt(Address address) const;
    [[nodiscard]] std::optional<Address> firstBadByte(Address address, std::uint64_t bytes) const;
    /// The block that an access to an inaccessible byte was probably meant for.
    [[nodiscard]] std::optional<HeapBlock> blockNear(Address bad) const;
    [[nodiscard]] std::optional<HeapBlock> blockHolding(Address address) const;
    /// Nothing if its header is damaged.
    [[nodiscard]] std::optional<HeapBlock> blockStartingAt(Address begin) const;
    /// A chunk of malloc without its red zones, if it has any.
    [[nodiscard]] verify::Range blockInChunk(verify::Range chunk) const;
    [[nodiscard]] trace::HeapSite site(std::uint32_t index) const;
    [[nodiscard]] std::vector<trace::HeapSite> sites(std::uint64_t count) const;

  private:
    /// The last block that starts at or before the address, and no further away than `reach`.
    [[nodiscard]] std::optional<HeapBlock> blockBefore(Address address, std::uint64_t reach) const;

    const process::ProcessMemory& m_memory;
    std::vector<verify::Range> m_oldBlocks; ///< ascending
};

} // namespace stopline::memory
