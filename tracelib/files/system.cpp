#include "tracelib/files/system.h"

#include <algorithm>

namespace stopline::files::sys {

FixedText<32> descriptorLink(int fd) {
    char digits[12];
    std::size_t first = sizeof digits;
    auto rest = static_cast<unsigned>(fd);
    do {
        digits[--first] = static_cast<char>('0' + rest % 10);
        rest /= 10;
    } while (rest != 0);
    return FixedText<32>("/proc/self/fd/") << std::string_view(digits + first, sizeof digits - first);
}

bool copyBytes(int from, int to, std::uint64_t bytes) {
    if (!fitsSizeLimit(bytes)) {
        errno = EFBIG;
        return false;
    }
    bool sameFileSystem = true;
    for (off_t offset = 0; static_cast<std::uint64_t>(offset) < bytes;) {
        const std::uint64_t left = bytes - static_cast<std::uint64_t>(offset);
        const long copied = sameFileSystem ? syscall(SYS_copy_file_range, from, &offset, to, nullptr, left, 0)
                                           : syscall(SYS_sendfile, to, from, &offset, left);
        if (copied > 0 || (copied < 0 && errno == EINTR)) {
            continue;
        }
        if (!sameFileSystem) {
            errno = copied == 0 ? ENODATA : errno;
            return false;
        }
        sameFileSystem = false;
    }
    return true;
}

void setAttributes(int fd, mode_t mode, std::int64_t modifiedNs) {
    const timespec times[] = {{0, UTIME_OMIT}, {modifiedNs / 1'000'000'000, modifiedNs % 1'000'000'000}};
    syscall(SYS_fchmod, fd, mode & ACCESSPERMS);
    syscall(SYS_utimensat, fd, nullptr, times, 0);
}

std::uint32_t sampleHash(int fd, std::uint64_t bytes) {
    char block[1024];
    const std::uint64_t length = std::min<std::uint64_t>(bytes, sizeof block);
    std::uint64_t hash = 1;
    for (const std::uint64_t offset : {std::uint64_t{0}, bytes - length}) {
        if (syscall(SYS_pread64, fd, block, length, offset) != static_cast<long>(length)) {
            return 0;
        }
        hash = hashOf({block, length}, hash);
    }
    return static_cast<std::uint32_t>(hash ^ hash >> 32U) | 1U;
}

void eraseTree(const StorePath& path) {
    if (erase(path.c_str()) || (errno != ENOTEMPTY && errno != EEXIST)) {
        return;
    }
    forEachName(path.c_str(), [&](const char* name) { eraseTree(StorePath(path).descend(name)); });
    erase(path.c_str());
}

} // namespace stopline::files::sys
