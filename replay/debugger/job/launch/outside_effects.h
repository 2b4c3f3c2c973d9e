#pragma once

#include "replay/debugger/job/launch_spec.h"

namespace stopline::replay {

/// Sentences about the effects of a re-execution that the file store cannot hold back. A re-execution can
/// reach new code, so they depend on what the job is able to do, and not on what it has done. Empty for a
/// program that calls nothing but MPI and harmless functions of its language's runtime.
[[nodiscard]] QString outsideEffectsOf(const LaunchSpec& spec);

} // namespace stopline::replay
