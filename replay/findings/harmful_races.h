#pragma once

#include "replay/findings/evidence.h"
#include "replay/races/races.h"

namespace stopline::replay {

/// Reports a race if another outcome would break the receive.
void examineRace(const Evidence& evidence, const Race& race, FindingList& findings);

} // namespace stopline::replay
