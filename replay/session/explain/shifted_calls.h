#pragma once

#include "replay/session/explain/inquest.h"

namespace stopline::replay {

/// Two collective calls from different lines have been matched. If one rank has skipped the other's line,
/// this adds the branch that `why` gives for it.
Task<> explainShiftedCalls(Inquest& inquest, CallRef one, CallRef other);

} // namespace stopline::replay
