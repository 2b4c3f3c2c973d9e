// A move to another time step that keeps the line and the frame.
#pragma once

#include "app/dispatch/context.h"

#include <optional>
#include <vector>

namespace stopline::app {

/// Returns the ranks that keep their line or frame: the shown one and the next ones, as far as they are
/// stopped.
[[nodiscard]] QVector<RankId> ranksNearShown(replay::UsesAll session);

/// Takes each of those ranks to its present line in another time step, after as many MPI calls of the step if
/// possible. A rank that does not pass its line there, and any further rank, goes to its entry of `places`.
/// It gives false, and moves nothing, if the shown rank has no such line.
Task<bool> moveToSameLines(Context& c, std::int64_t step, std::vector<std::optional<replay::Place>> places);

/// Selects the outermost frame of this function on those ranks.
Task<> selectFunction(Context& c, QString function);

} // namespace stopline::app
