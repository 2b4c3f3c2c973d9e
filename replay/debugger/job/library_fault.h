// Whether a rank's fatal signal is a fault of the preloaded library, and not of the program.
#pragma once

#include "tracelib/format/control/library_notices.h"

#include <functional>

namespace stopline::replay {

class RankProcess;

/// Asks the library in a live rank that gdb has stopped at a fault. Answers None at once for other stops.
void askFaultyPart(RankProcess& rank, const std::function<void(trace::LibraryPart)>& done);

} // namespace stopline::replay
