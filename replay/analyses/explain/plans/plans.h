// One plan for each symptom, each in a file of its own. A plan does nothing unless the run has its symptom.
#pragma once

#include "replay/analyses/explain/inquest/trail.h"

namespace stopline::replay {

/// Gathers the facts, and tries the plans until one has a result.
Task<> followPlans(Inquest& inquest);

Task<> explainDifference(Inquest& inquest);
Task<> explainAgainstFolder(Inquest& inquest);
Task<> explainFailure(Inquest& inquest);
Task<> explainDeadlock(Inquest& inquest);
Task<> explainNan(Inquest& inquest);
Task<> explainMisuse(Inquest& inquest);
Task<> explainLoop(Inquest& inquest);
Task<> explainNumber(Inquest& inquest);

/// Returns true for a near match of two collectives that MPI has matched, but which come from different
/// stacks.
[[nodiscard]] bool hasMatchedCalls(const Timeline& timeline, const Finding& finding);

/// These two add symptoms beside the explained one. They follow no chain.
void listOtherMisuse(Inquest& inquest);
Task<> listOtherNan(Inquest& inquest);

/// Adds the origin of a NaN or an infinity that the program has printed or tested.
Task<> followNan(Inquest& inquest, const PrintedValue& printed, bool isBinary = false);
/// Adds the computation of a wrong number, without a good run.
Task<> followNumber(Inquest& inquest, const Result<PrintedValue>& printed);

} // namespace stopline::replay
