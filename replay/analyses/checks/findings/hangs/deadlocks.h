#pragma once

#include "replay/analyses/checks/findings/evidence/evidence.h"

namespace stopline::replay {

/// The result of findDeadlock().
struct Deadlock {
    QVector<RankId> ranks; ///< The ranks that wait for ever. It is empty if none does.
    bool threadMayHelp = false;
    bool probable = false; ///< It is true if some of them poll.
    /// Something other than MPI can end a polling loop. The job may be correct, so it must not be ended.
    bool mayResolve = false;
};

/// Reports the ranks whose calls cannot return, whatever the free ranks do. It looks only at the end of the
/// timeline, so it is quick.
Deadlock findDeadlock(const Evidence& evidence, FindingList& findings);
/// Returns true if a receive from any source has lately got a message, so the rank means to use that
/// wildcard. Otherwise it may have computed a source of -1.
[[nodiscard]] bool usesWildcards(const Timeline& timeline, RankId rank);

} // namespace stopline::replay
