#pragma once

#include "replay/protocol/search_requests.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

/// Sets `spot` and `site` to the last hit of a breakpoint before `from`, or to the line that last changed
/// watched memory. The program `gdb` evaluates conditions.
[[nodiscard]] LastHit findLastHit(Inquiry& inquiry, const HistorySearch& search, const Mark& from,
                                  const std::vector<Site>& sites);

} // namespace stopline::seek
