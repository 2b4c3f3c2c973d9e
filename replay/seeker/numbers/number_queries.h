#pragma once

#include "replay/seeker/search/history_search.h"

namespace stopline::numbers {

/// Takes an encoded Request, and returns the encoded structure that its kind names.
[[nodiscard]] std::string answerRequest(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                        std::string_view encoded);

} // namespace stopline::numbers
