// Finds the logged input that answers a libc call of a replay.
#pragma once

#include "tracelib/format/logs/input_record.h"

namespace stopline::preload {

struct InputQuery {
    std::uint64_t key = 0;
    std::uint32_t function = 0;
    bool mainThread = false;
    bool sleeps = false;      ///< the call can wait for the outside for any length of time
    bool anyName = false;     ///< the next call of this function matches too: names can hold a process id
    bool onlyFailure = false; ///< the call has a record only if it failed
};

/// A view of the call stream at the replay's place. All members are positions in it.
struct InputFinder {
    std::span<const std::byte> stream;
    std::uint64_t start;      ///< of the replay
    std::uint64_t afterEvent; ///< the end of the last call that made an event
    std::uint64_t afterCall;

    /// `cursor` belongs to the calling thread, and lies after the last input that it has taken. `event` is
    /// the replay's event number.
    const trace::InputRecord* find(const InputQuery& query, std::uint64_t event, std::uint64_t& cursor) const;
};

} // namespace stopline::preload
