// Finds time steps in a long history, of which a rank's replays know only one span at a time. Without a long
// history, the tasks do nothing.
#pragma once

#include "app/dispatch/context.h"
#include "replay/debugger/session/steps/time_steps.h"

namespace stopline::app {

/// Lets the sets choose the rank's time loop; see TimeSteps::setLoopOfHistory().
Task<> readTimeLoopOfSets(Context& c, RankId rank);
/// Gives the rank a span with its time loop. If it needs another, the sets tell where these steps lie. It
/// must be awaited within withProbes().
Task<> probeTimeLoop(Context& c, RankId rank, replay::StepSpan steps);
/// Gives the rank a span at its place in which its time loop can be found.
Task<> provideTimeLoop(Context& c, RankId rank);
/// Returns true if no other span is needed for these steps. The rank's time steps must be up to date.
[[nodiscard]] bool hasStepsInSpan(const Context& c, RankId rank, replay::StepSpan steps);
/// Gives the ranks the span that has these steps of `rank`; see HistoryApi::probe(). It must be awaited
/// within withProbes().
Task<> probeTimeSteps(Context& c, RankId rank, replay::StepSpan steps);
/// Runs the task. If it has not moved the ranks after its probes, they return to their places.
Task<> withProbes(Context& c, Task<> task);

/// For a question about these steps. A rank whose place is far from them moves to the end of their span.
Task<> provideTimeSteps(Context& c, QVector<RankId> ranks, replay::StepSpan steps);
Task<> provideTimeStep(Context& c, RankId rank, replay::StepNumber step);
/// The same for a question about one call.
Task<> provideCall(Context& c, replay::CallRef call);

} // namespace stopline::app
