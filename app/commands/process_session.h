// Stops and ends all processes of a POSIX session, so that none of them can react to the fate of another.
#pragma once

#include <sys/types.h>
#include <vector>

namespace stopline::app {

/// Spares the processes that run Stopline.
void suspendProcessSession(pid_t session);
/// Sends SIGKILL. It spares the processes that run Stopline, which end by themselves.
void killProcessSessions(const std::vector<pid_t>& sessions);
/// Returns the sessions of this process and of its ancestors below the nearest Stopline, outermost first.
/// Without such an ancestor, it returns only its own.
[[nodiscard]] std::vector<pid_t> sessionsBelowStopline();

} // namespace stopline::app
