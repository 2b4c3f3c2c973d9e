#pragma once

#include "gdbmi/probe/probe.h"

namespace stopline::seek {

/// The addresses of the four-byte counters of a thread's progress: its logged steps, such as locks and tasks,
/// and its trace::ThreadPhase. They are the same in all processes of the rank. An old preloaded library tells
/// fewer or none. `memory` is that of a process in which the thread with this pointer exists.
[[nodiscard]] std::vector<Address> stepCountersOf(Probe& probe, const ProcessMemory& memory, Address thread);

} // namespace stopline::seek
