#pragma once

#include "replay/debugger/job/launch/replay_launch.h"
#include "replay/debugger/job/launch/run_consent.h"
#include "replay/debugger/job/stored/lone_ranks.h"

namespace stopline::replay {

/// Lone ranks that come from a file. They hand out a launch only with the consent to run that file.
class GuardedRanks : public LoneRanks {
  public:
    GuardedRanks(const QString& path, const RecordingFile& file) : m_consent(path, file) {}

    [[nodiscard]] LaunchSpec launchOf(RankId rank) const final {
        m_consent.require();
        return buildLaunch(rank);
    }
    [[nodiscard]] const RunConsent& consent() const { return m_consent; }
    /// For RunConsent::request().
    [[nodiscard]] virtual QString launchLine() const {
        return shellLineOf(buildLaunch(members().front().rank));
    }

  private:
    [[nodiscard]] virtual LaunchSpec buildLaunch(RankId rank) const = 0;

    RunConsent m_consent;
};

} // namespace stopline::replay
