#pragma once

namespace stopline::preload {

/// True if this thread of the process would take the checkpoint signal now, without the program noticing.
[[nodiscard]] bool canInterrupt(int tid);
/// The kernel still lists a thread for a moment after pthread_join has returned.
[[nodiscard]] bool hasLeftProgram(int tid);

} // namespace stopline::preload
