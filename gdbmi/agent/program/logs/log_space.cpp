#include "gdbmi/agent/program/logs/log_space.h"

#include "gdbmi/agent/host/agent_hold.h"
#include "gdbmi/agent/host/host_limits.h"
#include "gdbmi/base/diagnostics/assertion.h"

#include <algorithm>
#include <cerrno>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>

namespace stopline::agent {

namespace {

constexpr std::uint64_t kDefaultDiskBytes = std::uint64_t{8} << 30;
/// The log goes when less than this fraction of the logs' size is free.
constexpr std::uint64_t kLastFraction = 16;
/// Deleting a smaller log would not help a host that is short of memory.
constexpr std::uint64_t kNegligibleMemory = std::uint64_t{16} << 20;

struct FileSystemRoom {
    std::uint64_t free = UINT64_MAX / 2; ///< if the file system does not tell
    bool inMemory = false;
};

dev_t deviceOf(const std::string& directory) {
    struct stat status {};
    ::stat(directory.c_str(), &status);
    return status.st_dev;
}

FileSystemRoom roomIn(const std::string& directory) {
    FileSystemRoom room;
    if (struct statfs space{}; ::statfs(directory.c_str(), &space) == 0) {
        room.free =
            space.f_blocks != 0 ? space.f_bavail * static_cast<std::uint64_t>(space.f_bsize) : room.free;
        room.inMemory = space.f_type == TMPFS_MAGIC || space.f_type == RAMFS_MAGIC;
    }
    return room;
}

} // namespace

LogSpace::LogSpace(std::string directory, std::uint64_t hostBytes, std::uint64_t localRanks)
    : m_directory(std::move(directory)),
      m_holdsLog(files::DiskFlag::Meaning::HoldsLog, deviceOf(m_directory)),
      m_needsRoom(files::DiskFlag::Meaning::NeedsRoom, deviceOf(m_directory)), m_localRanks(localRanks),
      m_chosen(hostBytes != 0) {
    STOPLINE_ASSERT(localRanks > 0, "a host has the rank of its agent");
    const FileSystemRoom room = roomIn(m_directory);
    const std::uint64_t memory = std::min(HostMemory::read().total, slurmMemoryLimit().value_or(UINT64_MAX));
    const std::uint64_t usual =
        std::min({kDefaultDiskBytes, room.free / 2, room.inMemory ? memory / 8 : UINT64_MAX});
    m_share = m_largestShare = (m_chosen ? hostBytes : usual) / localRanks;
}

bool LogSpace::measurementIsDue() const {
    return monotonicNs() >= m_nextMeasurement;
}

void LogSpace::measure(std::uint64_t logBytes, std::uint64_t memoryRoom) {
    const FileSystemRoom room = roomIn(m_directory);
    const bool memoryLimits = room.inMemory && memoryRoom < room.free;
    const std::uint64_t free = memoryLimits ? memoryRoom : room.free;
    const std::uint64_t ownFree = free / m_localRanks;
    m_holdsLog.raise();
    const bool isNearlyFull = ownFree < logBytes / kLastFraction;
    if (m_needsRoom.isRaised() || (isNearlyFull && !memoryLimits)) {
        m_shortage = ENOSPC;
    } else {
        m_shortage = isNearlyFull && logBytes > kNegligibleMemory ? ENOMEM : 0;
    }
    // Small changes are ignored, because every new share is reported to the debugger.
    const std::uint64_t half = std::min((ownFree + logBytes) / 2, m_largestShare);
    if (!m_chosen && (half < m_share - m_share / 8 || half > m_share + m_share / 8)) {
        m_share = half;
    }
    // No program fills more than about 4 bytes per nanosecond.
    m_nextMeasurement = monotonicNs() + static_cast<std::int64_t>(
                                            std::clamp<std::uint64_t>(free / 16, 5'000'000, 500'000'000));
}

} // namespace stopline::agent
