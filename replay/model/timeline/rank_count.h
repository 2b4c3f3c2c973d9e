#pragma once

#include "tracelib/format/types.h"

#include <string>
#include <vector>

namespace stopline::replay {

/// A list of ranks in this many separate runs is too long to count by eye. Evenly spaced ranks get a stride
/// from this number on, so a stride always comes with a count.
inline constexpr std::size_t kManyRuns = 8;

/// Returns " (128 ranks)" for ranks that lie in many separate runs, and otherwise nothing. It follows their
/// list wherever that is only read, and never typed in again. The ranks may have any order, and may repeat.
[[nodiscard]] std::string rankCountSuffix(std::vector<RankId> ranks);

} // namespace stopline::replay
