// One rule for each symptom, each in the file of its name. A rule does nothing unless the run has its
// symptom.
#pragma once

#include "replay/session/explain/inquest.h"

namespace stopline::replay {

Task<> explainDifference(Inquest& inquest);
Task<> explainFailure(Inquest& inquest);
Task<> explainDeadlock(Inquest& inquest);
Task<> explainNan(Inquest& inquest);
Task<> explainMisuse(Inquest& inquest);
Task<> explainLoop(Inquest& inquest);
Task<> explainNumber(Inquest& inquest);

} // namespace stopline::replay
