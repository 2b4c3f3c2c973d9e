// The start and the end of the process's life as a rank.
#pragma once

namespace stopline::preload {

/// Call it at load. It claims the mapping if the process is linked with MPI, and waits for the debugger.
void startSession();
/// Call it at MPI_Init. It makes this process the rank and maps the recording, unless another process is the
/// rank. Returns true if this one is.
bool claim();
/// Call it at unload.
void endSession();

} // namespace stopline::preload
