#pragma once

#include "replay/debugger/job/launch_spec.h"

namespace stopline::replay {

/// Whether the launcher starts all ranks as its own descendants. Only such a job can be contained.
[[nodiscard]] bool staysOnThisHost(const LaunchSpec& launch);

} // namespace stopline::replay
