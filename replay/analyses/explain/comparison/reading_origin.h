// Tells timers from results where no replay of the good run can vary its clocks.
#pragma once

#include "replay/analyses/explain/inquest/trail.h"

namespace stopline::replay {

enum class NearOrigin : std::uint8_t {
    Clock,
    Computation, ///< Its nearest statements read no clock.
    Unknown,
};

Task<NearOrigin> nearOriginOf(Inquest& inquest, OriginChoice value);

} // namespace stopline::replay
