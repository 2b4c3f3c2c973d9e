#include "tracelib/preload/features/inputs/file_copies.h"

#include "tracelib/files/store.h"
#include "tracelib/preload/base/keep_errno.h"
#include "tracelib/preload/features/inputs/logged_descriptors.h"
#include "tracelib/preload/logs/data/copy_names.h"
#include "tracelib/preload/logs/data/varied_replay.h"

#include <algorithm>
#include <atomic>
#include <fcntl.h>

namespace stopline::preload::copies {

namespace {

constinit std::atomic<int> accountDescriptor{-1};

bool mayHaveCopy(int fd) {
    return variedReplay.isOn() && fd >= 0 && loggedDescriptors.kindOf(fd) == LoggedDescriptors::Kind::File;
}

files::Path copyOf(files::At at) {
    const KeepErrno keep;
    if (at.path[0] == '/' || at.directory == AT_FDCWD) {
        return pathOf(numberOf(at.path));
    }
    return pathOf(numberOf(files::pathOfDescriptor(at.directory).descend(at.path).c_str()));
}

[[gnu::noinline]] void attachCopy(int fd, files::At at, int flags) {
    const files::Path copy = copyOf(at);
    const long file =
        kernel(SYS_openat, AT_FDCWD, copy.c_str(), O_RDWR | O_CREAT | (flags & (O_TRUNC | O_APPEND)), 0600);
    kernel(SYS_dup3, file, fd, 0);
    kernel(SYS_close, file);
    if ((flags & (O_TRUNC | O_EXCL)) != 0) {
        addLink(copy, trace::varied::kWholeSuffix, ".");
    }
}

/// A program may keep the checksum of its log. The copy has holes for the contents that the rank did not
/// write.
[[gnu::noinline]] void readBack(int fd, std::span<char> bytes, long position) {
    char part[1024];
    for (long size = 0;
         (size = kernel(SYS_pread64, fd, part, std::min(sizeof part, bytes.size()), position)) > 0;
         position += size) {
        std::transform(part, part + size, bytes.begin(), bytes.begin(),
                       [](char own, char logged) { return own != 0 ? own : logged; });
        bytes = bytes.subspan(std::size_t(size));
    }
}

} // namespace

void opened(int fd, files::At at, int flags) {
    if (!mayHaveCopy(fd) || at.path == nullptr) {
        return;
    }
    const std::string_view path = at.path;
    if (path.starts_with("/proc/") &&
        (files::nameOf(path).starts_with("stat") || path.ends_with("/meminfo"))) {
        accountDescriptor = fd;
    } else if (accountDescriptor == fd) {
        accountDescriptor = -1;
    }
    if ((flags & O_ACCMODE) != O_RDONLY && !path.starts_with("/dev/")) {
        attachCopy(fd, at, flags);
    }
}

[[gnu::noinline]] void renamed(files::At from, files::At to) {
    if (variedReplay.isOn()) {
        kernel(SYS_renameat, AT_FDCWD, copyOf(from).c_str(), AT_FDCWD, copyOf(to).c_str());
        addLink(copyOf(to), trace::varied::kWholeSuffix, ".");
    }
}

void truncated(int fd, long length) {
    if (mayHaveCopy(fd)) {
        kernel(SYS_ftruncate, fd, length);
    }
}

void sought(int fd, long position) {
    if (mayHaveCopy(fd)) {
        kernel(SYS_lseek, fd, position, SEEK_SET);
    }
}

void read(int fd, std::span<char> bytes) {
    if (!mayHaveCopy(fd)) {
        return;
    }
    const long end = kernel(SYS_lseek, fd, bytes.size(), SEEK_CUR);
    if (variedReplay.varies() && (kernel(SYS_fcntl, fd, F_GETFL) & O_APPEND) == 0) {
        readBack(fd, bytes, end - std::ssize(bytes));
    }
    for (char& one : fd == accountDescriptor && variedReplay.variesInputs() ? bytes : std::span<char>()) {
        one = one >= '0' && one <= '9' ? char('1' + (one - '0') % 9) : one;
    }
}

} // namespace stopline::preload::copies
