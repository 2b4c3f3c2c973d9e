#pragma once

#include "replay/seeker/mechanisms/translation/tap.h"

namespace stopline::translation {

struct Translation;

/// These two need all registers of the program in their places, and leave them and the flags unchanged.
void writeTap(Translation& translation, const Tap& tap);
void writeGoal(Translation& translation, std::size_t index);

} // namespace stopline::translation
