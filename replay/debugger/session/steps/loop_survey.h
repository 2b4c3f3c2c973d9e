// Finds the loops around a rank's MPI calls from samples of its past.
#pragma once

#include "replay/debugger/session/steps/loop_choice.h"
#include "replay/debugger/session/steps/rank_past.h"

namespace stopline::replay {

struct LoopSurvey {
    std::int64_t buildTime = 0;  ///< Sources that are newer than this are not read.
    QString counter = {};        ///< This further expression is read in each loop. It can be empty.
    QStringList noCounters = {}; ///< See SampledLoop.
    /// Even a short past is sampled only near its checkpoints, so that it is not replayed.
    bool isSparse = false;
};

/// The likely time loop comes first.
Task<std::vector<SampledLoop>> surveyLoops(RankPast past, PastReach reach, LoopSurvey survey);

/// Returns the last call that lies in the loop. The call `inside` does.
Task<std::uint32_t> lastCallInLoop(RankPast past, seek::LineRange lines, std::uint32_t inside,
                                   std::uint32_t endCall);

} // namespace stopline::replay
