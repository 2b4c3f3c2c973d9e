// An agent's report that its rank keeps less of its past than the flight recorder was asked to.
#pragma once

#include <cstdint>
#include <tuple>

namespace stopline::agent {

struct KeptHistory {
    enum class Cause : std::uint8_t {
        Log,      ///< a checkpoint was dropped with its part of the log
        Memory,   ///< a checkpoint was dropped for lack of memory or processes
        TooLarge, ///< no checkpoint fits
    };
    Cause cause = Cause::Log;
    std::int64_t longestNs = 0;  ///< kept just before the checkpoint was dropped
    std::int64_t shortestNs = 0; ///< kept just afterwards
    std::uint64_t rankBytes = 0;
    std::uint64_t logBytesPerSecond = 0;
    std::uint64_t logShare = 0; ///< This and `memoryShare` are the shares of this rank.
    std::uint64_t memoryShare = 0;
    // The bytes per host that would keep the wanted time, or for TooLarge one checkpoint. They are zero if
    // there are enough.
    std::uint64_t neededLog = 0;
    std::uint64_t neededCheckpointMemory = 0;
    std::uint64_t missingMemory = 0; ///< beyond the job's limit

    /// The size of a rank up to which the advice holds.
    [[nodiscard]] static constexpr std::uint64_t withGrowth(std::uint64_t bytes) { return bytes + bytes / 4; }

    auto fields() {
        return std::tie(cause, longestNs, shortestNs, rankBytes, logBytesPerSecond, logShare, memoryShare,
                        neededLog, neededCheckpointMemory, missingMemory);
    }
};

} // namespace stopline::agent
