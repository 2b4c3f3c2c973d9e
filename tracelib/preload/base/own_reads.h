// The kernel counts each thread's read calls. This library counts those that it makes between the program's
// calls, so that the rest can be attributed to the program.
#pragma once

#include <cstdint>

namespace stopline::preload {

/// Call it for each read system call.
void noteOwnRead();
/// Returns the count of the calling thread.
[[nodiscard]] std::uint64_t ownReads();

} // namespace stopline::preload
