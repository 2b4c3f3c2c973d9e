// The library's part of a rank's final state. The agent reads that state from the stopped live process, so
// the live rank only keeps ready what cannot be read from outside.
#pragma once

#include "tracelib/format/control/checkpoint_control.h"

namespace stopline::preload {

using FinalStateEntry = trace::FinalStateResult (*)(const trace::FinalStateRequest& request);

/// Call it in a rank under the flight recorder, once the library has installed its signal handlers.
void prepareFinalState(trace::DataControl& control, FinalStateEntry entry);
/// Call it when the program has set the action of this signal. That has to be the kernel's action during this
/// call.
void noteProgramsAction(int number);

/// Keeps the restored process from having effects outside. With the result Runs, the caller makes it a
/// replay.
[[nodiscard]] trace::FinalStateResult confineFinalState(const trace::FinalStateRequest& request);
void renameRestoredThreads(const trace::FinalStateRequest& request);

} // namespace stopline::preload
