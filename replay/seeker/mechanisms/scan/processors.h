// A launcher often binds a rank to one core, and its seeker and probes inherit that. A scan may run wherever
// the launcher may.
#pragma once

#include "replay/seeker/mechanisms/probe/replays.h"

namespace stopline::scan {

/// Frees the calling thread from the rank's binding. Returns the number of its processors.
int useLaunchersProcessors();

/// Fewer threads are runnable on this host than it has processors, apart from the caller.
[[nodiscard]] bool hasFreeProcessor();

/// Replays::reach(), with a probe that is free too.
[[nodiscard]] std::unique_ptr<seek::Probe> reachOnAnyProcessor(seek::Replays& replays,
                                                               const seek::Mark& moment);

} // namespace stopline::scan
