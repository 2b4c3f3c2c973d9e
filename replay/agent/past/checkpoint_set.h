#pragma once

#include "replay/agent/past/replay_process.h"
#include "replay/protocol/host/checkpoint_policy.h"
#include "replay/protocol/rewind_protocol.h"

#include <functional>
#include <map>

namespace stopline::agent {

/// The checkpoints of one rank, and the stops that the debugger may want to return to. LoggedRank owns the
/// set of the job's program, and a DebugBuild has its own. The control block must outlive it.
class CheckpointSet {
  public:
    explicit CheckpointSet(trace::DataControl& control) : m_control(control) {}

    /// Adopts new checkpoints and ends those that exceed the limits.
    void update(const RetentionLimits& limits);
    /// Places that the debugger knows may depend on the present checkpoints, so no interim one is replaced.
    void retainAll();
    void reaped(pid_t pid);
    void clear();
    /// Ends the checkpoints whose processes meet the condition. Returns true if there were any.
    bool removeIf(const std::function<bool(pid_t)>& condition);
    /// Reaps the checkpoints that were ended, so that none outlives the agent.
    void awaitEnds();
    /// In the order in which they were taken.
    [[nodiscard]] std::span<const trace::CheckpointInfo> all() const { return m_infos; }
    [[nodiscard]] std::vector<pid_t> pids() const;

    /// A process that gdb has stopped is about to go on. Has it take a checkpoint first, where that is safe.
    /// `call` is the serial number of the call that it is in, or 0.
    void markStop(std::uint64_t stop, pid_t process, std::uint64_t call, bool inWorker = false);

    /// Starts a process that holds at a marked stop or, if that is unknown, at the event before it.
    PastWay restore(ReplayProcess& process, std::uint64_t event, std::uint64_t stop);
    /// Starts a process from the nearest checkpoint before `event`, or fails it.
    void startBefore(ReplayProcess& process, std::uint64_t event);
    /// Starts a process from this one of all(), or fails it.
    void startAt(ReplayProcess& process, const trace::CheckpointInfo& checkpoint);

  private:
    struct Process {
        std::size_t slot;
        pid_t pid;
        bool isRetained = false;
    };
    bool start(ReplayProcess& process, std::size_t index);
    void remove(std::size_t index);

    trace::DataControl& m_control;
    std::vector<trace::CheckpointInfo> m_infos;
    std::vector<Process> m_processes;
    std::vector<pid_t> m_dying;
    std::map<std::uint64_t, std::uint64_t> m_stoppedCalls;
};

} // namespace stopline::agent
