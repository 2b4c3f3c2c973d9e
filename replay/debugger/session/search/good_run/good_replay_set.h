#pragma once

#include "replay/debugger/session/api/good_replays.h"
#include "replay/debugger/session/search/search_system.h"

namespace stopline::replay {

class GoodReplaySet final : public GoodReplays {
  public:
    GoodReplaySet(SearchSystem& searches, const GoodChain::SessionFactory& sessions)
        : m_searches(searches), m_sessions(sessions), m_first(sessions) {}

    Task<> prepare() override;
    Task<seek::Answer> ask(RankId rank, seek::Query query) override;
    [[nodiscard]] const RecordingApi& recording() const override { return m_first.recording(); }
    Task<bool> changesNothing(compare::Difference difference, bool mayKeepOtherData) override;

    Status followBoth(const OriginChoice& own, const OriginChoice& theirs, const GoodRun& good) override;
    [[nodiscard]] const OriginChain& chain() const override {
        return m_searches.originCommands().goodChain();
    }
    [[nodiscard]] const ChainRepair& repair() const override {
        return m_searches.originCommands().verdictTest().repair();
    }

  private:
    [[nodiscard]] QString path() const { return m_searches.comparisonApi().options().reference; }

    SearchSystem& m_searches;
    GoodChain::SessionFactory m_sessions;
    GoodChain m_first;
    std::map<RankId, GoodChain> m_others; ///< their replays stay, since each takes the whole run's time
};

} // namespace stopline::replay
