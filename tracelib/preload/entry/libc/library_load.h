// The steps of the library's constructor that belong to other entry points.
#pragma once

namespace stopline::preload {

/// Makes libc's file streams read and write through this library.
void hookFileStreams();
// These look up the definitions behind ours. Until then, the entry points go to the kernel.
void findNextMmap();
void findClocks();
void findRandom();
void findSystemCall();

} // namespace stopline::preload
