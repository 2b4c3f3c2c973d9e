#pragma once

#include "replay/analyses/explain/answer/explanation.h"

namespace stopline::explain {

/// Returns the verbs of the debugger that go on where an answer ends. Capitals stand for the user's own
/// choice.
[[nodiscard]] QStringList nextCommands(const Explanation& explanation);

} // namespace stopline::explain
