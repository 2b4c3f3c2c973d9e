#pragma once

#include "replay/seeker/mechanisms/translation/sampling.h"

namespace stopline::translation {

/// Logs the flags, in the form that isTaken() reads.
[[nodiscard]] Sampling::Part flagsPart();

} // namespace stopline::translation
