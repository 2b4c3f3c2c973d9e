#pragma once

#include "replay/debugger/job/launch_spec.h"

namespace stopline::app {

/// Returns the absolute path of the launched program, or empty if it is not found.
[[nodiscard]] QString programPath(const replay::LaunchSpec& launch);

} // namespace stopline::app
