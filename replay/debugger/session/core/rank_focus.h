#pragma once

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/session/api/session_types.h"

#include <vector>

namespace stopline::replay {

class RankTable;
class SessionEvents;

/// Holds the ranks that commands act on, and the rank that is shown. Core owns it.
class RankFocus {

  public:
    RankFocus(SessionEvents& events, const RankTable& ranks);

    [[nodiscard]] const Focus& get() const { return m_focus; }
    void set(Focus focus);
    [[nodiscard]] RankId shown() const { return m_shown; }
    void setShown(RankId rank);
    /// The rank that a single-rank command acts on.
    [[nodiscard]] RankId subject() const { return m_focus.rank.value_or(m_shown); }
    [[nodiscard]] std::vector<RankProcess*> processes() const;
    /// Resets a focus or shown rank that no longer exists.
    void dropMissingRanks();

  private:
    SessionEvents& m_events;
    const RankTable& m_ranks;

    Focus m_focus;
    RankId m_shown{0};
};

} // namespace stopline::replay
