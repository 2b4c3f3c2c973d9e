// Replaces an instruction that other threads may be running.
#pragma once

#include "tracelib/machine/detour.h"

namespace stopline::machine {

/// The code must be writable, and both instructions equally long. `synchronize` makes all threads fetch their
/// code again. False if nothing has changed: the memory differs from `before`, or its alignment does not fit.
bool swapInstruction(std::intptr_t site, Code before, Code after, void (*synchronize)());

} // namespace stopline::machine
