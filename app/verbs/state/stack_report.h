// Stacks as text.
#pragma once

#include "app/dispatch/context.h"

namespace stopline::app {

/// Returns a text such as "solve solver.c:80". With `verbose`, it also has the level, the address and the
/// full path.
[[nodiscard]] QString stackFrameText(const mi::Frame& frame, bool verbose);
/// Prints each frame with its variables. Ranks whose frames are equal share their lines.
Task<> printFullStacks(Context& c, QString ranks);
/// Prints the stacks of these threads, or of all if there are none. Equal stacks share their lines.
Task<> printThreadStacks(Context& c, QString ranks, QVector<int> threads);

} // namespace stopline::app
