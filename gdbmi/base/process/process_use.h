// Measures the memory and the threads of processes.
#pragma once

#include <cstdint>
#include <sys/types.h>

namespace stopline::process {

/// The sizes of a process's memory in bytes. They are 0 for a process that has gone.
struct MemorySizes {
    std::uint64_t resident = 0;
    std::uint64_t shared = 0; ///< These resident pages belong to files or to shared memory.
    std::uint64_t data =
        0; ///< The private writable mappings and the stack, whether or not they are resident.

    [[nodiscard]] static MemorySizes of(pid_t pid);
};

/// The share that one or several processes have in the limits of the host.
struct ProcessUse {
    std::uint64_t residentBytes = 0;
    std::uint64_t privateBytes = 0; ///< Anonymous pages count here, whether or not a fork shares them.
    std::uint64_t tasks = 0;

    /// All numbers are 0 for a process that has gone.
    [[nodiscard]] static ProcessUse of(pid_t pid);
    /// Includes the descendants, but not the tree of `except`.
    [[nodiscard]] static ProcessUse ofTree(pid_t pid, pid_t except = 0);
    ProcessUse& operator+=(const ProcessUse& other);
};

/// Counts the threads of all processes of this user.
[[nodiscard]] std::uint64_t tasksOfUser();

} // namespace stopline::process
