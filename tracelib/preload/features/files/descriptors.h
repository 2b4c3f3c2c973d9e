// Descriptors whose file is handled at the first read or write instead of at open. Fortran opens every unit
// for reading and writing, so copying at open would copy each input and each log.
#pragma once

#include <atomic>
#include <cstdint>
#include <sys/types.h>

namespace stopline::preload::files {

enum class Watch : std::uint8_t {
    None,
    Unchanged, ///< In the first run, the file is writable and not journaled yet.
    Appending, ///< In the first run, every write so far was beyond the original contents.
    Deferred,  ///< In a replay, a large real file is open read-only until the first write.
};

inline constexpr int kWatchedDescriptors = 4096;
extern std::atomic<Watch> watches[kWatchedDescriptors];

inline Watch watchOf(int fd) {
    return fd >= 0 && fd < kWatchedDescriptors ? watches[fd].load(std::memory_order_acquire) : Watch::None;
}
/// A descriptor beyond the table is handled at once.
void setWatch(int fd, Watch watch);

inline constexpr off_t kCurrentOffset = -1;
void handleRead(int fd);
void handleWrite(int fd, off_t offset);

inline void beforeRead(int fd) {
    if (watchOf(fd) != Watch::None) [[unlikely]] {
        handleRead(fd);
    }
}
inline void beforeWrite(int fd, off_t offset) {
    if (watchOf(fd) != Watch::None) [[unlikely]] {
        handleWrite(fd, offset);
    }
}
/// Call it before access that cannot be followed, through a duplicate, a stream or a mapping.
inline void beforeUnseenAccess(int fd) {
    beforeRead(fd);
    beforeWrite(fd, 0);
}
void beforeTruncate(int fd, off_t length);
void afterTruncate(int fd, off_t length);

/// Makes `fd` refer to `path`, with its own offset.
bool reopen(int fd, const char* path, int flags, off_t offset);

} // namespace stopline::preload::files
