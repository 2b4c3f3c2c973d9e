// A rank's latest contributions to small reductions. The data log has only their hashes.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>

namespace stopline::trace {

/// Recordings store an array of these.
struct Contribution {
    static constexpr std::size_t kMostBytes = 64;

    std::uint64_t event = 0;       ///< This is the begin of the call.
    std::uint8_t operation = 0;    ///< This is the index in operationNames().
    std::uint8_t type = 0;         ///< This is the index in basicTypes(); 0 if there are several.
    std::uint8_t elementBytes = 0; ///< This is the size of one element of that type.
    std::uint8_t bytes = 0;
    std::uint32_t reserved = 0;
    std::byte data[kMostBytes] = {}; ///< The data is packed.
};
static_assert(sizeof(Contribution) == 80, "recordings have this layout");

/// Shared memory that the library writes and the agent reads. Sums have their own ring, because a solver's
/// inner products would otherwise displace the reduction that has chosen the time step.
struct ContributionRings {
    static constexpr std::size_t kSlots = 256;
    enum Ring : std::uint8_t { kSums, kOthers, kRings };
    struct Slot {
        std::atomic<std::uint64_t> event; ///< It is 0 while the slot is empty or being written.
        Contribution contribution;
    };
    Slot rings[kRings][kSlots];
};

} // namespace stopline::trace
