// Under the flight recorder, a rank without checks still logs the stack of its failure.
#pragma once

namespace stopline::preload {

void startEndStacks();
/// Call it at an abort, a fatal MPI error or an early exit. It does nothing before startEndStacks().
void noteUncheckedEndStack();

} // namespace stopline::preload
