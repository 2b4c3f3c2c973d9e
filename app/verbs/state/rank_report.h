// The state and place of ranks, as text and as data.
#pragma once

#include "app/dispatch/context.h"
#include "replay/debugger/session/api/uses.h"

namespace stopline::app {

/// Asks the agents of running ranks where they are, and gives them a moment to answer.
Task<> lookAtRunning(Context& c, QVector<RankId> ranks);
/// During an operation, the view is the agent's latest report.
[[nodiscard]] replay::RankView shownView(replay::Uses<replay::RankApi, replay::ControlApi> session,
                                         RankId rank);
/// Returns a text such as "rows.c:36 deal_rows", or what a running rank is doing.
[[nodiscard]] QString whereText(const Context& c, RankId rank);
/// Sets the list "ranks" in the data.
void listRanks(Context& c, const QVector<RankId>& ranks);
/// The same for all ranks. The window reacts meanwhile if the job is large.
Task<> listAllRanksInTurns(Context& c);
/// Prints and lists all ranks, after a look at the running ones.
Task<> reportAllRanks(Context& c);

} // namespace stopline::app
