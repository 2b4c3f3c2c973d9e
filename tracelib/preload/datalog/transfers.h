// The parts of a rank's memory that a call sends and fills.
#pragma once

#include "tracelib/preload/datalog/effects.h"

namespace stopline::preload {

/// Appends the Sent, then the Received or Produced effects of a call that succeeded, without hashes and
/// positions. Data that the call overwrites in place is not listed as sent. False for an unknown datatype.
bool describeTransfers(const LoggedCall& call, EffectList& effects);

/// Before the call: appends a complete Sent effect for the start of the data that it will overwrite.
void hashInPlaceData(const LoggedCall& call, EffectList& effects);

} // namespace stopline::preload
