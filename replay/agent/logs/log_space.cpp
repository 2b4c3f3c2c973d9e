#include "replay/agent/logs/log_space.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/process/host_limits.h"
#include "replay/protocol/host/agent_hold.h"
#include "tracelib/files/disk_space.h"

#include <algorithm>
#include <cerrno>
#include <cstdlib>

namespace stopline::agent {

namespace {

constexpr std::uint64_t kDefaultDiskBytes = std::uint64_t{8} << 30;
/// The log goes when less than this fraction of the logs' size is free.
constexpr std::uint64_t kLastFraction = 16;
/// Deleting a smaller log would not help a host that is short of memory.
constexpr std::uint64_t kNegligibleMemory = std::uint64_t{16} << 20;

/// The store is on a shared file system in a cluster, where each rank cannot look at it twice a second.
std::optional<files::Store> storeOn(dev_t device) {
    const char* text = std::getenv(files::kFilesVariable);
    const std::optional<files::Settings> settings = files::Settings::decode(text != nullptr ? text : "");
    if (!settings || !files::Store(*settings).liesOn(device)) {
        return std::nullopt;
    }
    return files::Store(*settings);
}

} // namespace

LogSpace::LogSpace(std::string directory, std::uint64_t hostBytes, std::uint64_t localRanks)
    : m_directory(std::move(directory)), m_device(files::DiskSpace::of(m_directory.c_str()).device),
      m_store(storeOn(m_device)), m_holdsLog(files::DiskFlag::Meaning::HoldsLog, m_device),
      m_needsRoom(files::DiskFlag::Meaning::NeedsRoom, m_device), m_localRanks(localRanks),
      m_chosen(hostBytes != 0) {
    STOPLINE_ASSERT(localRanks > 0, "a host has the rank of its agent");
    const files::DiskSpace room = files::DiskSpace::of(m_directory.c_str());
    const std::uint64_t memory =
        std::min(process::HostMemory::read().total, process::slurmMemoryLimit().value_or(UINT64_MAX));
    const std::uint64_t usual = std::min(
        {kDefaultDiskBytes, files::fairShare(room.freeBytes, 0), room.isInMemory ? memory / 8 : UINT64_MAX});
    m_share = m_largestShare = (m_chosen ? hostBytes : usual) / localRanks;
}

bool LogSpace::measurementIsDue() const {
    return monotonicNs() >= m_nextMeasurement;
}

void LogSpace::measure(std::uint64_t logBytes, std::uint64_t memoryRoom) {
    const files::DiskSpace room = files::DiskSpace::of(m_directory.c_str());
    const std::uint64_t unclaimed = room.unclaimedBytes(m_store ? &*m_store : nullptr);
    const bool memoryLimits = room.isInMemory && memoryRoom < unclaimed;
    const std::uint64_t free = memoryLimits ? memoryRoom : unclaimed;
    const std::uint64_t ownFree = free / m_localRanks;
    m_holdsLog.raise();
    const bool isNearlyFull = ownFree < logBytes / kLastFraction;
    if (m_needsRoom.isRaised() || (isNearlyFull && !memoryLimits)) {
        m_shortage = ENOSPC;
    } else {
        m_shortage = isNearlyFull && logBytes > kNegligibleMemory ? ENOMEM : 0;
    }
    // Small changes are ignored, because every new share is reported to the debugger.
    const std::uint64_t half = std::min(files::fairShare(ownFree, logBytes), m_largestShare);
    if (!m_chosen && (half < m_share - m_share / 8 || half > m_share + m_share / 8)) {
        m_share = half;
    }
    // No program fills more than about 4 bytes per nanosecond.
    m_nextMeasurement = monotonicNs() + static_cast<std::int64_t>(
                                            std::clamp<std::uint64_t>(free / 16, 5'000'000, 500'000'000));
}

} // namespace stopline::agent
