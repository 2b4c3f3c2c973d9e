// Time steps as ranges for scans.
#pragma once

#include "replay/debugger/job/stored/lone_ranks.h"
#include "replay/debugger/session/steps/step_search.h"
#include "replay/protocol/scan_range.h"

namespace stopline::replay {

/// A range of time steps, which are numbered from 1. It is empty if `last` is below `first`.
struct StepSpan {
    std::uint32_t first = 1;
    std::uint32_t last = 0;
};

/// Sets the borders of `range`, and its loop if the head is known. `steps.first` must exist.
void limitRange(seek::ScanRange& range, const Timeline& timeline, const StepLoop& loop, StepSpan steps);

/// The steps that a flight recording has saved from their start to their end.
[[nodiscard]] StepSpan wholeSavedSteps(const Timeline& timeline, const StepLoop& loop, const LoneRank& saved);

} // namespace stopline::replay
