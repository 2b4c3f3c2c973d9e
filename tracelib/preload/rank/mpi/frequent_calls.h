// The data log's stages are compiled once for all MPI functions, and once more for each frequent one, whose
// description is then a constant. FREQUENT in call_specs.py lists those functions.
#pragma once

#include "tracelib/preload/rank/mpi/call.h"

namespace stopline::preload {

/// As the template argument of a stage, this selects the version for all functions.
inline constexpr const CallSpec* kAnyFunction = nullptr;

// This defines their descriptions, and STOPLINE_STAGE_VERSIONS(X), which calls X with each template argument.
#include "frequent_calls.inc"

} // namespace stopline::preload
