#pragma once

#include "gdbmi/probe/probe.h"

namespace stopline::seek {

/// The address at which the followed thread counts its logged steps, such as locks and tasks. It is the same
/// in all processes of the rank. 0 if the preloaded library is too old to tell it.
[[nodiscard]] Address stepCounterOf(Probe& probe);

} // namespace stopline::seek
