// Bringing all ranks to the same moment.
#pragma once

#include "app/dispatch/context.h"

namespace stopline::app {

[[nodiscard]] QString whyNoMove(const Context& c);

/// The cut nearest to the same collective or iteration as the point.
Task<replay::Line> findNearestCut(Context& c, replay::Point point);
/// For a verb that compares these ranks: says which of them are in another iteration than the shown one.
Task<> noteIterations(Context& c, QVector<RankId> ranks);

} // namespace stopline::app
