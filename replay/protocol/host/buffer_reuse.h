#pragma once

#include <malloc.h>

namespace stopline::agent {

/// For a process that passes a data log on. glibc otherwise returns the buffers of each piece to the kernel,
/// and the page faults for the next piece cost more than copying it.
inline void keepFreedBuffers() {
    constexpr int kLargestBuffer = 8 << 20;
    ::mallopt(M_MMAP_THRESHOLD, kLargestBuffer);
    ::mallopt(M_TRIM_THRESHOLD, 2 * kLargestBuffer);
}

} // namespace stopline::agent
