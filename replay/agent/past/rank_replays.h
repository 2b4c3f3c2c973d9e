#pragma once

#include "replay/agent/past/idle_shadow.h"
#include "replay/agent/past/shadow_follower.h"
#include "replay/agent/past/shown_past.h"
#include "replay/agent/seekers/seeker_process.h"
#include "replay/agent/seekers/verify_service.h"

namespace stopline::agent {

/// The replays of a rank that compete for its budget, and the programs that drive them. RewindService owns
/// it. The services start them, and BudgetKeeper measures and ends them.
class RankReplays {
  public:
    RankReplays(LoggedRank& rank, const std::string& gdb, const sigset_t& signalMask);

    /// The pids of the seekers and of gdb. Those that do not run are 0.
    [[nodiscard]] std::vector<pid_t> tools() const;
    /// The user looks at the past, or waits for a search.
    [[nodiscard]] bool areInUse() const { return past.session() != nullptr || seeker.busy(); }
    /// Returns true if areInUse(), or if a search has just left a checkpoint from which a past process is
    /// about to start.
    [[nodiscard]] bool needDestination() const;
    void releaseDestination() { m_destinationUntil = 0; }

    /// The seeker's new answers, as bodies for Channel::Data.
    [[nodiscard]] std::vector<std::string> takeAnswers();
    /// Ends all replays but the seeker's probes. The reason follows "because".
    void end(const std::string& reason);
    void reaped(pid_t pid, int status);

    SeekerProcess seeker;
    VerifyService verifier;
    DebugBuildSlot debugBuild;
    ShownPast past;
    IdleShadow shadow;
    ShadowFollower follower;

  private:
    std::int64_t m_destinationUntil = 0;
};

} // namespace stopline::agent
