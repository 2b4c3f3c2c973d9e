#pragma once

#include "viewer/model/diagram_model.h"

namespace stopline::viewer {

/// A view of the last few dozen calls before the ranks' places. If the ranks are far apart, it shows those of
/// the `focus` rank. Nothing if the whole run is hardly longer.
[[nodiscard]] std::optional<AxisView> recentView(const DiagramModel& model, std::span<const RowState> rows,
                                                 std::optional<RankId> focus, Axis axis, int width);

/// Widens a view that begins after the place of a stopped rank.
[[nodiscard]] AxisView withPlaceOf(RankId rank, AxisView view, const DiagramModel& model,
                                   std::span<const RowState> rows, Axis axis);

} // namespace stopline::viewer
