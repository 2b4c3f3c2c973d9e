// Changes the program's code while its threads run.
#pragma once

#include "tracelib/machine/detour.h"
#include "tracelib/preload/base/kernel.h"

namespace stopline::preload {

/// See machine::swapInstruction(). It also changes nothing if the kernel forbids writable code.
void replaceRunningInstruction(Word site, machine::Code before, machine::Code after);

} // namespace stopline::preload
