// Follows the origin of a HeldValue, which optimised code may keep in registers.
#pragma once

#include "replay/protocol/register_protocol.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

void followHeldValue(Inquiry& inquiry, const HistorySearch& search, const OriginRequest& request,
                     Provenance& answer);

} // namespace stopline::seek
