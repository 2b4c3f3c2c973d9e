// Finds the first NaN that the rank passes to a reduction, for `record --save-on nan`.
#pragma once

#include "tracelib/preload/rank/mpi/call.h"

namespace stopline::preload {

/// Call it before MPI gets the call, because a reduction in place overwrites its input. It asks MPI nothing,
/// so the arguments may be invalid.
void lookForNanBefore(const LoggedCall& call);
/// Call it after the call has succeeded. Returns true if the rank has contributed a NaN.
[[nodiscard]] bool lookForNanAfter(const LoggedCall& call, std::uint64_t eventAtEntry);

} // namespace stopline::preload
