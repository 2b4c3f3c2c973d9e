#pragma once

#include <cstdint>

namespace stopline::agent {

/// The state of one group of a joint replay, or the sums over all groups. All members must be 64-bit words,
/// because the groups add them up as an array.
struct GroupCounts {
    std::uint64_t agents = 0;    ///< The number of agents that have not ended.
    std::uint64_t advancing = 0; ///< ranks that can go on, and messages that wait for a relay
    std::uint64_t failures = 0;
    // These count only the saved ranks.
    std::uint64_t preparing = 0;
    std::uint64_t unfinished = 0;
    std::uint64_t doneCalls = 0;
    std::uint64_t wantedCalls = 0;
    // These count the batches of the relays.
    std::uint64_t sentBatches = 0;
    std::uint64_t receivedBatches = 0;

    [[nodiscard]] bool hasBatchesInFlight() const { return sentBatches != receivedBatches; }
};

} // namespace stopline::agent
