// Ranks of a recording that run without launcher and peers, each from its own data log.
#pragma once

#include "replay/debugger/job/launch_spec.h"
#include "replay/debugger/link/agent_link.h"

namespace stopline::replay {

struct LoneRank {
    RankId rank;
    EventIndex first{0}; ///< This is the first event that the rank can reach.
    EventIndex start{0}; ///< This is the first event that it reaches without going back.
    EventIndex last = kNoThreshold;
};

/// Tells a job which ranks to start, and how. The LaunchSpec and the Job share it.
class LoneRanks {
  public:
    virtual ~LoneRanks() = default;

    /// There is at least one member. The first one is shown.
    [[nodiscard]] virtual std::vector<LoneRank> members() const = 0;
    /// Its `command` goes to the rank's agent.
    [[nodiscard]] virtual LaunchSpec launchOf(RankId rank) const = 0;
    virtual void configureRank(RankId rank, agent::RankConfig& config) const = 0;

    /// Returns the launch of the first member, which takes the place of the launcher.
    [[nodiscard]] LaunchSpec launch() const { return launchOf(members().front().rank); }
};

} // namespace stopline::replay
