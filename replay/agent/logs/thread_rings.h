// The latest steps of a rank's threads are only in their rings, and not yet in the data log.
#pragma once

#include "replay/protocol/checkpoint_image.h"
#include "tracelib/format/control/checkpoint_control.h"

namespace stopline::agent {

/// It leaves out the ring of a thread that never pauses for as long as a copy takes.
[[nodiscard]] std::vector<ImageRing> copyThreadRings(const trace::DataControl& control);
/// Throws ImageError.
void restoreThreadRings(const std::vector<ImageRing>& rings, trace::DataControl& control);

} // namespace stopline::agent
