// The NaN that a call has passed to MPI.
#pragma once

#include "replay/analyses/explain/inquest/trail.h"

namespace stopline::replay {

/// Finds the first NaN in the call's data. It fails unless the data are only floats or only doubles.
Task<PrintedValue> locateSentNan(Inquest& inquest, CallRef call);

} // namespace stopline::replay
