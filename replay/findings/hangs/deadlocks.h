#pragma once

#include "replay/findings/evidence/evidence.h"

namespace stopline::replay {

struct Deadlock {
    QVector<RankId> ranks; ///< that wait for ever; empty if none does
    bool threadMayHelp = false;
    bool probable = false; ///< some of them poll
};

/// Reports the ranks whose calls cannot return, whatever the free ranks do. It looks only at the end of the
/// timeline, so it is quick.
Deadlock findDeadlock(const Evidence& evidence, FindingList& findings);

} // namespace stopline::replay
