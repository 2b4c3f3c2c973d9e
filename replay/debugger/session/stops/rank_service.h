#pragma once

#include "replay/debugger/session/api/rank_api.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/stops/rank_views.h"

namespace stopline::replay {

/// Implements RankApi by forwarding to the rank table, the focus and the views. StopSystem owns it.
class RankService final : public RankApi {
  public:
    RankService(Core& core, RecordSystem& record, const RankViews& views)
        : m_ranks(core.ranks), m_focus(core.focus), m_follower(record.follower), m_views(views) {}

    int rankCount() const override { return m_ranks.count(); }
    RankView rank(RankId rank) const override { return m_views.view(rank); }
    RankBrief brief(RankId rank) const override { return m_views.brief(rank); }
    RankBrief liveBrief(RankId rank) const override { return m_views.latestBrief(rank); }
    RankView live(RankId rank) const override { return m_views.latest(rank); }
    void lookAt(RankId rank) override { m_follower.lookAt(rank); }
    Cut places() const override { return m_views.places(); }
    bool allStopped() const override { return m_views.allStopped(); }
    bool jobExists() const override { return m_ranks.alive(); }
    bool anyoneLives() const override { return m_ranks.anyoneLives(); }
    bool retired() const override { return m_ranks.retired(); }
    bool hasLauncher() const override { return m_ranks.job() != nullptr; }
    RankTable::External external() const override { return m_ranks.external(); }
    std::optional<RankId> alone() const override { return m_ranks.alone(); }
    void setFocus(Focus focus) override { m_focus.set(std::move(focus)); }
    Focus focus() const override { return m_focus.get(); }
    RankId shownRank() const override { return m_focus.shown(); }
    void setShownRank(RankId rank) override { m_focus.setShown(rank); }

  private:
    const RankTable& m_ranks;
    RankFocus& m_focus;
    TraceFollower& m_follower;
    const RankViews& m_views;
};

} // namespace stopline::replay
