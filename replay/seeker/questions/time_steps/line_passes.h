#pragma once

#include "replay/protocol/time_step_protocol.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

/// A range without a border at its end reaches up to `stop`.
[[nodiscard]] LineVisits findPasses(Inquiry& inquiry, const HistorySearch& search, const PassRequest& request,
                                    const Mark& stop);

} // namespace stopline::seek
