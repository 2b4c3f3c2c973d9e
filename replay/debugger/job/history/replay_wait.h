// A replay begins at a set, and takes about as long as the job did from there. These functions relate that
// wait to the budget of a history. The history must have a complete set.
#pragma once

#include "replay/debugger/job/history/stored_history.h"

namespace stopline::replay {

/// Returns the longest time from a set to the next one, or to the end of the history.
[[nodiscard]] std::int64_t longestWaitNs(const StoredHistory& history);

struct WantedWait {
    std::uint64_t setBytes = 0;
    std::int64_t runNs = 0;
    std::int64_t waitNs = 0;
};
/// Returns the budget that keeps a set for each such wait. The log grows as that of the history has.
[[nodiscard]] std::uint64_t budgetForWait(const StoredHistory& history, const WantedWait& wanted);

/// Rounds a budget up, and gives it in the form that --history takes.
[[nodiscard]] QString budgetText(std::uint64_t bytes);

/// Returns sentences with the longest wait, and with the budgets for shorter ones down to the period of sets.
[[nodiscard]] QString waitAdvice(const StoredHistory& history, std::int64_t periodNs);

} // namespace stopline::replay
