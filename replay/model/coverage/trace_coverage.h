#pragma once

#include "replay/model/coverage/coverage.h"

namespace stopline::replay {

class Timeline;

/// Returns how much of the run an analysis of the events has seen.
[[nodiscard]] Coverage coverageOfTrace(const Timeline& timeline);

} // namespace stopline::replay
