// Ends a process, and tells whether and how it has ended. None of these functions reaps it.
#pragma once

#include <sys/types.h>

namespace stopline::process {

/// Opens a descriptor of the process, with close-on-exec. Returns -1 if there is no such process, and before
/// Linux 5.3.
[[nodiscard]] int openPidfd(pid_t pid);
/// Sends SIGKILL by the descriptor, which cannot hit a later process with that pid. It uses the pid if
/// `pidfd` is negative. It is async-signal-safe.
void killProcess(int pidfd, pid_t pid);

/// Returns true if the process has gone, or all its threads have ended. A traced process stays a zombie until
/// its debugger waits for it, and the main thread can end while other threads run.
[[nodiscard]] bool hasEnded(pid_t pid);
/// The wait status of an ended process for which nobody has waited yet, or -1 if it is not available.
[[nodiscard]] int zombieStatus(pid_t pid);
/// The wait status, also after another process has waited. It is -1 if it is not available, as before
/// Linux 6.15.
[[nodiscard]] int pidfdStatus(int pidfd);

} // namespace stopline::process
