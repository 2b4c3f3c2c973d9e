#pragma once

#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

/// `frame` is in a call at this moment. If the compiler has merged that call with others, and control has
/// come from one of those, this returns its line.
[[nodiscard]] std::optional<int> lineOfMergedCall(const HistorySearch& search, const Mark& moment,
                                                  const StackFrame& frame);

/// The same for the innermost frame, if its instruction prepares an argument of such a call.
[[nodiscard]] std::optional<int> lineOfMergedArgument(const HistorySearch& search, const Found& found);

} // namespace stopline::seek
