#pragma once

#include "app/dispatch/context.h"
#include "replay/debugger/session/steps/time_steps.h"

namespace stopline::app {

/// Updates the time steps of some ranks side by side. Its end cancels the updates that have not finished.
class TimeStepUpdates {
  public:
    TimeStepUpdates(replay::TimeSteps& steps, QVector<RankId> ranks, const replay::StepNeeds& needs);
    ~TimeStepUpdates();
    TimeStepUpdates(const TimeStepUpdates&) = delete;
    TimeStepUpdates& operator=(const TimeStepUpdates&) = delete;

    [[nodiscard]] bool areOver() const;

  private:
    replay::TimeSteps& m_steps;
    QVector<RankId> m_ranks;
};

/// Updates the time steps of these ranks, and shows the progress. A cancel ends the replays.
Task<> awaitTimeSteps(Context& c, QVector<RankId> ranks, replay::StepNeeds needs);

/// Returns the rank's time loop after such an update, or says why it has none.
[[nodiscard]] Result<const replay::StepLoop*> timeLoopOfRank(const Context& c, RankId rank);

/// Says so if the rank's steps are counted from a late start, and so are not the program's own numbers.
/// It also says so if they begin after the first statement of the loop's body.
void noteCountedSteps(Context& c, RankId rank);

} // namespace stopline::app
