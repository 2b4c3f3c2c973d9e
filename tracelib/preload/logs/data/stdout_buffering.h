// MPICH's MPI_Init turns the buffer of stdout off. A replay does not run that function, and would allocate
// and fill a buffer that the live rank never had.
#pragma once

namespace stopline::preload {

/// Call it right before the record of MPI_Init is written or read.
void exchangeStdoutBuffering();

} // namespace stopline::preload
