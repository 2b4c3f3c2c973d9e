// The type-bound procedures of Fortran. The debug information has only the procedures that they name.
#pragma once

#include "replay/debugger/job/rank_view.h"

#include <atomic>

namespace stopline::replay {

/// Reads the Fortran files among the entries of a SourceIndex. Each binding such as `procedure :: area =>
/// disc_area` gives the place of its procedure, under the name "area(disc_area)".
[[nodiscard]] QVector<SourceLocation> fortranBindingsIn(const QVector<SourceLocation>& entries,
                                                        const std::atomic<bool>& cancelled);

} // namespace stopline::replay
