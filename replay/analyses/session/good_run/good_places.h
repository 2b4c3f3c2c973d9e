#pragma once

#include "replay/analyses/session/api/comparison_api.h"
#include "replay/analyses/session/api/good_run_api.h"
#include "replay/analyses/session/good_run/chain_comparison.h"
#include "replay/debugger/session/search/operation/search_operation.h"

namespace stopline::replay {

/// Finds the place in the good run that corresponds to a rank's stop. ReferenceComparison and GoodRunReader
/// each own one.
class GoodPlaces final : public GoodRunApi {
  public:
    GoodPlaces(const RankTable& ranks, SearchOperation& search, const ComparisonApi& comparison,
               GoodChain::SessionFactory sessions)
        : m_ranks(ranks), m_search(search), m_comparison(comparison), m_good(std::move(sessions)) {}

    Status prepare(RankId rank, Need need) override;
    [[nodiscard]] std::shared_ptr<const Implementations> session() const override { return m_good.session(); }
    [[nodiscard]] const seek::Spot& place() const override { return m_place; }
    [[nodiscard]] Target ownStop(RankId rank) const override { return m_search.stopOf(rank); }

    // The steps of prepare(), for a search that is no operation.
    [[nodiscard]] GoodChain& chain() { return m_good; }
    [[nodiscard]] ChainComparison& paths() { return m_paths; }
    Task<> awaitReplay();
    Task<seek::Spot> ownPlace(RankId rank);
    Task<seek::Spot> counterpartOf(RankId rank, seek::Spot own);

  private:
    Task<Destinations> search(RankId rank, Need need);

    const RankTable& m_ranks;
    SearchOperation& m_search;
    const ComparisonApi& m_comparison;
    GoodChain m_good;
    ChainComparison m_paths{m_ranks, m_good};
    seek::Spot m_place;
};

} // namespace stopline::replay
