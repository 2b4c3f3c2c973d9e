#pragma once

#include "replay/analyses/explain/inquest/inquest.h"

namespace stopline::replay {

/// Adds facts with the time steps of the failure and of the cause, if the time loop has inner loops.
/// The counts of calls and lines say little then.
Task<> nameTimeSteps(Inquest& inquest);

} // namespace stopline::replay
