// Bringing all ranks to the same moment.
#pragma once

#include "app/dispatch/context.h"

namespace stopline::app {

[[nodiscard]] QString whyNoMove(const Context& c);

/// Returns the cut nearest to the same collective or iteration as the point.
Task<replay::Line> findNearestCut(Context& c, replay::Point point);
/// Says which of these ranks are in another iteration than the shown one. It is for verbs that compare them.
Task<> noteIterations(Context& c, QVector<RankId> ranks);
/// Loads the events that decide the frontiers of the point, and its nearest cut if the line names that.
Task<> loadEventsOfPoint(Context& c);

} // namespace stopline::app
