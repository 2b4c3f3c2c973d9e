#pragma once

#include "replay/analyses/checks/findings/evidence/evidence.h"

namespace stopline::replay {

/// Returns false if the timeline is partial, and earlier events might change the result of findDeadlock().
[[nodiscard]] bool decidesDeadlock(const Evidence& evidence);

} // namespace stopline::replay
