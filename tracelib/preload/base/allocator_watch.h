#pragma once

namespace stopline::preload {

/// From now on, the calls of the program's allocator update the trace::BlockWatch. All probes of the seeker
/// do that, so they use the stack alike. The live rank pays nothing.
void watchAllocator();

} // namespace stopline::preload
