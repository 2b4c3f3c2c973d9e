// Answers the requests of the search over time with a rank's replays and its data log.
#pragma once

#include "replay/protocol/state_protocol.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::states {

[[nodiscard]] std::vector<Reading> readStates(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                              const ReadingsRequest& request);
/// `stop` gives the moment of the query's mark.
[[nodiscard]] ElementsRead readChange(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                      const ChangeRequest& request, const std::function<seek::Mark()>& stop);
[[nodiscard]] std::vector<Curve> readCurves(seek::Inquiry& inquiry, const seek::HistorySearch& search);

} // namespace stopline::states
