// The first part of an answer: the program's messages, its stacks and their values. It needs no checkpoints.
#pragma once

#include "replay/analyses/explain/inquest/inquest.h"

namespace stopline::replay {

/// Adds the facts about the inquest's ending. The ranks must stand in the present.
Task<> gatherFacts(Inquest& inquest);

} // namespace stopline::replay
