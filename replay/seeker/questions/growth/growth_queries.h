// The handlers of the requests in growth_protocol.h.
#pragma once

#include "replay/protocol/growth_protocol.h"
#include "replay/seeker/mechanisms/search/history_search.h"

#include <string>
#include <string_view>

namespace stopline::growth {

[[nodiscard]] std::vector<Array> findArrays(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                            const ArraysRequest& request);
[[nodiscard]] Element findElement(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                  const ElementRequest& request);
[[nodiscard]] Survey takeSurvey(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                const SurveyRequest& request);

} // namespace stopline::growth
