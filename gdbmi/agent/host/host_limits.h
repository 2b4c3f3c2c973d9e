// The limits that the host and the batch system set for the job.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace stopline::agent {

/// Memory of this host, narrowed by the limits of this process's cgroup and its ancestors.
struct HostMemory {
    std::uint64_t total = 0;
    std::uint64_t available = 0;

    /// `root` is prefixed to the paths in /proc and /sys.
    static HostMemory read(const std::string& root = {});
};

/// The memory that Slurm allows the job step on this node.
[[nodiscard]] std::optional<std::uint64_t> slurmMemoryLimit();

/// How many more processes and threads RLIMIT_NPROC and the cgroups allow. It counts only up to `enough`.
[[nodiscard]] std::uint64_t freeTasks(std::uint64_t enough, const std::string& root = {});

} // namespace stopline::agent
