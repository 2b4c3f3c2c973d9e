// The calls of the allocator in a probe. The library (L) exports one BlockWatch, and the seeker (S) reads and
// writes it through /proc. See resources/docs/internals/searches.md.
#pragma once

#include "tracelib/machine/checked_code.h"

namespace stopline::trace {

inline constexpr const char* kBlockWatchSymbol = "stopline_block_watch";

enum class Allocator : std::uint64_t { Malloc, Calloc, Realloc, PosixMemalign, AlignedAlloc, Memalign };
inline constexpr const char* kAllocatorNames[] = {"malloc",         "calloc",        "realloc",
                                                  "posix_memalign", "aligned_alloc", "memalign"};

struct BlockWatch {
    /// In place of a size, this value marks a release.
    static constexpr std::uint64_t kReleased = UINT64_MAX;
    static constexpr unsigned kSlotBits = 16;
    /// L stores a key in one of these words after each allocation and before each release. A watchpoint on
    /// its slot leads to that call in every probe, and stops at few others. Only probes map them.
    static constexpr std::uint64_t kSlots = machine::kMemoryAreaBegin + (std::uint64_t{1} << 31);

    /// The last allocation that has covered an address.
    struct Record {
        std::uint64_t address; // S: The address to watch. Zero means that nothing is recorded.
        std::uint64_t count;   // L: The number of such allocations. L also writes the remaining fields.
        std::uint64_t begin;
        std::uint64_t bytes;
        std::uint64_t old; ///< This is the argument of realloc.
        Allocator allocator;
        /// This is the highest pointer up to `address` that was released since then.
        std::uint64_t nearestRelease;
    };

    [[nodiscard]] static constexpr std::uint64_t keyOf(std::uint64_t begin, std::uint64_t bytes) {
        constexpr std::uint64_t kMixer = 0x9e37'79b9'7f4a'7c15;
        return (begin * kMixer + bytes) * kMixer;
    }
    [[nodiscard]] static constexpr std::uint64_t slotOf(std::uint64_t key) {
        return kSlots + sizeof key * (key >> (64 - kSlotBits));
    }

    Record record;
};

} // namespace stopline::trace
