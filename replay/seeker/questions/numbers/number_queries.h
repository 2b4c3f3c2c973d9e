#pragma once

#include "replay/protocol/number_protocol.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::numbers {

/// Returns the encoded structure that the request's kind names.
[[nodiscard]] wire::Box answerRequest(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                      const Request& request);

} // namespace stopline::numbers
