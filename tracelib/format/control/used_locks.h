// The locks, condition variables and barriers that a replay has used. They hold thread ids and counts of
// waits, so the verifier leaves them out. It finds the table by its symbol.
#pragma once

#include <atomic>
#include <cstdint>

namespace stopline::trace {

inline constexpr const char* kUsedLocksSymbol = "stopline_used_locks";

struct UsedLocks {
    static constexpr std::size_t kEntries = 4096;
    static constexpr unsigned kSizeShift = 56;
    /// An entry has an address, with the object's size above it. A free entry is 0.
    std::atomic<std::uint64_t> entries[kEntries];

    /// Does nothing if the table is too full.
    void add(const volatile void* object, std::uint64_t bytes) {
        constexpr std::size_t kMostProbes = 32;
        const std::uint64_t entry = reinterpret_cast<std::uintptr_t>(object) | bytes << kSizeShift;
        for (std::size_t i = 0; i < kMostProbes; ++i) {
            std::atomic<std::uint64_t>& place = entries[(entry / 8 + i) % kEntries];
            std::uint64_t found = place.load(std::memory_order_relaxed);
            if (found == entry || (found == 0 && place.compare_exchange_strong(found, entry))) {
                return;
            }
        }
    }
};

} // namespace stopline::trace
