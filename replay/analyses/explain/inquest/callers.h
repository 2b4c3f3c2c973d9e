#pragma once

#include "replay/analyses/explain/inquest/inquest.h"

namespace stopline::replay {

/// Finds the callers of the steps that the answer will show. Each takes a replay, so a note tells if the time
/// runs out.
Task<> nameCallers(Inquest& inquest);

} // namespace stopline::replay
