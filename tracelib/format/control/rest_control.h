// Shared memory between the seeker (S) and the library (L) of a probe. The seeker names a thread's place by
// its segment, so a call can wait until the other threads have got as far as they can without it.
#pragma once

#include "tracelib/format/logs/thread_log.h"

namespace stopline::trace {

/// Each thread counts its waits that are no logged steps. The counts are the same in the live rank and in
/// replays. `stopline_phase_offset` is their distance from the thread's pointer.
struct ThreadPhase {
    std::uint32_t birth;    ///< This is the creator's position in its stream.
    std::uint32_t barriers; ///< This counts the OpenMP barriers.
    std::uint32_t regions;  ///< This counts the outermost parallel regions that it has started.
    /// For an OpenMP thread, this points to `regions` of its creator. Otherwise it is null.
    const std::uint32_t* regionsOfTeam;
};

struct RestControl {
    std::atomic<std::uint32_t> wanted; ///< S: 1 if calls are to wait.
    /// L: the id of the waiting thread, which sends itself SIGSTOP to ask. S: 0 once the others rest.
    std::atomic<std::int32_t> asker;
    /// S: under gdb, the call of ProbeControl::beforeCall waits so long instead, before it traps.
    std::atomic<std::uint64_t> lastCallWaitsMs;
    /// L: so many of the latest calls may have been made while other threads worked.
    std::atomic<std::uint64_t> callsBesideThreads;
    /// L: If the thread of a slot is in a logged sleep, it goes on in the segment before this one. Otherwise
    /// the entry is 0.
    std::atomic<std::uint64_t> wakesBefore[kThreadSlots];
};

} // namespace stopline::trace
