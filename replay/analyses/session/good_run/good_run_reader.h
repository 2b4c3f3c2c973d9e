#pragma once

#include "replay/analyses/session/good_run/good_places.h"
#include "replay/debugger/session/search/values/background_reader.h"

#include <QDateTime>

namespace stopline::replay {

/// A reader that also reads the corresponding call of the good run. It has its own replay of that run, so
/// that it disturbs no command. AnalysisSystem creates it.
class GoodRunReader final : public BackgroundReader {
  public:
    GoodRunReader(const RankTable& ranks, SearchOperation& search, const ComparisonApi& comparison,
                  GoodChain::SessionFactory sessions)
        : BackgroundReader(ranks, search), m_ranks(ranks), m_search(search), m_comparison(comparison),
          m_sessions(std::move(sessions)) {}

    [[nodiscard]] bool hasGoodRun() const override;
    Task<CallNotes> compareCall() override;
    Task<std::shared_ptr<const Implementations>> visitGoodRun(RankId rank) override;

  private:
    /// A reader keeps the priority of its first use.
    Task<seek::Spot> findGoodPlace(RankId rank, bool inBackground);

    const RankTable& m_ranks;
    SearchOperation& m_search;
    const ComparisonApi& m_comparison;
    GoodChain::SessionFactory m_sessions;
    std::optional<GoodPlaces> m_good;
    /// The file, its time and the rank that `m_good` replays.
    std::tuple<QString, QDateTime, RankId> m_replayed{{}, {}, RankId(0)};
};

} // namespace stopline::replay
