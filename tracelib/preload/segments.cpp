#include "tracelib/preload/segments.h"

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace stopline::preload {

// Raw system calls bypass this library's own file wrappers.
void listSegments(char mark) {
    const char* listPath = std::getenv(trace::kSegmentListVariable);
    if (listPath == nullptr) {
        return;
    }
    const int savedErrno = errno;
    const long list = syscall(SYS_openat, AT_FDCWD, listPath, O_WRONLY | O_APPEND | O_CLOEXEC);
    const long maps = syscall(SYS_openat, AT_FDCWD, "/proc/self/maps", O_RDONLY | O_CLOEXEC);
    const std::size_t prefix = std::strlen(trace::kSharedMemoryDirectory);
    char chunk[4096];
    char entry[512] = {mark};
    std::size_t length = 1;
    for (long got = 0; (got = syscall(SYS_read, maps, chunk, sizeof chunk)) > 0;) {
        for (long i = 0; i < got; ++i) {
            if ((length > 1 || chunk[i] == '/') && length < sizeof entry) {
                entry[length++] = chunk[i];
            }
            if (chunk[i] != '\n') {
                continue;
            }
            if (length > prefix && length < sizeof entry &&
                std::memcmp(entry + 1, trace::kSharedMemoryDirectory, prefix) == 0) {
                syscall(SYS_write, list, entry, length);
            }
            length = 1;
        }
    }
    syscall(SYS_close, maps);
    syscall(SYS_close, list);
    errno = savedErrno;
}

void listSegment(const char* name) {
    const char* listPath = std::getenv(trace::kSegmentListVariable);
    if (listPath == nullptr) {
        return;
    }
    const int savedErrno = errno;
    char entry[512];
    std::snprintf(entry, sizeof entry, "%c%s%s\n", trace::kMappedAfterInit, trace::kSharedMemoryDirectory,
                  name);
    const long list = syscall(SYS_openat, AT_FDCWD, listPath, O_WRONLY | O_APPEND | O_CLOEXEC);
    syscall(SYS_write, list, entry, std::strlen(entry));
    syscall(SYS_close, list);
    errno = savedErrno;
}

} // namespace stopline::preload
