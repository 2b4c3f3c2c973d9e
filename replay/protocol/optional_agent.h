#pragma once

namespace stopline::agent {

/// stopline-agent --optional PROGRAM...: an agent that cannot start its rank becomes the program. The job
/// then runs as it would without Stopline.
inline constexpr const char* kOptionalOption = "--optional";

} // namespace stopline::agent
