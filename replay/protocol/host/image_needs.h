// What an image needs of the host that restores it.
#pragma once

#include "replay/protocol/checkpoint_image.h"
#include "replay/protocol/host/agent_mpi.h"

namespace stopline::agent {

/// The build id or, without one, a hash of the contents. Empty if the path is no readable regular file.
[[nodiscard]] std::string fileIdentity(const std::string& path);

/// Where an image's files may be, apart from their recorded paths.
struct ImagePlaces {
    std::string libraries; ///< the directory of this installation's preload libraries
    std::string program;   ///< empty, or a copy of the program. Libraries are also looked for beside it
};

/// A file with the identity of `file`. Empty if there is none.
[[nodiscard]] std::string findImageFile(const CheckpointImage& image, const ImageFile& file,
                                        const ImagePlaces& places);

/// Nothing if this host can run the image. The text completes "rank N cannot be restored, because ...".
/// `carried` are the files of the save's newest image.
[[nodiscard]] std::optional<FaultText> findUnmetNeed(const CheckpointImage& image,
                                                     const std::vector<CarriedFile>& carried,
                                                     const ImagePlaces& places);

/// The image is a final state, and this host has its program. That suffices for stacks and variables.
[[nodiscard]] bool canShowFinalState(const CheckpointImage& image, const ImagePlaces& places);

} // namespace stopline::agent
