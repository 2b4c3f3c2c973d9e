#pragma once

#include "replay/agent/past/debug_build_slot.h"
#include "replay/agent/past/past_session.h"

namespace stopline::agent {

/// The past process that the user looks at, of which there is at most one, and the gdb that serves one such
/// process after another. RankReplays owns it, and PastService decides when a process may start.
///
/// In all members, `live` is the live rank, or 0 after its end.
class ShownPast {
  public:
    ShownPast(LoggedRank& rank, const DebugBuildSlot& debugBuild, std::string gdb, const sigset_t& signalMask)
        : m_rank(rank), m_debugBuild(debugBuild), m_gdb(std::move(gdb), signalMask) {}

    /// Null while there is no past process.
    [[nodiscard]] PastSession* session() const { return m_session.get(); }
    [[nodiscard]] ReplayProcess* process() const { return m_session ? &m_session->process() : nullptr; }
    /// The build that the process runs, as in seek::Mark. The job's own program is 0.
    [[nodiscard]] int build() const { return m_build; }
    [[nodiscard]] const PastGdb& gdb() const { return m_gdb; }

    /// Ends the process. The next one will run this build.
    void makeWayFor(int build, pid_t live);
    /// Returns false if gdb cannot start.
    [[nodiscard]] bool warmUpGdb(pid_t live);
    /// Works like warmUpGdb(). A past process that has waited without a gdb then gets its first prompt.
    bool startGdb(pid_t live);
    /// Starts the process from a checkpoint, after makeWayFor(). `number` addresses its frames.
    void open(std::uint32_t number, std::unique_ptr<ReplayProcess> process,
              const messages::PastConfig& config);
    /// Takes a frame that is addressed to the present process.
    void handle(const Frame& frame, const Command& command, pid_t live);
    void update(const OutputCopy& liveOutput);
    void reaped(pid_t pid, int status);

  private:
    [[nodiscard]] CheckpointSet& checkpointsOfBuild() const;
    /// A process that runs the program of the build.
    [[nodiscard]] pid_t sampleProcess(pid_t live) const;

    LoggedRank& m_rank;
    const DebugBuildSlot& m_debugBuild;
    PastGdb m_gdb;
    int m_build = 0;
    std::unique_ptr<PastSession> m_session;
};

} // namespace stopline::agent
