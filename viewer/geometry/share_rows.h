// Rows with too many calls for boxes show the share of each state per column.
#pragma once

#include "viewer/geometry/geometry.h"
#include "viewer/model/diagram_model.h"

namespace stopline::viewer {

/// Fills the rows of `geometry.shares` that have no columns yet, at a cost that does not grow with the number
/// of events or rows. Rows that lack detail are marked as drafts.
void draftShares(const DiagramModel& model, Geometry& geometry);
/// Gives drafts their full detail. Returns true when none is left.
bool refineShares(const DiagramModel& model, Geometry& geometry, replay::Deadline deadline = {});
/// Returns the mean over all ranks that the filter shows, as a draft.
[[nodiscard]] ShareRow meanShares(const DiagramModel& model, const AxisView& view, Axis axis);

} // namespace stopline::viewer
