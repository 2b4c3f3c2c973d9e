#pragma once

#include "tracelib/preload/rank/mpi/comms.h"
#include "tracelib/preload/rank/mpi/requests.h"
#include "tracelib/preload/rank/process/rank.h"

namespace stopline::preload {

/// The part of the rank's state that depends on mpi.h. The process has one instance, `mpi`. RankLock guards
/// the tables.
struct MpiState {
    RealTable real;
    Predefined predefined;
    CommTable comms;
    RequestTable requestTable;
    MessageTable messageTable;
    FreedRequests freed;
};
extern MpiState mpi;

/// Returns false for MPI_COMM_NULL, and for a value that is no handle at all.
inline bool isSome(MPI_Comm comm) {
    return keyOf(comm) != 0 && comm != mpi.predefined.commNull;
}

} // namespace stopline::preload
