// The list of shared-memory files that a rank writes for its agent. Each line is one of the marks below and a
// path.
#pragma once

namespace stopline::trace {

inline constexpr const char* kSegmentListVariable = "STOPLINE_SEGMENTS";
inline constexpr const char* kSharedMemoryDirectory = "/dev/shm/";
inline constexpr char kMappedBeforeInit = '-';
inline constexpr char kMappedAfterInit = '+';

} // namespace stopline::trace
