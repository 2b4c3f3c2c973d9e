#pragma once

#include "replay/seeker/mechanisms/translation/x86_64/source_instruction.h"

#include <functional>

namespace stopline::translation {

struct Translation;

/// Emits `body` for each lane of a masked access, a gather or a scatter. It runs if the lane is selected,
/// with the lane's address in `scratch`, and may change that register and the flags.
void forEachLane(Translation& translation, const SourceInstruction& one, Register scratch,
                 const std::function<void()>& body);
/// Loads the address that the instruction accesses; within forEachLane(), that of the lane.
void loadAccessed(Translation& translation, const SourceInstruction& one, Register to);

} // namespace stopline::translation
