// A module that reaches MPI directly leaves gaps in its rank's trace.
#pragma once

#include "replay/analyses/checks/findings/evidence/evidence.h"

namespace stopline::replay {

class CheckResults;

[[nodiscard]] bool hasUnrecordedCalls(const Evidence& evidence);
/// If there are gaps, replaces the findings that rely on a complete trace by a note.
void allowForUnrecordedCalls(const std::vector<CheckResults>& results, FindingList& findings);

} // namespace stopline::replay
