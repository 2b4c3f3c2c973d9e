// Finds the heap block, frame or static memory to which a pointer leads; see block_protocol.h.
#pragma once

#include "replay/protocol/block_protocol.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

[[nodiscard]] BlockFacts findBlock(Inquiry& inquiry, const HistorySearch& search, const Mark& moment,
                                   const BlockRequest& request);

} // namespace stopline::seek
