// Differences between two versions of an array, and between ghost cells and their owners.
#pragma once

#include "gdbmi/base/tasks/task.h"
#include "replay/debugger/session/inspect/array_placement.h"

namespace stopline::replay {

/// Subtracts the slices of the same ranks from the array, as doubles. The layouts of the result have no valid
/// addresses. Like findStaleGhosts(), it lets the event loop run.
Task<WholeArrayPtr> subtractArrays(WholeArrayPtr whole, Arrays subtrahends);

struct StaleGhosts {
    qint64 count = 0;
    std::vector<ArrayPoint> points; ///< These are the points of the first stale cells.
    QString first;                  ///< An example is "(6,3) is 0 on rank 1, but 2.5 on rank 0".
};

/// Compares the ghost cells on the faces of each block with their owners. Many programs never fill the
/// corners.
Task<StaleGhosts> findStaleGhosts(WholeArrayPtr whole);

} // namespace stopline::replay
