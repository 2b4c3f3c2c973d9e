// Stops and ends all processes of a POSIX session, so that none of them can react to the fate of another.
#pragma once

#include <sys/types.h>

namespace stopline::app {

/// Spares the processes that run Stopline.
void suspendProcessSession(pid_t session);
/// With SIGKILL. It spares the processes that run Stopline, which end by themselves.
void killProcessSession(pid_t session);

} // namespace stopline::app
