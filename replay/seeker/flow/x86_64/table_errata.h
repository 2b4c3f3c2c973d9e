#pragma once

#include "replay/seeker/flow/instruction.h"

namespace stopline::flow {

/// Corrects the accesses, sizes and flags that the tables of Capstone 4 and 5 have wrong. The test
/// DecoderTables compares the results with Zydis.
void correctTableErrors(Instruction& instruction);

} // namespace stopline::flow
