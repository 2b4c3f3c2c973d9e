// Code that is paused in the middle of its work has values that it overwrites later, such as partial sums.
#pragma once

#include "replay/seeker/questions/process_state/memory_differences.h"
#include "replay/seeker/questions/process_state/paused_region.h"

namespace stopline::verify {

/// Runs a probe from the start of the region, and excuses the words that take their live values on the way.
/// Threads can run past theirs unseen, so it is worth repeating while it returns true.
bool excusePassingValues(seek::Probe& probe, const PausedRegion& region, MemoryDifferences& differences,
                         unsigned seed);

} // namespace stopline::verify
