#include "gdbmi/host/checkpoint_policy.h"

#include <algorithm>
#include <fstream>
#include <limits>
#include <vector>

namespace stopline::agent {

using trace::CheckpointInfo;

namespace {

/// Removing a checkpoint leaves a gap. The smallest gap relative to its age goes, so that gaps grow
/// exponentially into the past. The first and the last checkpoint stay.
std::size_t leastMissed(std::span<const CheckpointInfo> all, std::span<const std::size_t> periodic) {
    std::size_t best = 1;
    double bestLoss = std::numeric_limits<double>::infinity();
    for (std::size_t i = 1; i + 1 < periodic.size(); ++i) {
        const TimeNs before = all[periodic[i - 1]].time;
        const double loss = static_cast<double>(all[periodic[i + 1]].time - before) /
                            static_cast<double>(all[periodic.back()].time - before + 1);
        if (loss < bestLoss) {
            best = i;
            bestLoss = loss;
        }
    }
    return periodic[best];
}

/// The number after `key` in a file of words, or its first number if `key` is empty.
std::optional<std::uint64_t> numberInFile(const std::string& path, const std::string& key = {}) {
    std::ifstream file(path);
    for (std::string word; word != key && file >> word;) {
    }
    std::uint64_t number = 0;
    return file >> number ? std::optional(number) : std::nullopt;
}

} // namespace

std::optional<std::size_t> chooseVictim(std::span<const CheckpointInfo> checkpoints,
                                        const RetentionLimits& limits) {
    constexpr std::size_t kMostPinned = 64;
    constexpr std::size_t kMostAssigned = 16;
    constexpr std::size_t kFewest = 4; ///< below this, the oldest history goes instead of being thinned out
    constexpr std::uint64_t kAfterInit = 2;
    std::vector<std::size_t> periodic, pinned, stops, replayed, assigned;
    std::uint64_t bytes = 0;
    for (std::size_t i = 0; i < checkpoints.size(); ++i) {
        const CheckpointInfo& one = checkpoints[i];
        if (one.position.bytes[trace::kCallStream] + one.position.bytes[trace::kContentStream] <
            limits.firstLogByte) {
            return i;
        }
        bytes += one.bytes;
        if (one.afterAssignment != 0) {
            assigned.push_back(i);
        } else if (one.kind == trace::CheckpointKind::AtStop) {
            stops.push_back(i);
        } else if (one.replayed != 0) {
            replayed.push_back(i);
        } else if (one.event >= kAfterInit) {
            (one.event < limits.pinnedEvent ? pinned : periodic).push_back(i);
        }
    }
    const bool tooLarge = bytes > limits.memoryBytes;
    if (replayed.size() > (tooLarge ? 0 : limits.replayed)) {
        return replayed.front();
    }
    if (stops.size() > (tooLarge ? 1 : limits.stops)) {
        return stops.front();
    }
    if (assigned.size() > kMostAssigned) {
        return assigned.front();
    }
    if (periodic.size() > (tooLarge ? kFewest : std::max(limits.periodic, kFewest))) {
        return leastMissed(checkpoints, periodic);
    }
    if (pinned.size() > (tooLarge ? kFewest : kMostPinned)) {
        return leastMissed(checkpoints, pinned);
    }
    return tooLarge ? std::optional<std::size_t>(0) : std::nullopt;
}

std::uint64_t firstReachableEvent(const CheckpointInfo& checkpoint) {
    return checkpoint.event + (checkpoint.kind == trace::CheckpointKind::AtEvent ? 0 : 1);
}

std::optional<std::size_t> nearestCheckpoint(std::span<const CheckpointInfo> checkpoints,
                                             std::uint64_t event) {
    const auto progress = [](const CheckpointInfo& one) {
        return std::tuple(one.position.calls, one.assignments, one.inexact == 0, one.time);
    };
    std::optional<std::size_t> best;
    for (std::size_t i = 0; i < checkpoints.size(); ++i) {
        if (firstReachableEvent(checkpoints[i]) <= event &&
            (!best || progress(checkpoints[i]) >= progress(checkpoints[*best]))) {
            best = i;
        }
    }
    return best;
}

HostMemory HostMemory::read(const std::string& root) {
    HostMemory memory{numberInFile(root + "/proc/meminfo", "MemTotal:").value_or(0) * 1024,
                      numberInFile(root + "/proc/meminfo", "MemAvailable:").value_or(0) * 1024};
    std::ifstream groups(root + "/proc/self/cgroup");
    for (std::string line; std::getline(groups, line);) {
        const bool unified = line.starts_with("0::");
        if ((!unified && line.find(":memory:") == std::string::npos) || line.find('/') == std::string::npos) {
            continue;
        }
        const std::string mount = root + (unified ? "/sys/fs/cgroup" : "/sys/fs/cgroup/memory");
        for (std::string group = mount + line.substr(line.find('/')); group.size() >= mount.size();
             group.resize(group.rfind('/'))) {
            const auto limit = numberInFile(group + (unified ? "/memory.max" : "/memory.limit_in_bytes"));
            if (!limit) {
                continue;
            }
            // The page cache does not count: the kernel reclaims it.
            const std::string statistics = group + "/memory.stat";
            const std::uint64_t used =
                numberInFile(statistics, unified ? "anon" : "total_rss").value_or(0) +
                numberInFile(statistics, unified ? "shmem" : "total_shmem").value_or(0);
            memory.total = std::min(memory.total, *limit);
            memory.available = std::min(memory.available, *limit - std::min(used, *limit));
        }
    }
    return memory;
}

} // namespace stopline::agent
