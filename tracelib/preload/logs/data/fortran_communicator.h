// Open MPI's Fortran layer of MPI_Alltoallw reads the number of peers from the communicator's object, which a
// replay lacks.
#pragma once

#include "tracelib/preload/logs/data/effects.h"

namespace stopline::preload {

/// Call it after MPI_Comm_f2c. It adds a PeerCount if that layer is the caller.
void logPeerCount(const LoggedCall& call, Word communicator, EffectList& record);
/// Returns an object in which every field points to a group, whose fields are all that number.
[[nodiscard]] Word communicatorWithPeers(std::uint64_t peers);

} // namespace stopline::preload
