#pragma once

#include "tracelib/format/control/checkpoint_control.h"

namespace stopline::agent {

/// Has a checkpoint fork a past process, and waits for that. The agent and the seeker take turns. False if
/// the checkpoint has ended or does not answer.
bool requestFork(trace::CheckpointSlot& checkpoint, std::uint32_t request);

} // namespace stopline::agent
