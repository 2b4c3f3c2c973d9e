// The point at which a copy of a checkpoint is saved, and at which a restored process goes on.
#pragma once

#include "tracelib/format/control/checkpoint_control.h"

namespace stopline::preload {

/// Sleeps until the agent kills the process. Returns only in a process that has been restored from its
/// memory. `control` is then the block of the new agent, and the result is the process's slot in it.
trace::CheckpointSlot& awaitRestoration(trace::DataControl& control, trace::ImageControl& image);

/// Saves what the kernel knows of the live process and the agent cannot read from outside. An image of that
/// process needs it.
void saveKernelState();
void saveSignalAction(int number);
void restoreKernelState();

} // namespace stopline::preload
