#include "tracelib/preload/features/inputs/large_files.h"

#include "tracelib/preload/features/files/past.h"
#include "tracelib/preload/logs/data/data_log.h"

namespace stopline::preload {

namespace {

[[noreturn]] void endAtChangedFile(const char* path) {
    dataLog.replayer.end(trace::PastEnd::Failed,
                         "reads %s, which has changed since and is too large for the data log", path);
}

/// The job itself may have overwritten the file since the checkpoint.
template <typename Test>
void requireContents(int fd, Test fits) {
    if (fits()) {
        return;
    }
    const files::Path path = files::pathOfDescriptor(fd);
    const long original = files::openOriginal({AT_FDCWD, path.c_str()});
    if (original < 0 || kernel(SYS_dup3, original, fd, 0) < 0 || !fits()) {
        endAtChangedFile(path.c_str());
    }
    kernel(SYS_close, original);
}

} // namespace

long openLargeFile(files::At at) {
    long fd = files::openOriginal(at);
    fd = fd >= 0 ? fd : kernel(SYS_openat, at.directory, at.path, O_RDONLY);
    if (fd < 0) {
        endAtChangedFile(at.path);
    }
    return fd;
}

void exchangeLargeRead(InputCall& input, int fd, iovec part, off_t offset) {
    const auto hash = [&part] { return trace::contentHash(part.iov_base, part.iov_len); };
    struct {
        off_t offset;
        std::uint64_t hash;
    } source{offset, input.replayed() ? 0 : hash()};
    input.exchange(&source, sizeof source);
    if (!input.replayed()) {
        return;
    }
    requireContents(fd, [&] {
        // Watchpoints do not see the kernel's stores, so the data passes through a buffer.
        std::byte buffer[16 << 10];
        for (std::size_t done = 0; done < part.iov_len;) {
            const long bytes = kernel(SYS_pread64, fd, buffer, std::min(sizeof buffer, part.iov_len - done),
                                      source.offset + toWord(done));
            if (bytes <= 0) {
                return false;
            }
            std::memcpy(static_cast<std::byte*>(part.iov_base) + done, buffer,
                        static_cast<std::size_t>(bytes));
            done += static_cast<std::size_t>(bytes);
        }
        return hash() == source.hash;
    });
}

void requireVersion(int fd, const struct stat& live) {
    requireContents(fd, [&] {
        struct stat now {};
        return kernel(SYS_fstat, fd, &now) == 0 && now.st_size == live.st_size &&
               files::sys::nanoseconds(now.st_mtim) == files::sys::nanoseconds(live.st_mtim);
    });
}

} // namespace stopline::preload
