#include "gdbmi/base/process/host_limits.h"

#include "gdbmi/base/process/file_descriptor.h"
#include "gdbmi/base/process/host_facts.h"
#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/base/process/process_use.h"

#include <algorithm>
#include <cstdlib>
#include <fcntl.h>
#include <fstream>
#include <sys/resource.h>
#include <unistd.h>

namespace stopline::process {

namespace {

/// A file of /proc or /sys. Every agent reads these several times a second, and the kernel computes them for
/// each reader.
class KernelNumbers {
  public:
    explicit KernelNumbers(const std::string& path) {
        const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
        char bytes[4096]; // the numbers of interest are near the start
        m_text.append(bytes, static_cast<std::size_t>(std::max(::read(file.get(), bytes, sizeof bytes), 0L)));
    }

    /// The number after the first `start` of a line.
    [[nodiscard]] std::optional<std::uint64_t> after(const std::string& start) const {
        const std::size_t line = m_text.find('\n' + start);
        const char* begin = line != std::string::npos ? m_text.c_str() + line + 1 + start.size() : "";
        char* end = nullptr;
        const std::uint64_t number = std::strtoull(begin, &end, 10);
        return end != begin ? std::optional(number) : std::nullopt;
    }

  private:
    std::string m_text = "\n";
};

std::optional<std::uint64_t> numberInFile(const std::string& path) {
    return KernelNumbers(path).after("");
}

/// Calls `visit(directory, is version 2)` for this process's cgroup of a controller, and for its ancestors.
template <typename Visit>
void forEachCgroup(const std::string& root, const std::string& controller, Visit visit) {
    const std::string ownMount = "/sys/fs/cgroup/" + controller;
    std::ifstream groups(root + "/proc/self/cgroup");
    for (std::string line; std::getline(groups, line);) {
        const bool unified = line.starts_with("0::");
        if ((!unified && line.find(":" + controller + ":") == std::string::npos) ||
            line.find('/') == std::string::npos) {
            continue;
        }
        const std::string mount = root + (unified ? "/sys/fs/cgroup" : ownMount);
        for (std::string group = mount + line.substr(line.find('/')); group.size() >= mount.size();
             group.resize(group.rfind('/'))) {
            visit(group, unified);
        }
    }
}

std::uint64_t numberInVariable(const char* name) {
    const char* text = std::getenv(name);
    return text != nullptr ? std::strtoull(text, nullptr, 10) : 0;
}

} // namespace

HostMemory HostMemory::read(const std::string& root) {
    constexpr std::uint64_t kUnlimited = std::uint64_t{1} << 62; // version 1 has no word for it
    const KernelNumbers host(root + "/proc/meminfo");
    HostMemory memory{host.after("MemTotal:").value_or(0) * 1024,
                      host.after("MemAvailable:").value_or(0) * 1024};
    forEachCgroup(root, "memory", [&](const std::string& group, bool unified) {
        if (const auto limit = numberInFile(group + (unified ? "/memory.max" : "/memory.limit_in_bytes"));
            limit && *limit < kUnlimited) {
            // The page cache does not count: the kernel reclaims it.
            const KernelNumbers statistics(group + "/memory.stat");
            const std::uint64_t used = statistics.after(unified ? "anon " : "total_rss ").value_or(0) +
                                       statistics.after(unified ? "shmem " : "total_shmem ").value_or(0);
            memory.total = std::min(memory.total, *limit);
            memory.available = std::min(memory.available, *limit - std::min(used, *limit));
        }
    });
    return memory;
}

CommitRoom CommitRoom::read(const std::string& root) {
    constexpr std::uint64_t kStrictOvercommit = 2;
    if (numberInFile(root + "/proc/sys/vm/overcommit_memory") != kStrictOvercommit) {
        return {};
    }
    const KernelNumbers host(root + "/proc/meminfo");
    const std::uint64_t limit = host.after("CommitLimit:").value_or(0);
    const std::uint64_t used = host.after("Committed_AS:").value_or(0);
    return {.isLimited = true, .freeBytes = (limit - std::min(limit, used)) * 1024};
}

std::uint64_t CommitRoom::chargeOf(pid_t process) {
    const KernelNumbers status(folderOf(process) + "/status");
    return (status.after("VmData:").value_or(0) + status.after("VmStk:").value_or(0)) * 1024;
}

std::optional<std::uint64_t> slurmMemoryLimit() {
    // Slurm gives its tasks the step's limit in this way. The variables come from sbatch and salloc only.
    if (rlimit limit{}; numberInVariable("SLURM_JOB_ID") != 0 && ::getrlimit(RLIMIT_RSS, &limit) == 0 &&
                        limit.rlim_cur != RLIM_INFINITY) {
        return limit.rlim_cur;
    }
    for (const std::uint64_t megabytes :
         {numberInVariable("SLURM_MEM_PER_NODE"),
          numberInVariable("SLURM_MEM_PER_CPU") * numberInVariable("SLURM_CPUS_ON_NODE"),
          numberInVariable("SLURM_MEM_PER_GPU") * numberInVariable("SLURM_GPUS_ON_NODE")}) {
        if (megabytes != 0) {
            return megabytes << 20;
        }
    }
    return std::nullopt;
}

std::uint64_t freeTasks(std::uint64_t enough, const std::string& root) {
    std::uint64_t free = enough;
    const auto narrow = [&free](std::uint64_t limit, std::uint64_t used) {
        free = std::min(free, limit - std::min(limit, used));
    };
    forEachCgroup(root, "pids", [&](const std::string& group, bool) {
        if (const auto limit = numberInFile(group + "/pids.max")) {
            narrow(*limit, numberInFile(group + "/pids.current").value_or(0));
        }
    });
    if (rlimit limit{}; ::getrlimit(RLIMIT_NPROC, &limit) == 0 &&
                        limit.rlim_cur < std::uint64_t(HostTasks::count().total) + enough) {
        narrow(limit.rlim_cur, tasksOfUser());
    }
    return free;
}

} // namespace stopline::process
