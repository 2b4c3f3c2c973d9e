#pragma once

#include "replay/seeker/search/history_search.h"

namespace stopline::seek {

/// Answers a query of the kind Block; see block_protocol.h.
void findBlock(Inquiry& inquiry, const HistorySearch& search, const Mark& moment, const Query& query,
               Answer& answer);

} // namespace stopline::seek
