// The handlers of the requests in dependence_protocol.h.
#pragma once

#include "replay/protocol/dependence_protocol.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::dependences {

[[nodiscard]] Graph findGraph(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                              const Request& request);
[[nodiscard]] std::string readBytes(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                    const BytesRequest& request);
[[nodiscard]] bool testZeroFactor(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                  const ZeroFactorRequest& request);

} // namespace stopline::dependences
