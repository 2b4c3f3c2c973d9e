#pragma once

#include "replay/protocol/checkpoint_image.h"

#include <sys/types.h>

namespace stopline::agent {

/// Reads from /proc what an image needs besides the memory. Throws ImageError.
[[nodiscard]] ImageProcess describeProcess(pid_t process);
/// Works like describeProcess(), but keeps only the descriptors that a checkpoint would have. The others get
/// no path.
[[nodiscard]] ImageProcess describeLiveProcess(pid_t process);

} // namespace stopline::agent
