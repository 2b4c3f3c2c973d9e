#pragma once

#include "replay/debugger/session/api/past_values_api.h"
#include "replay/debugger/session/search/operation/search_operation.h"

namespace stopline::replay {

/// Asks the seekers of a query's ranks for their visits. It keeps no results, and the SearchOperation must
/// outlive it.
class VisitCollector {
  public:
    VisitCollector(const RankTable& ranks, const SearchOperation& search)
        : m_ranks(ranks), m_search(search) {}

    Task<PastValues> collect(const VisitQuery& query) const;
    /// Like collect(), for `values.query` and with partial results. `changed` is called whenever `values` has
    /// grown.
    Task<> collectInto(PastValues& values, const std::function<void()>& changed) const;

  private:
    Task<> ask(const VisitQuery& query, RankVisits& visits, const std::function<void()>& changed) const;
    [[nodiscard]] seek::Query questionFor(const VisitQuery& query, RankId rank) const;

    const RankTable& m_ranks;
    const SearchOperation& m_search;
};

} // namespace stopline::replay
