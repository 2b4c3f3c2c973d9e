// The kernel lets a debugged process run as soon as its debugger is gone. The agent therefore traces gdb,
// which gives it a last moment to stop that process, even if gdb is killed with SIGKILL.
#pragma once

#include <string>
#include <sys/types.h>

namespace stopline::agent {

/// Call it whenever gdb is about to attach. Does nothing if gdb cannot be traced.
void watchGdb(pid_t gdb, pid_t debuggee);

[[nodiscard]] bool isWatchedGdb(pid_t pid);

/// Lets a watched gdb go on after waitpid has reported its stop. If gdb is exiting and is still attached,
/// its debuggee is stopped first.
void resumeWatchedGdb(pid_t gdb, int status);

/// Kills gdb, watched or not, and leaves its debuggee alone. The caller reaps it later.
void killWatchedGdb(pid_t gdb);

/// How a gdb has ended: "exit code 1" or "signal 9 (Killed)".
[[nodiscard]] std::string statusText(int status);

} // namespace stopline::agent
