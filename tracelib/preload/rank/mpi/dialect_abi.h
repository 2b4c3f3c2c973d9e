// What differs between MPI implementations, here for any that has the standard ABI of MPI 5. Predefined
// handles are small numbers, and the others are pointers.
#pragma once

#define MPI_ABI 1 // MPICH has one mpi.h for both of its libraries
#include <mpi.h>

#if !defined(MPI_ABI_VERSION) || MPI_ABI_VERSION != 1
#error "this dialect is for the mpi.h of version 1 of the standard ABI"
#endif

#include "tracelib/format/control/mpi_family.h"
#include "tracelib/format/types.h"
#include "tracelib/preload/base/mpi_names.h"
#include "tracelib/preload/rank/mpi/predefined.h"

#include <cstdint>
#include <cstring>

// NOLINTNEXTLINE(readability-identifier-naming): MPI's name. The ABI leaves it to a Fortran layer.
using MPI_Fint = int;

// The other MPIs make this an int, and lambdas return it beside the results of calls.
#define MPI_SUCCESS static_cast<int>(MPI_SUCCESS)

/// This says whether functions_mpi4.def applies.
#define STOPLINE_HAS_MPI4 1

namespace stopline::preload {

inline constexpr trace::MpiFamily kMpiFamily = trace::MpiFamily::StandardAbi;

inline constexpr bool kSpawnsAgents = false;

/// The ABI reserves the numbers below this one for predefined handles.
inline constexpr std::uintptr_t kFirstUserHandle = 4096;

/// The ABI fixes the size of a status, but not where it keeps these.
struct StatusReaders {
    decltype(&PMPI_Get_count_c) count;
    decltype(&PMPI_Test_cancelled) cancelled;
    decltype(&PMPI_Error_class) errorClass;
};
inline constinit StatusReaders statusReaders{};

template <typename Lookup>
bool findPredefined(Predefined& predefined, Lookup lookup) {
    predefined = {.world = MPI_COMM_WORLD,
                  .self = MPI_COMM_SELF,
                  .commNull = MPI_COMM_NULL,
                  .requestNull = MPI_REQUEST_NULL,
                  .fileNull = MPI_FILE_NULL,
                  .datatypeNull = MPI_DATATYPE_NULL,
                  .byte = MPI_BYTE,
                  .groupNull = MPI_GROUP_NULL,
                  .messageNull = MPI_MESSAGE_NULL,
                  .messageNoProc = MPI_MESSAGE_NO_PROC,
                  .infoNull = MPI_INFO_NULL,
                  .errorsReturn = MPI_ERRORS_RETURN,
                  .noOperation = MPI_NO_OP};
    statusReaders = {
        reinterpret_cast<decltype(StatusReaders::count)>(nextDefinition("PMPI_Get_count_c")),
        reinterpret_cast<decltype(StatusReaders::cancelled)>(nextDefinition("PMPI_Test_cancelled")),
        reinterpret_cast<decltype(StatusReaders::errorClass)>(nextDefinition("PMPI_Error_class"))};
    return lookup("PMPI_Abi_get_version") != nullptr;
}

/// Returns the size of an element if the handle itself tells it. Otherwise it returns -1, and MPI has to be
/// asked.
inline int knownSize(MPI_Datatype) {
    return -1;
}

inline bool isIgnored(const MPI_Status* status) {
    return status == nullptr; // MPI_STATUS_IGNORE and MPI_STATUSES_IGNORE
}
inline std::uint64_t statusBytes(const MPI_Status& status) {
    MPI_Count bytes = 0;
    statusReaders.count(&status, MPI_BYTE, &bytes);
    return bytes > 0 ? static_cast<std::uint64_t>(bytes) : 0;
}
inline bool statusCancelled(const MPI_Status& status) {
    int cancelled = 0;
    statusReaders.cancelled(&status, &cancelled);
    return cancelled != 0;
}

/// Returns the part of an error code that is the same each time.
inline int lastingCode(int code) {
    int errorClass = code;
    if (code != MPI_SUCCESS) {
        statusReaders.errorClass(code, &errorClass);
    }
    return errorClass;
}

} // namespace stopline::preload
