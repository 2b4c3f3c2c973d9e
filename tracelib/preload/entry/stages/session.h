#pragma once

namespace stopline::preload {

/// At load: claims the mapping if the process is linked with MPI, and waits for the debugger.
void startSession();
/// At MPI_Init: makes this process the rank and maps the recording, unless another one is the rank. True when
/// this one is.
bool claim();
/// At unload.
void endSession();

} // namespace stopline::preload
