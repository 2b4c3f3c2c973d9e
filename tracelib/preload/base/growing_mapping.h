// Maps a file that grows, such as the trace buffer. Only its present size counts against `ulimit -v`.
#pragma once

#include <cstddef>

namespace stopline::preload {

/// Maps the file shared and writable, with free addresses behind it for `mostBytes` in all. Like mmap, it
/// returns MAP_FAILED and sets errno.
void* mapGrowingFile(int descriptor, std::size_t mostBytes);
/// Call it after the file has grown to `bytes`. Returns 0 or an errno.
int extendMapping(void* base, int descriptor, std::size_t bytes);

} // namespace stopline::preload
