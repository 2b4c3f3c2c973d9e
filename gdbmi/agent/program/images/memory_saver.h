// Reads the memory of a sleeping process into an image.
#pragma once

#include "gdbmi/agent/program/images/own_libraries.h"
#include "gdbmi/agent/protocol/checkpoint_image.h"

#include <functional>
#include <sys/types.h>

namespace stopline::agent {

/// Fills in the image's files, regions and runs, and passes the bytes of the runs to `sink`. The image's
/// entry and controlBytes must be set. Throws ImageError.
void saveMemory(pid_t process, const OwnLibraries& own, CheckpointImage& image,
                const std::function<void(std::string_view)>& sink);

} // namespace stopline::agent
