#include "replay/agent/past/rewind_budget.h"

#include "gdbmi/base/process/host_limits.h"
#include "gdbmi/base/process/process_tree.h"
#include "gdbmi/base/process/process_use.h"
#include "replay/protocol/host/agent_hold.h"

#include <algorithm>
#include <ctime>
#include <unistd.h>

namespace stopline::agent {

namespace {

/// Resident pages of files, which a checkpoint has besides its private memory.
constexpr std::uint64_t kCheckpointFileBytes = std::uint64_t{3} << 20;
constexpr std::uint64_t kAmpleTasksPerRank = 384;
/// A search needs up to three copies of its rank.
constexpr std::uint64_t kMostForksOfRequest = 3;

/// Measuring takes at most 1% of a processor, and less on a crowded host. `begin` is the processor time at
/// its start.
std::int64_t nextMeasurementAfter(std::clock_t begin, std::uint64_t localRanks) {
    constexpr std::int64_t kShortestPauseNs = 100'000'000;
    constexpr std::int64_t kRanksPerCore = 4;
    static const std::int64_t cores = std::max(::sysconf(_SC_NPROCESSORS_ONLN), 1L);
    const std::int64_t crowding =
        std::clamp<std::int64_t>(static_cast<std::int64_t>(localRanks) / (kRanksPerCore * cores), 1, 16);
    return monotonicNs() + crowding * std::max(kShortestPauseNs, (std::clock() - begin) *
                                                                     (1'000'000'000 / CLOCKS_PER_SEC) * 100);
}

std::string mebibytes(std::uint64_t bytes) {
    return std::to_string(bytes >> 20) + " MiB";
}

} // namespace

RewindBudget::RewindBudget(std::uint64_t hostBytes, std::uint64_t localRanks)
    : m_localRanks(localRanks),
      m_share((hostBytes != 0 ? hostBytes : std::min(m_host.total, m_slurmLimit.value_or(UINT64_MAX)) / 4) /
              localRanks) {}

bool RewindBudget::measurementIsDue() const {
    return monotonicNs() >= m_nextMeasurement;
}

void RewindBudget::measure(const Processes& processes) {
    const std::clock_t begin = std::clock();
    const std::uint64_t rankBytesBefore = m_rankBytes;
    m_host = process::HostMemory::read();
    m_rankBytes = std::max(m_rankBytes, process::ProcessUse::of(processes.rank).privateBytes);
    m_checkpointBytes = 0;
    for (const trace::CheckpointInfo& one : processes.infos) {
        m_checkpointBytes += one.bytes;
        m_rankBytes = std::max(m_rankBytes, one.bytes); // with its shared windows
    }
    m_replays.clear();
    m_replayUse = {};
    process::ProcessUse tools;
    process::ProcessUse job = process::ProcessUse::of(::getpid());
    for (const pid_t child : process::childrenOf(::getpid())) {
        if (std::ranges::count(processes.checkpoints, child) != 0) {
            continue;
        }
        if (std::ranges::count(processes.tools, child) != 0) {
            tools += process::ProcessUse::ofTree(child);
        } else if (child != processes.rank && process::isExpendableFork(child)) {
            m_replays.push_back(child);
            m_replayUse += process::ProcessUse::of(child);
        } else if (m_slurmLimit) {
            job += process::ProcessUse::ofTree(child);
        }
    }
    m_commit = process::CommitRoom::read();
    m_copies = processes.checkpoints.size() + m_replays.size();
    m_forkCharge = m_commit.isLimited ? process::CommitRoom::chargeOf(processes.rank) : 0;
    if (m_commit.isLimited && !processes.checkpoints.empty()) { // it has private copies of the windows
        m_forkCharge = std::max(m_forkCharge, process::CommitRoom::chargeOf(processes.checkpoints.back()));
    }
    m_nextMeasurement = nextMeasurementAfter(begin, m_localRanks);

    if (monotonicNs() >= m_nextHostCensus) {
        const std::clock_t censusBegin = std::clock();
        m_taskShare = process::freeTasks(kAmpleTasksPerRank * m_localRanks) / m_localRanks +
                      processes.checkpoints.size() + m_replayUse.tasks + tools.tasks;
        if (m_slurmLimit) {
            const pid_t step = process::ancestorNamed("slurmstepd"); // a container can hide it
            m_peersResident =
                process::ProcessUse::ofTree(step != 0 ? step : ::getppid(), ::getpid()).residentBytes;
        }
        m_nextHostCensus = nextMeasurementAfter(censusBegin, m_localRanks);
    }
    if (m_slurmLimit) {
        const std::uint64_t used = m_peersResident + job.residentBytes + tools.residentBytes +
                                   m_replayUse.residentBytes + m_checkpointBytes +
                                   processes.checkpoints.size() * kCheckpointFileBytes;
        m_slurmAvailable = *m_slurmLimit - std::min(*m_slurmLimit, used);
    }
    if (processes.onlyRuns && m_replays.empty() && m_rankBytes < rankBytesBefore + rankBytesBefore / 16) {
        // A measurement delays the rank's peers too. It can wait while the job cannot fill half of the room.
        constexpr std::uint64_t kMostBytesPerNs = 4;
        constexpr std::uint64_t kLongestPauseNs = 1'000'000'000;
        const std::uint64_t safeNs =
            std::min(roomBytes() / 2 / m_localRanks / kMostBytesPerNs, kLongestPauseNs);
        m_nextMeasurement = std::max(m_nextMeasurement, monotonicNs() + static_cast<std::int64_t>(safeNs));
    }
}

std::uint64_t RewindBudget::bytesAt(std::uint64_t event,
                                    std::span<const trace::CheckpointInfo> checkpoints) const {
    std::uint64_t bytes = 0;
    for (const trace::CheckpointInfo& one : checkpoints) {
        bytes = std::max(bytes, one.bytes);
        if (one.event >= event) {
            return bytes;
        }
    }
    return m_rankBytes;
}

/// Half of the free memory leaves room for the job's growth, and for a new checkpoint beside the one that it
/// replaces. Replays do not count here: they are ended before history is given up.
std::uint64_t RewindBudget::backgroundBytes() const {
    std::uint64_t free = m_host.available / m_localRanks;
    if (m_slurmLimit) {
        free = std::min(free, m_slurmAvailable / m_localRanks + m_checkpointBytes);
    }
    return std::min(m_share, (free + replayBytes()) / 2);
}

/// A third is left for the job's own threads, and a third for the user's moves.
std::uint64_t RewindBudget::backgroundProcesses() const {
    return std::min(m_taskShare / 3, committableCopies());
}

/// The forks take at most half of the room that there would be without them. One of them is the new
/// checkpoint beside the one that it replaces.
std::uint64_t RewindBudget::committableCopies() const {
    if (m_forkCharge == 0) {
        return UINT64_MAX;
    }
    const std::uint64_t copies = (m_commit.freeBytes / m_localRanks / m_forkCharge + m_copies) / 2;
    return copies - std::min<std::uint64_t>(copies, 1);
}

bool RewindBudget::allowsCompanions() const {
    constexpr std::uint64_t kNewReplays = 4; // until the next measurement
    return hasAmpleProcesses() &&
           m_slurmAvailable / m_localRanks >= replayBytes() + 2 * kNewReplays * m_rankBytes + reserve();
}

std::uint64_t RewindBudget::available() const {
    return std::min(m_host.available, m_slurmAvailable);
}

std::uint64_t RewindBudget::reserve() const {
    return std::min({m_host.total, m_slurmLimit.value_or(UINT64_MAX), std::uint64_t{16} << 30}) / 16;
}

std::uint64_t RewindBudget::roomBytes() const {
    return available() - std::min(available(), reserve());
}

bool RewindBudget::exhausted() const {
    return available() < reserve() / 2;
}

std::string RewindBudget::limitName() const {
    return m_slurmAvailable < m_host.available ? "Slurm's limit of " + mebibytes(*m_slurmLimit)
                                               : "the host's or the cgroup's " + mebibytes(m_host.total);
}

std::string RewindBudget::shortage(std::uint64_t bytes, std::uint64_t ranks) const {
    const std::uint64_t movers = std::clamp<std::uint64_t>(ranks, 1, m_localRanks);
    const std::uint64_t forks = (bytes + m_rankBytes / 2) / std::max<std::uint64_t>(m_rankBytes, 1);
    if (const std::uint64_t charge = std::clamp<std::uint64_t>(forks, 1, kMostForksOfRequest) * m_forkCharge;
        !m_commit.allows(charge * movers)) {
        return "needs " + mebibytes(charge * movers) +
               " of the host's commit limit for its replay, and only " + mebibytes(m_commit.freeBytes / 2) +
               " can be spared (vm.overcommit_memory is 2)";
    }
    if (bytes * movers <= roomBytes()) {
        return {};
    }
    return "needs " + mebibytes(bytes) + " for its replay, and only " + mebibytes(roomBytes()) + " of " +
           limitName() + " are free" +
           (movers > 1
                ? " for " + std::to_string(movers) + " ranks (move one rank, or give the job more memory)"
                : " (give the job more memory)");
}

} // namespace stopline::agent
