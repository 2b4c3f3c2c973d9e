// Finds the start of a blow-up in the logged reductions of a long history, without a replay.
#pragma once

#include "replay/debugger/session/api/history_api.h"

#include <cstdint>
#include <optional>

namespace stopline::replay {

/// Gives the time from which the first curve of rank 0 blows up, or nothing if none does. It counts from the
/// job's start. The history must outlive the task.
Task<std::optional<std::int64_t>> startOfLoggedGrowth(const HistoryApi& history);

} // namespace stopline::replay
