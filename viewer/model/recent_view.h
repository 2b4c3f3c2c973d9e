// Chooses the part of the axis that the diagram shows after a stop or a move.
#pragma once

#include "replay/model/summaries/iterations.h"
#include "viewer/model/diagram_model.h"

namespace stopline::viewer {

/// Returns a view of the last few dozen calls before the ranks' places. If the ranks are far apart, it shows
/// those of the `focus` rank. Returns nothing if the whole run is hardly longer.
[[nodiscard]] std::optional<AxisView> recentView(const DiagramModel& model, std::span<const RowState> rows,
                                                 std::optional<RankId> focus, Axis axis, int width);

/// Returns a view of the last few iterations, if all ranks stand after their MPI_Finalize. The calls
/// after the loop say little then. Returns nothing if the loop is hardly longer.
[[nodiscard]] std::optional<AxisView> lastStepsView(const DiagramModel& model, std::span<const RowState> rows,
                                                    const replay::Iterations& iterations, Axis axis,
                                                    int width);

/// Widens a view that begins after the place of a stopped rank.
[[nodiscard]] AxisView withPlaceOf(RankId rank, AxisView view, const DiagramModel& model,
                                   std::span<const RowState> rows, Axis axis);

/// Widens a view to the places of a cut. It leaves out those so far away that the calls would become too
/// small.
[[nodiscard]] AxisView withCut(const replay::Cut& cut, AxisView view, const DiagramModel& model, Axis axis);

/// Returns whether a view of the time axis has calls that are too close to click, and few enough for the
/// logical axis.
[[nodiscard]] bool timeHidesCalls(const DiagramModel& model, const AxisView& view);

} // namespace stopline::viewer
