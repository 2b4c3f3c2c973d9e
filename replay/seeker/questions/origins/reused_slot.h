// Optimised code gives one stack slot to several variables and temporaries in turn.
#pragma once

#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

/// The link for a variable without an initialiser, if the last `write` to its memory lies before its
/// declaration. The variable has `cell` at the moment `read`.
[[nodiscard]] std::optional<Link> unsetInReusedSlot(const HistorySearch& search, const Mark& read,
                                                    const Cell& cell, const Found& write);

} // namespace stopline::seek
