#pragma once

#include "replay/seeker/search/history_search.h"

namespace stopline::seek {

/// The statement that completed the line of output which the query names.
[[nodiscard]] Spot findOutput(Inquiry& inquiry, const HistorySearch& search, const Query& query);

} // namespace stopline::seek
