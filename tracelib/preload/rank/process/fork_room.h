// Asks the agent whether the host has room for a fork of the live rank, or for a copy of its shared memory.
#pragma once

#include "tracelib/format/control/checkpoint_control.h"

namespace stopline::preload {

struct ForkNeeds {
    std::uint32_t forks = 1;
    std::uint64_t copiedBytes = 0;   ///< This is the size of the shared memory and the mapped files to copy.
    std::uint64_t reservedBytes = 0; ///< This is the address space that those copies need.
};

/// The budget of checkpoints suffices for pages that are copied on write, because the agent can end a
/// checkpoint while it grows. Copies of shared memory and the commit charge are taken at once, so they need a
/// fresh measurement. Returns why the fork must not be made, or None.
[[nodiscard]] trace::DataLimit askForRoom(trace::DataControl& control, const ForkNeeds& needs);

} // namespace stopline::preload
