// A shadow inherits the binding of its rank, and would take half of the rank's core. It may run wherever the
// launcher may. The program in it, and in the replays from its checkpoints, still sees the rank's binding.
#pragma once

#include <cstddef>

namespace stopline::preload {

/// Adds the launcher's processors to the binding of a process, or of the calling thread for 0. Returns false
/// if that fails.
bool allowLaunchersProcessors(long pid, long agent);
/// Call it in a new shadow, before its threads start.
void leaveRanksProcessors(long agent);
/// Corrects a mask that sched_getaffinity has returned.
void showRanksProcessors(void* mask, std::size_t bytes);

} // namespace stopline::preload
