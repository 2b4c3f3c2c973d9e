// Open MPI loads about a hundred plugins in MPI_Init. gdb stops at each load and reads the whole library list
// again, which takes most of a job's start-up time. These functions merge the loads into one event.
#pragma once

namespace stopline::preload {

/// Disarms gdb's breakpoint in the dynamic loader. Does nothing unless Stopline's gdb has set one there.
void muteLoaderEvents();
/// Arms it again and triggers it once.
void unmuteLoaderEvents();

} // namespace stopline::preload
