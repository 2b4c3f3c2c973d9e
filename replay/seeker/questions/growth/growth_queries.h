#pragma once

#include "replay/protocol/growth_protocol.h"
#include "replay/seeker/mechanisms/search/history_search.h"

#include <string>
#include <string_view>

namespace stopline::growth {

/// Returns the encoded structure that the request's kind names.
[[nodiscard]] wire::Box answerRequest(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                      const Request& request);

} // namespace stopline::growth
