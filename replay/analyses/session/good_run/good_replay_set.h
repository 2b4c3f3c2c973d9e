#pragma once

#include "replay/analyses/session/api/comparison_api.h"
#include "replay/analyses/session/api/good_replays.h"
#include "replay/analyses/session/good_run/good_run_companion.h"

namespace stopline::replay {

/// Implements GoodReplays with one GoodChain for each rank. The caller of ComparisonApi::newGoodReplays()
/// owns it, and must destroy it before the session.
class GoodReplaySet final : public GoodReplays {
  public:
    GoodReplaySet(const ComparisonApi& comparison, const SearchOperation& search, OriginCommands& origin,
                  GoodRunCompanion& companion, const GoodChain::SessionFactory& sessions)
        : m_comparison(comparison), m_search(search), m_origin(origin), m_companion(companion),
          m_sessions(sessions), m_first(sessions) {}

    Task<> prepare() override;
    Task<seek::Answer> ask(RankId rank, seek::Query query) override;
    [[nodiscard]] const RecordingApi& recording() const override { return m_first.recording(); }
    Task<bool> changesNothing(compare::Difference difference, bool mayKeepOtherData) override;

    Status followBoth(const OriginChoice& own, const OriginChoice& theirs, const GoodRun& good) override;
    [[nodiscard]] const OriginChain& chain() const override { return m_companion.chain(); }
    [[nodiscard]] const ChainRepair& repair() const override { return m_companion.repair(); }

  private:
    [[nodiscard]] QString path() const { return m_comparison.options().reference; }

    const ComparisonApi& m_comparison;
    const SearchOperation& m_search;
    OriginCommands& m_origin;
    GoodRunCompanion& m_companion;
    GoodChain::SessionFactory m_sessions;
    GoodChain m_first;
    std::map<RankId, GoodChain> m_others; ///< These replays stay, since each takes the whole run's time.
};

} // namespace stopline::replay
