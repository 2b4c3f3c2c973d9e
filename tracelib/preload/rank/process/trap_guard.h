// A handler for SIGTRAP that leaves the default action in effect. With it, the rank survives a breakpoint
// that it hits while gdb is dying: the agent finds the thread at the handler's entry, and takes it back.
#pragma once

#include <csignal>

namespace stopline::preload {

/// Installs the handler, unless the program has an action of its own.
void catchTraps();
/// Call it when the program has set or read an action. Returns true if `previous` is the guard. The program
/// must then get the default action, as it does in a replay.
bool restoreTrapGuard(int number, sighandler_t previous);

} // namespace stopline::preload
