// Which cuts of a timeline the ranks can be brought to.
#pragma once

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/job/rank_view.h"
#include "replay/model/timeline/timeline.h"

#include <QString>

#include <functional>
#include <vector>

namespace stopline::replay {

[[nodiscard]] std::vector<Target> targetsOf(const Cut& cut);
[[nodiscard]] Cut placesOf(const std::vector<Target>& targets);
/// Lowers targets to the largest closed cut. Ranks that have to move lose their position between events.
/// `isHeld` tells whether a receive waits for a message that the user chose.
[[nodiscard]] std::vector<Target> closeTargets(const Timeline& timeline, std::vector<Target> to,
                                               const std::function<bool(RankId, EventIndex)>& isHeld);
/// Explains that the cut needs events that were dropped from the history; empty if it does not.
[[nodiscard]] QString whyBeforeStart(const Timeline& timeline, const Cut& cut);
/// As whyBeforeStart(), and also for events after the end of a truncated recording.
[[nodiscard]] QString whyUnreachable(const Timeline& timeline, const Cut& cut);
/// Names a member that has not entered the collective in which the rank waits; empty if there is none.
/// MPI may pass the data through any member, which the recording does not show.
[[nodiscard]] QString whyCollectiveWaits(const Timeline& timeline, const Cut& cut, RankId rank);
/// Whether a process that stopped at `from` can reach `to` by continuing.
[[nodiscard]] bool canRunForward(const RankView& view, const Target& from, const Target& to);
/// Keeps a target from meaning "not started". A rank that has a process and no event yet is somewhere between
/// its start and MPI_Init.
void keepStarted(Target& target);
/// The targets stand for a job that has not been started.
[[nodiscard]] bool isNotStarted(const std::vector<Target>& targets);

} // namespace stopline::replay
