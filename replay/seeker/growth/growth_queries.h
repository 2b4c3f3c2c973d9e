#pragma once

#include "replay/seeker/search/history_search.h"

#include <string>
#include <string_view>

namespace stopline::growth {

/// Takes an encoded Request, and returns the encoded structure that its kind names.
[[nodiscard]] std::string answerRequest(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                        std::string_view encoded);

} // namespace stopline::growth
