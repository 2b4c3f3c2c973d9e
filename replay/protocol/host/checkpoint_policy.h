// Which checkpoints to keep, and which one to start from.
#pragma once

#include "tracelib/format/control/checkpoint_info.h"

#include <optional>

namespace stopline::agent {

struct RetentionLimits {
    std::size_t periodic = 80; ///< with the other kinds, they must fit into DataControl::slots
    std::size_t stops = 16;
    std::size_t replayed = 8;
    std::uint64_t memoryBytes = 0;
    std::uint64_t firstLogByte = 0; ///< of both streams together; older checkpoints have no log any more
    std::uint64_t pinnedEvent = 0;  ///< periodic checkpoints before it are not thinned out for their number
    std::size_t processes = SIZE_MAX;
    /// The newest stop of a replay is the destination of the user's move, which may exceed the budget.
    bool sparesDestination = false;
    /// Unless it is zero, only so much of the history before the newest checkpoint is wanted.
    TimeNs recentNs = 0;
    std::uint64_t currentEvent = UINT64_MAX; ///< of the live rank
    bool replaysAlone = false; ///< there is no live rank, so the replays' checkpoints are the history
};

/// The next checkpoint to end, if a limit is exceeded. `checkpoints` are in the order in which they were
/// taken.
[[nodiscard]] std::optional<std::size_t> chooseVictim(std::span<const trace::CheckpointInfo> checkpoints,
                                                      const RetentionLimits& limits);

/// True if the places before the end of a log stay reachable.
[[nodiscard]] bool keepsHistory(trace::DataLimit limit);

/// The latest checkpoint from which a replay can hold at `event`. It is a last resort only if all are.
[[nodiscard]] std::optional<std::size_t> nearestCheckpoint(std::span<const trace::CheckpointInfo> checkpoints,
                                                           std::uint64_t event);
/// The first event at which a replay from this checkpoint can hold.
[[nodiscard]] std::uint64_t firstReachableEvent(const trace::CheckpointInfo& checkpoint);

} // namespace stopline::agent
