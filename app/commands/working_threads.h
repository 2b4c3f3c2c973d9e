#pragma once

#include <QtGlobal>

namespace stopline::app {

/// Returns true if a further thread of this local process computes, sleeps for a time or reads, so it may
/// still call MPI. An idle pool does not count, and neither does an event loop, such as MPI's own. It also
/// returns true if the threads cannot be seen.
[[nodiscard]] bool hasWorkingThread(qint64 pid);

} // namespace stopline::app
