// The parts of an image's description that do not come from its memory.
#pragma once

#include "replay/agent/past/replay_process.h"
#include "replay/protocol/checkpoint_image.h"

namespace stopline::agent {

/// Waits until this fork of the checkpoint sleeps for its image. Throws ImageError.
[[nodiscard]] CheckpointImage describeCheckpoint(const ReplayProcess& process,
                                                 const trace::CheckpointInfo& checkpoint);
/// Adds what all images of a live rank have in common.
void describeRank(const trace::MappingHeader& header, CheckpointImage& image);

} // namespace stopline::agent
