#pragma once

#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

/// Sets `spot` and `site` to the last hit of a breakpoint before `from`, or to the line that last changed
/// watched memory. The program `gdb` evaluates conditions.
void findLastHit(Inquiry& inquiry, const HistorySearch& search, const Mark& from,
                 const std::vector<Site>& sites, Answer& answer);

} // namespace stopline::seek
