// Most probes write only a few pages, and others rewrite all arrays. So a replay gets a companion process in
// its address space, which notices a sweep over an array and copies the blocks ahead of it. Neither the
// program nor its tracer sees that process.
#pragma once

#include <cstdint>

namespace stopline::preload {

/// Lists the blocks for the companions of this process and its forks. It ends an earlier companion.
void prepareCopyAhead(std::uint64_t privateBytes);
/// Call it in a replay that has just come to share its pages, with blocked signals.
void startCopyAhead(long agent);

} // namespace stopline::preload
