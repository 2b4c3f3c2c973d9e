#pragma once

#include "replay/analyses/explain/explain_request.h"
#include "replay/model/timeline/timeline.h"

#include <algorithm>

namespace stopline::replay {

/// The searches replay the run many times, so their default time limit grows with it.
[[nodiscard]] inline std::chrono::milliseconds defaultExplainBudget(const Timeline& timeline) {
    constexpr int kReplays = 40;
    constexpr std::chrono::milliseconds kLongest = std::chrono::hours(24);
    std::chrono::nanoseconds run{0};
    for (int number = 0; number < timeline.rankCount(); ++number) {
        const RankId rank(number);
        if (timeline.firstEvent(rank) < timeline.lastEvent(rank)) {
            run = std::max(run, std::chrono::nanoseconds(timeline.axisTime(rank, timeline.lastEvent(rank)) -
                                                         timeline.axisTime(rank, timeline.firstEvent(rank))));
        }
    }
    const std::chrono::milliseconds grown = std::chrono::ceil<std::chrono::seconds>(kReplays * run);
    return std::clamp(grown, ExplainRequest().budget, kLongest);
}

} // namespace stopline::replay
