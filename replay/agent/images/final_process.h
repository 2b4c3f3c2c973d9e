// Turns the restored memory of a final state into a stopped process with all its threads.
#pragma once

#include "replay/agent/images/blank_process.h"
#include "replay/protocol/flight_protocol.h"
#include "replay/protocol/host/agent_mapping.h"
#include "tracelib/format/control/checkpoint_control.h"

namespace stopline::agent {

/// The process stands in for the live rank, and waits at its gate. It can have no effect outside itself.
/// `obstacle` is empty, or why this host must not run its code. Throws ImageError.
[[nodiscard]] flight::FinalStop startFinalProcess(BlankProcess& process, const CheckpointImage& image,
                                                  const std::string& obstacle, trace::DataControl& control,
                                                  Mapping& mapping);

} // namespace stopline::agent
