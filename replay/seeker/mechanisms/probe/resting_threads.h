// Threads that work would stand at other places in a snapshot than in the probes that have counted their
// hits. Those that wait for the followed thread do not.
#pragma once

#include "replay/seeker/mechanisms/probe/probe.h"

namespace stopline::seek {

/// There are no other threads, or the main thread is followed and all others sleep in the kernel.
[[nodiscard]] bool othersSleep(Probe& probe);
/// Works like othersSleep(), but the threads may also spin in their runtime. Telling that takes up to
/// `patience`.
[[nodiscard]] bool othersRest(Probe& probe, std::chrono::nanoseconds patience);
/// For a probe at the start of a segment: only OpenMP has started threads, and no parallel region is open.
[[nodiscard]] bool beginsAlone(Probe& probe);
/// For a probe at the start of a segment: another thread may wait at the library's gate. A fork opens that
/// gate, so the thread would do its work before a search observes it.
[[nodiscard]] bool othersMayAwaitSegment(Probe& probe);
/// A snapshot can hold its threads, wherever they are.
[[nodiscard]] bool canCaptureThreads(Probe& probe);
/// Its hops count the writes of all threads together.
[[nodiscard]] bool countsInAllThreads(const Mark& moment);

} // namespace stopline::seek
