// `check --deep` in a rank that runs alone. No MPI library touches its memory there, so the pages of a
// watched buffer can be protected. An access to such a page faults, is compared with the watches, and is then
// performed in a single step with the page open.
#pragma once

#include "tracelib/format/control/watch_file.h"
#include "tracelib/preload/base/kernel.h"

#include <span>

namespace stopline::preload {

class MemoryWatcher;
/// It is null unless the process watches memory. watchedCallBegins() and watchedCallEnds() need it.
extern MemoryWatcher* memoryWatcher;

/// Does nothing unless the environment names a watch file.
void startWatching();
/// Maps the watch file and closes the descriptor. Returns null if the file does not fit.
trace::WatchHeader* mapWatchFile(long file);
/// Starts watching in a past process, whose system calls on protected pages fail. Returns false without
/// memory.
bool watchAccesses(trace::WatchHeader* file);
/// Call it before the replay makes its own accesses for a call.
void watchedCallBegins();
/// `arguments` are those of the latest MPI call, and `event` is the latest event. Ends the process after the
/// last watch.
void watchedCallEnds(std::span<const Word> arguments, std::uint64_t event);

} // namespace stopline::preload
