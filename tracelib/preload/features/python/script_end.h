#pragma once

namespace stopline::preload {

/// Has the interpreter of this rank, if there is one, call a function after the script. The variables of its
/// modules still exist then. They are gone when mpi4py calls MPI_Finalize.
void callAtScriptEnd(void (*function)());

} // namespace stopline::preload
