// The MPI that this library is made for, and what can be said of handles and arguments whichever it is.
#pragma once

#include "tracelib/format/event.h"

#ifdef STOPLINE_DIALECT_MPICH
#include "tracelib/preload/rank/mpi/dialect_mpich.h"
#elif defined(STOPLINE_DIALECT_ABI)
#include "tracelib/preload/rank/mpi/dialect_abi.h"
#else
#include "tracelib/preload/rank/mpi/dialect_openmpi.h"
#endif

#include <type_traits>

namespace stopline::preload {

/// A handle of any kind as a number that no handle of another kind has; 0 for what is no handle.
using HandleKey = std::uintptr_t;
template <typename Handle>
HandleKey keyOf(Handle handle) {
    if constexpr (std::is_pointer_v<Handle>) {
        return reinterpret_cast<HandleKey>(handle);
    } else {
        return static_cast<std::make_unsigned_t<Handle>>(handle);
    }
}
/// The inverse of keyOf().
template <typename Handle>
Handle handleOf(HandleKey key) {
    if constexpr (std::is_pointer_v<Handle>) {
        return reinterpret_cast<Handle>(key);
    } else {
        return static_cast<Handle>(static_cast<std::make_unsigned_t<Handle>>(key));
    }
}

inline bool isInPlace(const void* buffer) {
    return buffer == MPI_IN_PLACE;
}

/// Peer of a call's argument as the trace stores it.
inline std::int32_t traceSource(int source) {
    return source == MPI_ANY_SOURCE ? kAnySource : source == MPI_PROC_NULL ? kProcNull : source;
}
inline std::int32_t traceDestination(int dest) {
    return dest == MPI_PROC_NULL ? kProcNull : dest;
}
inline std::int32_t traceRoot(int root) {
    return root == MPI_ROOT ? kRootInter : root == MPI_PROC_NULL ? kProcNull : root;
}
inline std::int32_t traceTag(int tag) {
    return tag == MPI_ANY_TAG ? kAnyTag : tag;
}

/// The message that a status is about. Whether it was cancelled only a request can say: MPICH's probes leave
/// that as it was.
inline trace::Status traceStatus(const MPI_Status& status) {
    trace::Status result;
    if (status.MPI_SOURCE == MPI_ANY_SOURCE) { // the empty status
        return result;
    }
    result.source = traceSource(status.MPI_SOURCE);
    result.tag = traceTag(status.MPI_TAG);
    result.bytes = statusBytes(status);
    return result;
}

/// The same of a request that is complete.
inline trace::Status traceStatusOfRequest(const MPI_Status& status) {
    if (statusCancelled(status)) {
        trace::Status result;
        result.cancelled = true;
        return result;
    }
    return traceStatus(status);
}

} // namespace stopline::preload
