#pragma once

#include "replay/seeker/mechanisms/flow/location.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

/// A link at the function's entry, with the variable's name as `by`, if the register has a variable that the
/// function has not set. That is a register which it must preserve for its caller, or a copy of one.
[[nodiscard]] std::optional<Link> findUnsetRegister(const HistorySearch& search, Mark moment,
                                                    flow::Location at);

} // namespace stopline::seek
