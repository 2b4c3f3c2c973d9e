#pragma once

#include "replay/agent/logs/data_log_files.h"
#include "replay/agent/past/replay_process.h"

#include <memory>

namespace stopline::agent {

/// Takes the periodic checkpoints of a rank that must not fork (Maruyama et al.). The shadow starts from the
/// last safe checkpoint, usually the one before MPI_Init, and follows the live rank's log. RankReplays owns
/// it, and ShadowService decides when it runs.
class ShadowFollower {
  public:
    ShadowFollower(trace::DataControl& control, DataLogFiles& files) : m_control(control), m_files(files) {}

    [[nodiscard]] bool isWanted() const;
    /// `process` has not started yet.
    ReplayProcess& adopt(std::unique_ptr<ReplayProcess> process);
    /// Ends the shadow, which can be started again later.
    void stop();
    /// Passes the new part of the log on. The live rank waits once it is `lead` bytes ahead.
    void update(std::uint64_t lead);
    void reaped(pid_t pid, int status);

    [[nodiscard]] bool runs() const { return m_process != nullptr; }
    /// The log must be kept from here on while it runs, even without a checkpoint.
    [[nodiscard]] const trace::LogPosition& neededFrom() const { return m_passed[0]; }
    /// Completes "rank N ..." if the shadow has failed.
    [[nodiscard]] const std::string& failure() const { return m_failure; }

  private:
    trace::DataControl& m_control;
    DataLogFiles& m_files;
    std::unique_ptr<ReplayProcess> m_process;
    bool m_over = false;
    std::string m_failure;
    std::uint64_t m_replayedBytes = 0;
    trace::LogPosition m_passed[2]; ///< the older one leaves room for threads that lag behind
    std::uint64_t m_calls = 0;
    std::int64_t m_progressTime = 0;
    std::int64_t m_feedTime = 0;
};

} // namespace stopline::agent
