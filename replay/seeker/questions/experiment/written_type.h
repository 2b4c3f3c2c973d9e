// Answers the request of written_bytes.h.
#pragma once

#include "replay/protocol/written_bytes.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::experiment {

[[nodiscard]] WrittenType findWrittenType(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                          const WrittenBytes& request);

} // namespace stopline::experiment
