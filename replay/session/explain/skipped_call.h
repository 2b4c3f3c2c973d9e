#pragma once

#include "replay/session/explain/inquest.h"

namespace stopline::replay {

/// Asks `why` for the line of the waiter's call. Adds a lead, and returns true, if one branch has led the
/// waiter there and the rank of the other call away.
Task<bool> addDecidingBranch(Inquest& inquest, CallRef waiter, CallRef instead);

} // namespace stopline::replay
