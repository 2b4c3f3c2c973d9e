#pragma once

#include "replay/session/api/past_values_api.h"
#include "replay/session/search/search_operation.h"

namespace stopline::replay {

/// During a search: asks the seekers of the query's ranks for their visits.
class VisitCollector {
  public:
    VisitCollector(const RankTable& ranks, SearchOperation& search) : m_ranks(ranks), m_search(search) {}

    /// `changed` is called whenever values() has grown. Neither function is called once the search is over.
    void collect(const VisitQuery& query, std::function<void()> changed, const std::function<void()>& done);
    [[nodiscard]] PastValues& values() { return m_values; }

  private:
    void ask(std::size_t index, const seek::Mark& mark, const std::function<void()>& done);

    const RankTable& m_ranks;
    SearchOperation& m_search;
    PastValues m_values;
    std::function<void()> m_changed;
};

} // namespace stopline::replay
