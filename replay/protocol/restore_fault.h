#pragma once

namespace stopline::agent {

/// The code of the fault with which an agent ends when none of its rank's images can be restored.
inline constexpr const char* kUnrestoredCode = "image-unrestored";

} // namespace stopline::agent
