// Frees a recorded rank's checkpoints before the kernel has to. Slurm fails a step whose cgroup has had an
// OOM kill, even if the victim was a checkpoint.
#pragma once

#include "gdbmi/base/process/host_limits.h"
#include "tracelib/format/control/checkpoint_control.h"

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <span>
#include <thread>
#include <vector>

namespace stopline::agent {

/// It has a thread, because the job can fill its memory while the agent waits for a disk or a recorder.
/// BudgetKeeper owns it.
class MemoryGuard {
  public:
    MemoryGuard(trace::DataControl& control, std::uint64_t localRanks)
        : m_control(control), m_localRanks(localRanks) {}
    ~MemoryGuard();
    MemoryGuard(const MemoryGuard&) = delete;
    MemoryGuard& operator=(const MemoryGuard&) = delete;

    /// The part of a host's memory that copies leave free for the job's growth.
    [[nodiscard]] static std::uint64_t margin(const process::HostMemory& host) { return host.total / 8; }
    /// Returns the memory for the copies of all ranks of the host. Each copy counts in full, because copy on
    /// write may still need that much.
    [[nodiscard]] static std::uint64_t allowance(const process::HostMemory& host);

    /// Call it after each change of the checkpoints. `replays` are the rank's other copies.
    void watch(std::span<const pid_t> replays, std::uint64_t replayBytes);
    /// True once after the copies have exceeded their allowance. SIGCHLD has then woken the agent.
    [[nodiscard]] bool takeAlarm() { return m_alarm.exchange(false); }

  private:
    void run();
    /// Returns the time until the next look.
    std::chrono::nanoseconds look();
    [[nodiscard]] std::uint64_t copiedBytes() const;
    void killCopies();

    trace::DataControl& m_control;
    std::uint64_t m_localRanks;
    std::uint64_t m_hostBytes = process::HostMemory::read().total;
    std::atomic<bool> m_alarm{false};
    std::thread m_thread;

    std::mutex m_mutex; ///< guards the members below
    std::condition_variable m_changed;
    std::vector<pid_t> m_replays;
    std::uint64_t m_replayBytes = 0;
    std::uint64_t m_watchedBytes = 0;
    bool m_stops = false;
};

} // namespace stopline::agent
