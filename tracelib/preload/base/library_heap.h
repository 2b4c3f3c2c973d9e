// Memory that MPI and this library allocate. A replay skips those allocations, so in the program's own heap
// they would give its blocks other addresses and other neighbours than in the live rank.
#pragma once

#include "tracelib/machine/machine.h"
#include "tracelib/preload/base/thread_state.h"

#include <atomic>
#include <cstddef>

namespace stopline::preload {

/// Keeps free lists by size class, in a fixed range of addresses that is mapped as it grows. The process has
/// one instance, `libraryHeap`. Any thread may use it, and a spin lock guards the lists.
class LibraryHeap {
  public:
    static constexpr std::size_t kAlignment = 16;

    /// Has no effect under a memory checker, or if the program's malloc does not reach this library.
    void enable();
    [[nodiscard]] bool serves() const { return (thread.inLibrary || thread.allocatesTasks) && m_enabled; }
    [[nodiscard]] bool owns(const void* pointer) const {
        const auto address = reinterpret_cast<std::uintptr_t>(pointer);
        return (address - kLiveBegin < kRangeBytes || address - kReplayBegin < kRangeBytes) && m_enabled;
    }

    /// Returns null if the next allocator has to serve the request. `alignment` is a power of two.
    void* allocate(std::size_t bytes, std::size_t alignment = kAlignment, bool zeroed = false);
    void release(void* pointer);
    static std::size_t usableSize(const void* pointer);
    /// Returns an address for a mapping of MPI, away from the program's mappings.
    void* mappingHint(std::size_t bytes);
    /// Returns true for an address in a mapping of the live rank that has followed such a hint.
    [[nodiscard]] static bool isMappingOfMpi(std::uintptr_t address) {
        return address - kMappingsBegin < kRangeBytes;
    }

    /// Call it when the process becomes a replay. A replay allocates in a range of its own, which leaves room
    /// for claim().
    void startReplay();
    /// Makes memory accessible in a replay that the live rank got from this heap. Returns false for other
    /// addresses.
    bool claim(std::uintptr_t address, std::size_t bytes);

  private:
    static constexpr std::uintptr_t kRangeBytes = machine::kHeapBytes;
    static constexpr std::uintptr_t kLiveBegin = machine::kLiveHeapBegin;
    static constexpr std::uintptr_t kReplayBegin = machine::kReplayHeapBegin;
    static constexpr std::uintptr_t kMappingsBegin = kReplayBegin + kRangeBytes;

    struct Range {
        std::uintptr_t begin;
        std::size_t used = 0;
        std::size_t mapped = 0;
        bool mapUpTo(std::size_t bytes);
    };
    struct FreeBlock {
        FreeBlock* next;
        std::size_t keptBytes; ///< This is its share of m_keptBytes.
    };

    Range& range() { return m_replays ? m_replay : m_live; }

    bool m_enabled = false;
    bool m_replays = false;
    std::size_t m_mostBytes = kRangeBytes; ///< This is the size of the largest block.
    std::atomic<bool> m_locked{false};
    Range m_live{kLiveBegin};
    Range m_replay{kReplayBegin};
    FreeBlock* m_free[4 * 64] = {};
    /// This many bytes are in large free blocks whose pages are still resident.
    std::atomic<std::size_t> m_keptBytes{0};
    std::atomic<std::size_t> m_hinted{0};
};
extern LibraryHeap libraryHeap;

} // namespace stopline::preload
