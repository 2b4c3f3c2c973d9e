#pragma once

#include "replay/seeker/search/history_search.h"

namespace stopline::dependences {

/// For a Request of dependence_protocol.h.
[[nodiscard]] std::string answerRequest(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                        std::string_view encoded);

} // namespace stopline::dependences
