#pragma once

#include <QLatin1StringView>

namespace stopline::replay {

/// The PastValues::axis of values that were read at the starts of time steps.
inline constexpr QLatin1StringView kStepAxis("time step");

} // namespace stopline::replay
