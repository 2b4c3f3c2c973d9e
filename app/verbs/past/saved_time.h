// Says which part of the run a flight recording has saved.
#pragma once

#include "app/dispatch/context.h"

namespace stopline::app {

/// Removes the places that restored ranks cannot reach, so that those ranks stay where they are. The place of
/// `subject` remains, and its move is refused.
void keepToSavedTime(Context& c, RankId subject, std::vector<std::optional<replay::Place>>& places);
/// Prints the saved time in seconds, and in time steps if they are known. It prints nothing unless the rank
/// is restored.
void printSavedTime(Context& c, RankId rank);
/// Does the same after a chain that has ended at an unknown write. It looks for the time steps first.
/// `expression` is that with which the chain has begun, if the command has begun it.
Task<> printSavedTimeOfChain(Context& c, QString expression);

} // namespace stopline::app
