// The place of a stream of the data log in its file. Old data is normally released by punching holes. On a
// file system without them the file is a ring of `ringBytes`, a multiple of the page size; otherwise that is
// 0.
#pragma once

#include <algorithm>
#include <cstdint>
#include <sys/mman.h>

namespace stopline::trace {

/// Calls `visit(offset in the file, bytes done, bytes)` for the contiguous parts of a range of the stream.
template <typename Visit>
void forEachFilePart(std::uint64_t position, std::uint64_t size, std::uint64_t ringBytes, Visit visit) {
    for (std::uint64_t done = 0; done < size;) {
        const std::uint64_t offset = ringBytes == 0 ? position : (position + done) % ringBytes;
        const std::uint64_t bytes = ringBytes == 0 ? size : std::min(size - done, ringBytes - offset);
        visit(offset, done, bytes);
        done += bytes;
    }
}

/// Returns the least size of a file that holds a stream of `size` bytes.
[[nodiscard]] constexpr std::uint64_t fileBytesOf(std::uint64_t size, std::uint64_t ringBytes) {
    return ringBytes == 0 ? size : std::min(size, ringBytes);
}

/// Rearranges a read-only mapping of the first `size` bytes of a file, so that it shows the stream by
/// position. `map` works like mmap. Returns false on failure.
template <typename Map>
bool unrollRing(const void* mapping, std::uint64_t size, std::uint64_t ringBytes, int file, Map map) {
    if (ringBytes == 0 || size <= ringBytes) {
        return true;
    }
    char* const start = static_cast<char*>(const_cast<void*>(mapping));
    bool done =
        map(start, size, PROT_READ, MAP_FIXED | MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0) == start;
    for (std::uint64_t lap = (size / ringBytes - 1) * ringBytes; done && lap < size; lap += ringBytes) {
        done = map(start + lap, std::min(ringBytes, size - lap), PROT_READ, MAP_FIXED | MAP_SHARED, file,
                   0) == start + lap;
    }
    return done;
}

} // namespace stopline::trace
