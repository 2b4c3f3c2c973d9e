#pragma once

#include "tracelib/format/types.h"

#include <vector>

namespace stopline::replay {

/// The return addresses of the main thread of a process on this host, innermost first. The thread stops for a
/// moment. Empty if the system forbids that, or a debugger is attached.
[[nodiscard]] std::vector<CodeAddress> sampleStack(int pid);

} // namespace stopline::replay
