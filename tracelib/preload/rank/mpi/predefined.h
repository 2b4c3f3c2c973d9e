// This header serves the dialects whose handles are pointers, and so are no constants. Include it after
// mpi.h.
#pragma once

namespace stopline::preload {

/// Handles of predefined objects, filled by the dialect's findPredefined().
struct Predefined {
    MPI_Comm world;
    MPI_Comm self;
    MPI_Comm commNull;
    MPI_Request requestNull;
    MPI_File fileNull;
    MPI_Datatype datatypeNull;
    MPI_Datatype byte;
    MPI_Group groupNull;
    MPI_Message messageNull;
    MPI_Message messageNoProc;
    MPI_Info infoNull;
    MPI_Errhandler errorsReturn;
    MPI_Op noOperation;
};

} // namespace stopline::preload
