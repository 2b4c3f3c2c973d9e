#pragma once

#include "replay/protocol/dependence_protocol.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::dependences {

/// For a Request of dependence_protocol.h.
[[nodiscard]] wire::Box answerRequest(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                      const Request& request);

} // namespace stopline::dependences
