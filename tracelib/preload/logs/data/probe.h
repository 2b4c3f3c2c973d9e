// The library's part in a probe. See tracelib/format/control/checkpoint_control.h.
#pragma once

#include "tracelib/format/control/probe_control.h"
#include "tracelib/preload/logs/data/effects.h"

namespace stopline::preload {

/// Stops for the seeker. It can return in a fork, which has another control block.
void trapProbe(trace::ProbeControl& control, trace::ProbeTrap why);
/// Waits until the seeker traces this process.
void startProbe(trace::ReplayControl& replay);
/// `mpiIsReady` says that MPI was initialised in the checkpoint, so it can describe its predefined datatypes.
trace::CallFacts describeForProbe(const LoggedCall& call, LogState& state, bool mpiIsReady);
/// It takes no lock, because a checkpoint may have been made inside stdio.
void makeStdoutLineBuffered();

} // namespace stopline::preload
