#pragma once

#include "gdbmi/base/process/shared_block.h"
#include "replay/protocol/trust_protocol.h"
#include "tracelib/format/control/checkpoint_control.h"

#include <optional>
#include <string>

namespace stopline::agent {

/// One past process and its control block. The part of the agent that needs the replay owns it, such as a
/// PastSession or an IdleShadow. The process exists from start() on.
class ReplayProcess {
  public:
    /// `live` is the header of the live rank, and `end` the end of its log.
    ReplayProcess(const trace::MappingHeader& live, const trace::LogPosition& end);
    /// Kills the process.
    ~ReplayProcess();
    ReplayProcess(const ReplayProcess&) = delete;
    ReplayProcess& operator=(const ReplayProcess&) = delete;

    /// False without memory; nothing else may be called then.
    [[nodiscard]] bool valid() const { return m_control.valid(); }
    [[nodiscard]] trace::MappingHeader& header() const { return m_control->header; }
    [[nodiscard]] trace::ReplayControl& replay() const { return m_control->replay; }
    [[nodiscard]] trace::JointControl& joint() const { return m_control->joint; }

    /// Has the checkpoint fork the process, and waits for that. False if the checkpoint is unusable.
    bool start(trace::CheckpointSlot& checkpoint);
    /// Ends the replay with a reason that completes "rank N ...", unless it has ended.
    void fail(const std::string& reason) const;
    void reaped(pid_t pid, int status);
    /// Fails a replay that has died, or whose threads all wait for each other.
    void checkProgress();
    /// Ends a replay that has spent far longer between two calls than the live rank in its whole run.
    void checkForEndlessLoop(std::int64_t liveProcessorTime);

    [[nodiscard]] pid_t pid() const { return m_pid; }
    [[nodiscard]] trace::PastEnd ended() const { return replay().ended.load(); }
    /// For a difference that the library has not seen yet. The cause completes "rank N ...".
    void noteDifference(const char* cause);
    /// The process must have a difference().
    [[nodiscard]] trust::Report trustReport() const;
    [[nodiscard]] const trace::TrustControl& trustControl() const { return m_control->trust; }
    /// Set if the process may differ from the live run.
    [[nodiscard]] std::optional<trace::Difference> difference() const;

  private:
    process::SharedBlock<trace::PastControl> m_control{"stopline-past"};
    std::optional<trace::Difference> m_difference;
    pid_t m_pid = 0;
    std::int64_t m_cpuTime = 0;
    std::int64_t m_progressTime = 0;
    std::uint64_t m_calls = 0;
    std::int64_t m_cpuTimeAtCall = 0;
};

/// The reason in a control block, which the program may have overwritten.
[[nodiscard]] std::string reasonOf(const trace::ReplayControl& replay);
/// Returns nanoseconds, or 0 for a process that has gone.
[[nodiscard]] std::int64_t processorTime(pid_t pid);

} // namespace stopline::agent
