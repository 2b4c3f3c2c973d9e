// The handlers of the requests in number_protocol.h.
#pragma once

#include "replay/protocol/number_protocol.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::numbers {

[[nodiscard]] Summary summariseNumbers(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                       const SummaryRequest& request);
[[nodiscard]] Root findRoot(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                            const RootRequest& request);
[[nodiscard]] std::vector<Counterpart> findCounterparts(seek::Inquiry& inquiry,
                                                        const seek::HistorySearch& search,
                                                        const CounterpartsRequest& request);
[[nodiscard]] std::vector<Stores> countStores(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                              const StoresRequest& request);

} // namespace stopline::numbers
