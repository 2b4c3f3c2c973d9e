// The parents and children of processes. A result can be outdated by the time at which it is returned.
#pragma once

#include <sys/types.h>
#include <vector>

namespace stopline::process {

/// All processes of this pid namespace. The list is expensive on a large host.
[[nodiscard]] std::vector<pid_t> allProcesses();
[[nodiscard]] bool belongsToThisUser(pid_t pid);

/// Returns 0 if there is no such process.
[[nodiscard]] pid_t parentOf(pid_t pid);
/// The children of the main thread come first, in the order of their creation.
[[nodiscard]] std::vector<pid_t> childrenOf(pid_t pid);
/// Returns true for a child of this process, a child of such a child, and so on.
[[nodiscard]] bool isDescendant(pid_t pid);
/// The nearest ancestor of this process with that name, or 0 if there is none.
[[nodiscard]] pid_t ancestorNamed(const char* name);
/// Returns true for a fork that has executed no program, and that the kernel kills first when memory is
/// short. Checkpoints and their forks are such processes.
[[nodiscard]] bool isExpendableFork(pid_t pid);

/// Kills the descendants that are in this process's group. It does nothing unless this process leads the
/// group.
void killOwnGroup();
/// Kills all descendants, in any session or group, and also those that they fork meanwhile. It does not wait
/// for their ends. Orphans count only if this process has set PR_SET_CHILD_SUBREAPER.
void killDescendants();

} // namespace stopline::process
