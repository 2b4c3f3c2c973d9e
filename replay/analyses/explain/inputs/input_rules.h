// The parts of an answer that concern the job's input and its memory. See resources/docs/internals/inputs.md.
#pragma once

#include "replay/analyses/explain/inquest/inquest.h"

namespace stopline::replay {

/// Compares the input with that of the good run. Returns true if the runs must not be compared any further,
/// because the input accounts for their difference.
Task<bool> explainChangedInput(Inquest& inquest);
/// Lists the keys of the input that the program does not know.
Task<> explainUnknownKeys(Inquest& inquest);
/// The plan for a rank that fails while it reads a file.
Task<> explainFailedRead(Inquest& inquest);
/// The plan for a failed allocation or a killed rank.
Task<> explainLackOfMemory(Inquest& inquest);
/// Adds the inputs behind the first lead as a fact, once.
Task<> nameInputsOfLead(Inquest& inquest);

} // namespace stopline::replay
