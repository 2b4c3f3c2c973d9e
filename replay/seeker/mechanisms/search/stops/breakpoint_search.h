#pragma once

#include "replay/protocol/search_requests.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

/// Finds the last hit of a breakpoint before `from`, or the line that last changed
/// watched memory. The program `gdb` evaluates conditions.
[[nodiscard]] LastHit findLastHit(Inquiry& inquiry, const HistorySearch& search, const Mark& from,
                                  const std::vector<Site>& sites);

} // namespace stopline::seek
