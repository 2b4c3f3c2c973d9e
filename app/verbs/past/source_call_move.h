// mpi4py makes several MPI calls for one method that takes Python objects, such as comm.allreduce.
#pragma once

#include "app/dispatch/context.h"

namespace stopline::app {

/// Moves the shown rank over all MPI calls of one visit of a Python line. `verb` is Rollback or Forward.
/// It gives false, and moves nothing, if that is a single call or is not known.
Task<bool> moveBySourceCall(Context& c, replay::Verb verb);

} // namespace stopline::app
