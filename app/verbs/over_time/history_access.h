// What the search over time needs of an opened history.
#pragma once

#include "app/dispatch/context.h"
#include "replay/debugger/session/over_time/set_values.h"

namespace stopline::app {

/// Both times count from the job's start.
struct JobSpan {
    std::int64_t fromNs = 0;
    std::int64_t toNs = INT64_MAX;
};

/// Returns nothing unless a history with a complete set is open.
[[nodiscard]] std::optional<replay::HistoryFiles> openHistory(const Context& c);
/// Gives as many of the ranks as fit a past that covers the span.
Task<> provideRanks(Context& c, JobSpan span, QVector<RankId> ranks);

} // namespace stopline::app
