// Differences between two versions of an array, and between ghost cells and their owners.
#pragma once

#include "gdbmi/base/tasks/task.h"
#include "replay/debugger/session/inspect/array_placement.h"

namespace stopline::replay {

/// The array minus the slices of the same ranks, as doubles. The layouts of the result have no valid
/// addresses. Like the next one, it lets the event loop run.
Task<WholeArrayPtr> subtractArrays(WholeArrayPtr whole, Arrays subtrahends);

struct StaleGhosts {
    qint64 count = 0;
    std::vector<ArrayPoint> points; ///< of the first ones
    QString first;                  ///< "(6,3) is 0 on rank 1, but 2.5 on rank 0"
};

/// Compares the ghost cells on the faces of each block with their owners. Many programs never fill the
/// corners.
Task<StaleGhosts> findStaleGhosts(WholeArrayPtr whole);

} // namespace stopline::replay
