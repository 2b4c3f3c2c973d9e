// Finds the last values that the variables of a frame had at a location.
#pragma once

#include "replay/protocol/register_protocol.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

/// Returns one value for each part of the request.
[[nodiscard]] std::vector<LastValue> findLastValues(Inquiry& inquiry, const HistorySearch& search,
                                                    const Mark& stop, const RegisterRequest& request);

} // namespace stopline::seek
