// The changes of MPI_Init to libc's state that the program can see. A replay does not run that function.
#pragma once

namespace stopline::preload {

/// Logs or repeats them. Call it right before the record of MPI_Init is written or read.
void exchangeInitEffects();

} // namespace stopline::preload
