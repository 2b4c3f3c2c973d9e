// What an image needs of the host that restores it.
#pragma once

#include "gdbmi/host/agent_mpi.h"
#include "gdbmi/protocol/checkpoint_image.h"

namespace stopline::agent {

/// The build id or, without one, a hash of the contents. Empty if the path is no readable regular file.
[[nodiscard]] std::string fileIdentity(const std::string& path);

/// Nothing if this host can run the image. The text completes "rank N cannot be restored, because ...".
/// `libraries` is the directory of this installation's preload libraries.
[[nodiscard]] std::optional<FaultText> findUnmetNeed(const CheckpointImage& image,
                                                     const std::string& libraries);

} // namespace stopline::agent
