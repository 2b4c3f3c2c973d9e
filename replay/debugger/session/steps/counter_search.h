// Checks which integer counts the passes of a loop, and at which line a pass begins.
#pragma once

#include "replay/debugger/session/steps/loop_choice.h"
#include "replay/debugger/session/steps/rank_past.h"

namespace stopline::replay {

/// Tells how the passes of a loop are found and numbered.
struct PassRule {
    enum class Reading : std::uint8_t {
        None,   ///< The passes are counted.
        AtHead, ///< The number is the counter at the head plus `offset`.
        AtCall, ///< The number is the counter at any call of the pass.
    };
    int line = 0;            ///< Each pass begins with a visit of this line.
    bool isLoopHead = false; ///< See LineQuestion. The last test of the loop is then no pass.
    Reading reading = Reading::None;
    QString counter = {};
    StepNumber offset = 0;
    bool isSettled = false; ///< The loop has had enough passes for the check.

    [[nodiscard]] LineQuestion question(const QString& file, std::uint64_t mostVisits) const;
};

/// Replays a few passes. If `counter` is not empty, it fails unless that expression counts them. The
/// `badLines` are known to miss some passes.
Task<PassRule> findPassRule(RankPast past, PastReach reach, SampledLoop loop, QString counter,
                            std::set<int> badLines);

} // namespace stopline::replay
