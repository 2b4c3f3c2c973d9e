#pragma once

#include "replay/seeker/search/history_search.h"

namespace stopline::seek {

/// Answers a query of the kind Visits. It replays the intervals between checkpoints on several threads, and
/// publishes the visits in the order of the run.
void findVisits(Inquiry& inquiry, const HistorySearch& search, const Query& query, Answer& answer);

} // namespace stopline::seek
