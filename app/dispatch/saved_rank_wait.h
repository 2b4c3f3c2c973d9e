// Restores the saved ranks that commands select.
#pragma once

#include "app/dispatch/context.h"

namespace stopline::app {

/// Does nothing unless the rank is saved in a flight recording, and not restored.
Task<> restoreIfSaved(Context& c, RankId rank);
/// Does the same for the rank of "print x rank 3" and the like.
Task<> restoreRankOfExpression(Context& c);

} // namespace stopline::app
