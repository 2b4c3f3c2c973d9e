#pragma once

#include "replay/analyses/checks/findings/finding.h"
#include "replay/debugger/job/rank_view.h"
#include "viewer/model/diagram_types.h"

namespace stopline::app {

/// Returns the icon of a rank's state, in the rank strip and in the diagram.
[[nodiscard]] viewer::StateIcon rankIcon(const replay::RankView& view);
/// Marks the view if its rank runs and is part of `deadlock`, which may be null.
[[nodiscard]] replay::RankView withDeadlock(replay::RankView view, const replay::Finding* deadlock);

} // namespace stopline::app
