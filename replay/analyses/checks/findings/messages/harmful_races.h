#pragma once

#include "replay/analyses/checks/findings/evidence/evidence.h"
#include "replay/model/message_races/races.h"

namespace stopline::replay {

/// Reports a race if another outcome would break the receive.
/// No message to the race's rank is larger than `largestBytes`.
void examineRace(const Evidence& evidence, const Race& race, std::uint64_t largestBytes,
                 FindingList& findings);
/// Reports a wildcard receive that failed on another message than the one probed. It is no race to the
/// analysis, because it never completed.
void examineFailedReceive(const Evidence& evidence, const Message& message, FindingList& findings);

} // namespace stopline::replay
