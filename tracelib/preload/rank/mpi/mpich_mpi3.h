// The MPI 4 declarations that the mpi.h of MPICH 3 lacks, so that it gives the same module as a newer one.
#pragma once

#include <mpi.h>

// NOLINTBEGIN(readability-identifier-naming): the names are MPI's
using MPI_Session = int;
using MPI_T_cb_safety = int;
using MPI_T_source_order = int;
using MPI_T_event_instance = void*;
using MPI_T_event_registration = void*;
// The module only passes pointers to these functions on.
using MPI_Datarep_conversion_function_c = void();
using MPI_Session_errhandler_function = void();
using MPI_T_event_cb_function = void();
using MPI_T_event_dropped_cb_function = void();
using MPI_T_event_free_cb_function = void();
using MPI_User_function_c = void();
// NOLINTEND(readability-identifier-naming)

#ifndef MPI_ERRORS_ABORT
#define MPI_ERRORS_ABORT static_cast<MPI_Errhandler>(0x54000003)
#endif

#include "mpich_mpi4.inc"
