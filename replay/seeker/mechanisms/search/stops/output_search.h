#pragma once

#include "replay/protocol/search_requests.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

/// The statement that completed the line of output which the query names.
[[nodiscard]] Spot findOutput(Inquiry& inquiry, const HistorySearch& search, const OutputRequest& query);

/// The probe is at the entry of write, pwrite or writev.
[[nodiscard]] std::string bytesToWrite(const Probe& probe);

} // namespace stopline::seek
