// Asks the kernel about another thread of this process, before a checkpoint.
#pragma once

namespace stopline::preload {

/// Returns true if this thread of the process would take the checkpoint signal now, without the program
/// noticing.
[[nodiscard]] bool canInterrupt(int tid);
/// Returns true if the thread has ended. The kernel still lists a thread for a moment after pthread_join has
/// returned.
[[nodiscard]] bool hasLeftProgram(int tid);

} // namespace stopline::preload
