// Makes a process fit to go on after its gdb has died.
#pragma once

#include <string>
#include <sys/types.h>

namespace stopline::agent {

/// Each thread gets its own SIGSTOP, so none executes another instruction when it leaves a ptrace stop.
void stopAllThreads(pid_t pid);

/// Removes gdb's breakpoints, watchpoints and single steps, and undoes the traps that gdb has not seen. The
/// process stays stopped until SIGCONT. `wasRunning`: gdb takes its breakpoints out of a stopped process.
/// Returns why the process cannot go on, or an empty text.
[[nodiscard]] std::string rescueFromDeadGdb(pid_t pid, bool wasRunning);

} // namespace stopline::agent
