#pragma once

#include "replay/analyses/checks/findings/evidence/evidence.h"

namespace stopline::replay {

/// Reports processes of one launcher that have each started MPI alone. No message of such a job is checked.
void findLoneWorlds(const Evidence& evidence, FindingList& findings);

} // namespace stopline::replay
