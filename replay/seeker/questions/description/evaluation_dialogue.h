// Evaluates expressions with accessors for gdb. gdb only finds the variables and reads the memory. The other
// side is expressions/dialogue.py, and resources/docs/internals/accessors.md has the protocol.
#pragma once

#include "replay/seeker/mechanisms/expression/scope.h"

namespace stopline::description {

/// Answers the requests on standard input, until it ends or stays idle for a few seconds.
void holdDialogue(const expression::Scope& scope);

} // namespace stopline::description
