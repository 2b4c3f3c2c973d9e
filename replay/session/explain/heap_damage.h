// A rank that fails inside malloc or free has usually damaged the allocator's records before.
#pragma once

#include "replay/session/explain/inquest.h"

namespace stopline::replay {

/// The function of the allocator in which a signal has stopped the failed rank. Empty if it is elsewhere.
Task<QString> allocatorOfFailure(Inquest& inquest);

/// The finding is a write of the failed rank to heap memory that it does not own, or an invalid release.
[[nodiscard]] bool damagesHeapOfFailedRank(const Inquest& inquest, const Finding& finding);

} // namespace stopline::replay
