#pragma once

#include "replay/explain/inquest/inquest.h"

namespace stopline::replay {

/// Fails if the good run's program has been rebuilt, and its recording cannot make up for that. The rules
/// would blame values that they cannot compare.
Task<> requireGoodBuild(Inquest& inquest);

} // namespace stopline::replay
