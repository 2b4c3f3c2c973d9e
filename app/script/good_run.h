#pragma once

#include "replay/job/launch_spec.h"

namespace stopline::app {

/// Where `keep-good` keeps the good run of this program. The file need not exist.
[[nodiscard]] QString goodRunPath(const replay::LaunchSpec& launch);

} // namespace stopline::app
