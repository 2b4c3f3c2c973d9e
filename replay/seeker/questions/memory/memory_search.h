#pragma once

#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::memory {

/// For the queries of memory_protocol.h.
[[nodiscard]] seek::Answer answerMemoryQuery(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                             const seek::Query& query);

} // namespace stopline::memory
