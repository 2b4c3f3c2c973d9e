// The coverage of the verbs that go back to a place in the past.
#pragma once

#include "app/dispatch/context.h"
#include "replay/model/coverage/coverage.h"

namespace stopline::app {

/// Returns how much of these ranks' past a replay can reach.
[[nodiscard]] replay::Coverage coverageOfPast(const Context& c, const QVector<RankId>& ranks);
/// Returns the coverage of the ranks that the chain has passed.
[[nodiscard]] replay::Coverage coverageOfChain(const Context& c);
/// Works as awaitSearch() does. The reply has the coverage "none" until the search has a result.
Task<> awaitCoveredSearch(Context& c, Status begun, std::function<replay::Coverage()> ofResult);

} // namespace stopline::app
