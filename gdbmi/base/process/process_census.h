// Measures processes through /proc.
#pragma once

#include <cstdint>
#include <sys/types.h>
#include <vector>

namespace stopline::agent {

struct ProcessUse {
    std::uint64_t residentBytes = 0;
    std::uint64_t privateBytes = 0; ///< anonymous pages, whether or not a fork shares them
    std::uint64_t tasks = 0;

    /// All zero for a process that has gone.
    [[nodiscard]] static ProcessUse of(pid_t pid);
    /// With its descendants, but without the tree of `except`.
    [[nodiscard]] static ProcessUse ofTree(pid_t pid, pid_t except = 0);
    ProcessUse& operator+=(const ProcessUse& other);
};

[[nodiscard]] std::vector<pid_t> childrenOf(pid_t pid);
/// Of a child of the agent: true for checkpoints and for the processes that they fork.
[[nodiscard]] bool isCopyOfRank(pid_t pid);
/// The nearest ancestor of this process with that name; 0 if there is none.
[[nodiscard]] pid_t ancestorNamed(const char* name);
/// The threads of all processes of this user.
[[nodiscard]] std::uint64_t tasksOfUser();

} // namespace stopline::agent
