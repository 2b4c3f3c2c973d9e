#pragma once

#include "replay/protocol/memory_protocol.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::memory {

/// These answer the queries of memory_protocol.h.
[[nodiscard]] seek::Answer searchMemory(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                        const seek::Query& query, const Request& request);
[[nodiscard]] seek::Answer findProblemAgain(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                            const seek::Query& query, const PlaceRequest& request);

} // namespace stopline::memory
