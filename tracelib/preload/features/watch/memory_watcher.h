// `check --deep` in a rank that runs alone. No MPI library touches its memory there, so the pages of a
// watched buffer can be protected. An access to such a page faults, is compared with the watches, and is then
// performed in a single step with the page open.
#pragma once

#include "tracelib/format/control/watch_file.h"
#include "tracelib/preload/base/kernel.h"

#include <span>

namespace stopline::preload {

class MemoryWatcher;
/// Null unless the process watches. The last two functions need it to.
extern MemoryWatcher* memoryWatcher;

/// Does nothing unless the environment names a watch file.
void startWatching();
/// Closes the descriptor. Null if the file does not fit.
trace::WatchHeader* mapWatchFile(long file);
/// For a past process, whose system calls on protected pages fail. False without memory.
bool watchAccesses(trace::WatchHeader* file);
/// The replay's own accesses follow.
void watchedCallBegins();
/// `arguments` are those of the latest MPI call, and `event` is the latest event. Ends the process after the
/// last watch.
void watchedCallEnds(std::span<const Word> arguments, std::uint64_t event);

} // namespace stopline::preload
