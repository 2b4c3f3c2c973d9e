#pragma once

#include "tracelib/preload/checkpoint/replay_layer.h"
#include "tracelib/preload/rank.h"

namespace stopline::preload {

/// This process has claimed the mapping, but a later one has called MPI_Init first and is now the rank. The
/// mapping and the agent's logs belong to that one.
inline bool isDisplaced() {
    return rank.phase == Phase::Outside && !replayLayer.replays() &&
           rank.header->pid.load(std::memory_order_acquire) != rank.pid;
}

} // namespace stopline::preload
