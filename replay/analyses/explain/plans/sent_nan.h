// The NaN that a call has passed to MPI.
#pragma once

#include "replay/analyses/explain/inquest/trail.h"

namespace stopline::replay {

/// The first one in the call's data. It fails unless those are only floats or only doubles.
Task<PrintedValue> locateSentNan(Inquest& inquest, CallRef call);

} // namespace stopline::replay
