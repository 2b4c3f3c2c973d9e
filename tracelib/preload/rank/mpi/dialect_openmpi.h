// What differs between MPI implementations, here for Open MPI: handles, sentinels and the insides of a
// status.
#pragma once

#define OMPI_SKIP_MPICXX 1
#define MPICH_SKIP_MPICXX 1
#include <mpi.h>

#ifndef OPEN_MPI
#error "this dialect is for Open MPI's mpi.h"
#endif

#include "tracelib/format/control/mpi_family.h"
#include "tracelib/format/types.h"
#include "tracelib/preload/rank/mpi/predefined.h"

#include <cstdint>
#include <cstring>

/// Whether functions_mpi4.def is there.
#ifdef STOPLINE_DIALECT_OPENMPI
#define STOPLINE_HAS_MPI4 1
// The headers of either version give the modules for both Open MPI 4 and 5.
#if OMPI_MAJOR_VERSION < 5
using MPI_Session = struct ompi_instance_t*;
#endif
#include "openmpi_mpi4.inc"
#else
#define STOPLINE_HAS_MPI4 0 // unit tests, which have no generated files
#endif

namespace stopline::preload {

inline constexpr trace::MpiFamily kMpiFamily = trace::MpiFamily::OpenMpi;

/// Processes that are spawned have the environment of the launcher, so that agents among them find the
/// window.
inline constexpr bool kSpawnsAgents = true;

/// The handles are addresses in the MPI library. Naming them would keep all other programs from loading this
/// one. Fills the handles by `lookup(name)`; false when this is not Open MPI.
template <typename Lookup>
bool findPredefined(Predefined& p, Lookup lookup) {
    p.world = static_cast<MPI_Comm>(lookup("ompi_mpi_comm_world"));
    p.self = static_cast<MPI_Comm>(lookup("ompi_mpi_comm_self"));
    p.commNull = static_cast<MPI_Comm>(lookup("ompi_mpi_comm_null"));
    p.requestNull = static_cast<MPI_Request>(lookup("ompi_request_null"));
    p.fileNull = static_cast<MPI_File>(lookup("ompi_mpi_file_null"));
    p.datatypeNull = static_cast<MPI_Datatype>(lookup("ompi_mpi_datatype_null"));
    p.byte = static_cast<MPI_Datatype>(lookup("ompi_mpi_byte"));
    p.groupNull = static_cast<MPI_Group>(lookup("ompi_mpi_group_null"));
    p.messageNull = static_cast<MPI_Message>(lookup("ompi_message_null"));
    p.messageNoProc = static_cast<MPI_Message>(lookup("ompi_message_no_proc"));
    p.infoNull = static_cast<MPI_Info>(lookup("ompi_mpi_info_null"));
    p.errorsReturn = static_cast<MPI_Errhandler>(lookup("ompi_mpi_errors_return"));
    p.noOperation = static_cast<MPI_Op>(lookup("ompi_mpi_op_no_op"));
    return p.world != nullptr && p.self != nullptr && p.requestNull != nullptr;
}

/// Bytes of an element where the handle itself tells them, else -1: MPI has to be asked.
inline int knownSize(MPI_Datatype) {
    return -1;
}

inline bool isIgnored(const MPI_Status* status) {
    return status == nullptr; // MPI_STATUS_IGNORE and MPI_STATUSES_IGNORE
}
inline std::uint64_t statusBytes(const MPI_Status& status) {
    return status._ucount;
}
inline bool statusCancelled(const MPI_Status& status) {
    return status._cancelled != 0;
}

/// The part of an error code that is the same each time: all of it.
inline int lastingCode(int code) {
    return code;
}

} // namespace stopline::preload
