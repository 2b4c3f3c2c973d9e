// The places of all ranks at the start of a time step.
#pragma once

#include "app/dispatch/context.h"
#include "replay/model/timeline/timeline.h"

namespace stopline::app {

struct StepCut {
    replay::Cut places = {};
    QVector<RankId> elsewhere = {}; ///< These ranks run the time loop, but their places lie outside the step.
};

/// `start` is the first call of the step on one rank. Each of `ranks` that runs the same loop goes to its own
/// first call of that step, as far as the messages allow. The others go to the call that matches `start`.
Task<StepCut> findCutOfStep(Context& c, replay::Point start, std::int64_t step, QVector<RankId> ranks);

} // namespace stopline::app
