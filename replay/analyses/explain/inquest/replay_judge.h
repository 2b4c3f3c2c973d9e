#pragma once

#include "replay/debugger/session/api/trust.h"

#include <optional>

namespace stopline::replay {

class Inquest;

/// Follows the trust of the replays while the rules run. When it ends, it drops the verdicts that rest on a
/// diverged replay, and reports a failure that no replay reaches as a sign of a race. It is a local object of
/// the plans, and the inquest must outlive it.
class ReplayJudge : public QObject {
  public:
    explicit ReplayJudge(Inquest& inquest);
    ~ReplayJudge() override;

  private:
    void take(const Trust& replays);
    void dropVerdictsOn(const Trust& replays);
    void blameRace();

    Inquest& m_inquest;
    std::optional<Trust> m_diverged;
    std::optional<Trust> m_missedStop;
    std::optional<Trust> m_racingAccess;
};

} // namespace stopline::replay
