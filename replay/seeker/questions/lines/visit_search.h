#pragma once

#include "replay/protocol/visit_protocol.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

/// Publishes the visits before `stop` in the order of the run.
[[nodiscard]] VisitSummary findVisits(Inquiry& inquiry, const HistorySearch& search,
                                      const VisitRequest& request, const Mark& stop);

} // namespace stopline::seek
