// The limits that the host and the batch system set for the job.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <sys/types.h>

namespace stopline::process {

/// Memory of this host, narrowed by the limits of this process's cgroup and its ancestors.
struct HostMemory {
    std::uint64_t total = 0;
    std::uint64_t available = 0;

    /// `root` is prefixed to the paths in /proc and /sys.
    static HostMemory read(const std::string& root = {});
};

/// Under vm.overcommit_memory=2, a fork is charged for all its private writable mappings, although it shares
/// their pages. An allocation of any process on the host fails once the charges reach the limit.
struct CommitRoom {
    bool isLimited = false;
    std::uint64_t freeBytes = 0;

    /// `root` is prefixed to the paths in /proc.
    static CommitRoom read(const std::string& root = {});
    /// What a fork of this process is charged; 0 for a process that has gone.
    [[nodiscard]] static std::uint64_t chargeOf(pid_t process);

    /// Half of the room stays free for the job and its neighbours.
    [[nodiscard]] bool allows(std::uint64_t bytes) const { return !isLimited || bytes <= freeBytes / 2; }
};

/// The memory that Slurm allows the job step on this node.
[[nodiscard]] std::optional<std::uint64_t> slurmMemoryLimit();

/// How many more processes and threads RLIMIT_NPROC and the cgroups allow. It counts only up to `enough`.
[[nodiscard]] std::uint64_t freeTasks(std::uint64_t enough, const std::string& root = {});

} // namespace stopline::process
