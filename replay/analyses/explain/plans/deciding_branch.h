// The branch at which a rank has turned away from a call that another one waits for.
#pragma once

#include "replay/analyses/explain/inquest/inquest.h"
#include "replay/analyses/explain/plans/omissions.h"

namespace stopline::replay {

/// Asks `why` about the lines that lead to each missing call, and adds a lead for the first one that a branch
/// explains. Returns true in that case.
Task<bool> addDecidingBranch(Inquest& inquest, std::vector<Omission> omissions);
/// Adds a lead if a rank waits for one more message of a series than its partner has made. No single branch
/// need decide that.
Task<> addEndOfMessages(Inquest& inquest, std::vector<Omission> omissions);

} // namespace stopline::replay
