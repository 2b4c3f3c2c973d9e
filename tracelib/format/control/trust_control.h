// Shared memory by which the library (L) tells the seeker (S) and the agent how far a replay can be trusted.
#pragma once

#include <atomic>
#include <cstdint>

namespace stopline::trace {

/// The values of ReplayControl::differs. The library of an older image knows only the first two.
enum Doubt : std::uint32_t {
    kNoDoubt,
    kDifferent,  ///< The replay has done something else than the live rank.
    kIncomplete, ///< The log lacks an input.
    kUnordered,  ///< The log lacks the order of atomic instructions, which often has no effect.
};

inline constexpr const char* kBusyAtomic =
    "has an atomic operation that ran too often for its order to be logged";

[[nodiscard]] constexpr bool isSerious(std::uint32_t doubt) {
    return doubt == kDifferent || doubt == kIncomplete;
}

/// Two replays find accesses to memory that has changed at a moment which the log lacks. They share a file of
/// watch_file.h, with one anchor at address 0.
enum class RacePass : std::uint32_t { None, ListChanges, WatchAccesses };
enum RaceGroup : std::uint32_t { kPendingBuffers, kSharedWindows, kExposedWindows, kRaceGroups };

struct TrustControl {
    static constexpr std::uint32_t kOperators = 16;

    std::uint64_t site;                      // L: A return address for the doubt, or 0 if it is unknown.
    std::uint32_t excusedUnset;              // L: 1 if differing data had bytes that the verifier has filled.
    RacePass racePass;                       // S
    std::int32_t watchDescriptor;            // S: A descriptor in the process VerifyOrder::verifier.
    std::atomic<std::uint32_t> listed;       // L: The watches that it has written.
    std::uint64_t operators[kOperators];     // L: The functions of MPI_Op_create, which a replay never calls.
    std::atomic<std::uint32_t> workerCalled; // L: 1 means that the present segment has begun in a worker.
};

} // namespace stopline::trace
