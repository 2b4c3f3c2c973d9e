#pragma once

#include "gdbmi/base/process/process_maps.h"
#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/debuginfo/elf_file.h"
#include "replay/protocol/mark.h"
#include "replay/seeker/questions/process_state/readable_memory.h"

#include <map>
#include <optional>
#include <unordered_map>

namespace stopline::verify {

using seek::Address;

struct Range {
    Address begin = 0;
    Address end = 0;

    [[nodiscard]] std::uint64_t size() const { return end - begin; }
    [[nodiscard]] bool holds(Address address) const { return address - begin < size(); }
    friend bool operator==(const Range&, const Range&) = default;
};

void cutOut(std::vector<Range>& ranges, Range hole);

/// The memory of a process that stands still, with the blocks of glibc's malloc in it. It caches what it
/// reads, so it is valid only until the process runs again.
class AddressSpace final : public ReadableMemory {
  public:
    explicit AddressSpace(int pid);

    [[nodiscard]] const process::ProcessMemory& memory() const { return m_memory; }
    [[nodiscard]] std::string read(Address address, std::uint64_t size) override;
    /// The range is anonymous memory that has no pages yet, so it holds zeros. Libraries reserve gigabytes of
    /// it.
    [[nodiscard]] bool isUntouched(Range range) const { return touchedParts(range).empty(); }
    [[nodiscard]] std::uint64_t word(Address address) override;
    [[nodiscard]] std::optional<Address> mappedEnd(Address address) override {
        const process::Mapping* mapping = mappingAt(address);
        return mapping != nullptr ? std::optional(mapping->end) : std::nullopt;
    }
    [[nodiscard]] const std::vector<process::Mapping>& mappings() const { return m_mappings; }
    [[nodiscard]] const process::Mapping* mappingAt(Address address) const;
    /// The value lies in or near a mapping, where numbers seldom do.
    [[nodiscard]] bool looksLikePointer(std::uint64_t value) const;
    /// The block in use that holds the address. Memory that the program has mapped itself counts as a block
    /// if the address is the start of a page in it.
    [[nodiscard]] std::optional<Range> blockAt(Address address);
    /// All of malloc's blocks in use, ascending.
    [[nodiscard]] std::vector<Range> blocks();
    /// The touched pages of private memory that belongs to no library, no stack and no heap of malloc.
    [[nodiscard]] std::vector<Range> unmanagedParts();
    /// For the data of a library, which the kernel can merge with other anonymous mappings.
    void reserve(Range range) { m_reserved.push_back(range); }

  private:
    struct Blocks {
        std::vector<Range> used;  ///< ascending
        std::vector<Range> other; ///< what malloc does not manage
    };
    [[nodiscard]] std::vector<Range> touchedParts(Range range) const;
    [[nodiscard]] std::string readTouched(Range range) const;
    [[nodiscard]] Blocks scan(const process::Mapping& mapping);
    void walkChunks(Range chunks, Blocks& found);
    [[nodiscard]] std::optional<Range> arenaChunks(Address heap, Address end);
    [[nodiscard]] std::uint64_t findCacheKey();
    [[nodiscard]] bool isThreadStack(const process::Mapping& mapping) const;

    process::ProcessMemory m_memory;
    process::PageMap m_pageMap;
    std::vector<process::Mapping> m_mappings;
    Address m_break; ///< where the main heap starts
    std::vector<Range> m_reserved;
    std::map<Address, Blocks> m_blocks; ///< by mapping
    std::unordered_map<Address, std::string> m_pages;
    std::uint64_t m_cacheKey = 0; ///< the second word of each free block in a thread's cache
};

} // namespace stopline::verify
