// A rank's share of the memory and the processes that going back may use on its host.
#pragma once

#include "gdbmi/base/process/host_limits.h"
#include "gdbmi/base/process/process_use.h"
#include "tracelib/format/control/checkpoint_info.h"

#include <span>

namespace stopline::agent {

/// Every copy of the rank counts with all its private memory. It comes to occupy that much once its pages
/// have been written, and Slurm's accounting counts it so from the start. BudgetKeeper owns it.
class RewindBudget {
  public:
    static constexpr std::uint64_t kGdbBytes = std::uint64_t{48} << 20;

    /// The processes that the agent knows.
    struct Processes {
        pid_t rank = 0;
        std::vector<pid_t> checkpoints;
        std::span<const trace::CheckpointInfo> infos;
        std::vector<pid_t> tools; ///< the seeker and the gdb for past processes
        bool onlyRuns = false;    ///< the rank logs calls, and no replay is about to start
    };

    /// `hostBytes` is the user's budget for the host, or zero for the default.
    RewindBudget(std::uint64_t hostBytes, std::uint64_t localRanks);

    [[nodiscard]] bool measurementIsDue() const;
    void measure(const Processes& processes);

    [[nodiscard]] std::uint64_t share() const { return m_share; }
    [[nodiscard]] const process::HostMemory& host() const { return m_host; }
    /// Returns the host's available memory, within the limits of the cgroup and of Slurm.
    [[nodiscard]] std::uint64_t available() const;
    /// Returns the memory for checkpoints, shadows and idle snapshots. It shrinks below the share as the job
    /// grows.
    [[nodiscard]] std::uint64_t backgroundBytes() const;
    [[nodiscard]] std::uint64_t backgroundProcesses() const;
    /// If this is false, no process is started just to save time later.
    [[nodiscard]] bool hasAmpleProcesses() const { return backgroundProcesses() >= 16; }
    /// A companion shares the memory of its replay, but Slurm counts that twice.
    [[nodiscard]] bool allowsCompanions() const;
    /// Returns the memory that the host can still give to the user's moves, whatever the budget is.
    [[nodiscard]] std::uint64_t roomBytes() const;
    /// Whether each rank of the host can copy so many bytes at once.
    [[nodiscard]] bool allowsCopying(std::uint64_t bytes) const {
        return bytes * m_localRanks <= roomBytes() / 2;
    }
    /// The job itself is about to run out of memory.
    [[nodiscard]] bool exhausted() const;

    /// The largest private memory that the live rank has had.
    [[nodiscard]] std::uint64_t rankBytes() const { return m_rankBytes; }
    /// The most that a replay to this event is expected to need.
    [[nodiscard]] std::uint64_t bytesAt(std::uint64_t event,
                                        std::span<const trace::CheckpointInfo> checkpoints) const;
    /// Past processes, shadows, probes and snapshots.
    [[nodiscard]] std::span<const pid_t> replays() const { return m_replays; }
    [[nodiscard]] std::uint64_t replayBytes() const { return m_replayUse.privateBytes; }

    /// Completes "rank N ..." if that many ranks cannot each have `bytes` more. Empty otherwise.
    [[nodiscard]] std::string shortage(std::uint64_t bytes, std::uint64_t ranks) const;
    [[nodiscard]] std::string limitName() const;

  private:
    [[nodiscard]] std::uint64_t reserve() const;
    /// The forks for which the commit limit has room in the background.
    [[nodiscard]] std::uint64_t committableCopies() const;

    std::uint64_t m_localRanks;
    std::optional<std::uint64_t> m_slurmLimit = process::slurmMemoryLimit();
    process::HostMemory m_host = process::HostMemory::read();
    std::uint64_t m_share;
    std::int64_t m_nextMeasurement = 0;
    std::int64_t m_nextHostCensus = 0;

    std::uint64_t m_rankBytes = 0;
    std::uint64_t m_checkpointBytes = 0;
    process::CommitRoom m_commit;
    std::uint64_t m_forkCharge = 0; ///< 0 unless the commit is limited
    std::uint64_t m_copies = 0;     ///< checkpoints and replays
    std::vector<pid_t> m_replays;
    process::ProcessUse m_replayUse;
    std::uint64_t m_peersResident = 0; ///< of the job's other processes on the host
    std::uint64_t m_slurmAvailable = UINT64_MAX;
    std::uint64_t m_taskShare = 0; ///< free tasks, and those that going back uses
};

} // namespace stopline::agent
