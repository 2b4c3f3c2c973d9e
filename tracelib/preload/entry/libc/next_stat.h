// The definitions of stat and its relatives that follow ours. Before version 2.33, glibc exports only the
// variants that take the version of the structure.
#pragma once

#include "tracelib/preload/base/interpose.h"

#include <cstring>
#include <gnu/libc-version.h>
#include <sys/stat.h>

// NOLINTBEGIN(bugprone-reserved-identifier,readability-redundant-declaration): newer headers lack them
STOPLINE_EXPORT int __xstat(int, const char*, struct stat*) noexcept;
STOPLINE_EXPORT int __lxstat(int, const char*, struct stat*) noexcept;
STOPLINE_EXPORT int __fxstat(int, int, struct stat*) noexcept;
STOPLINE_EXPORT int __fxstatat(int, int, const char*, struct stat*, int) noexcept;
// NOLINTEND(bugprone-reserved-identifier,readability-redundant-declaration)

namespace stopline::preload::files {

inline bool libcExportsStat() {
    return strverscmp(gnu_get_libc_version(), "2.33") >= 0;
}

static inline int nextStat(const char* path, struct stat* status) {
    return libcExportsStat() ? STOPLINE_NEXT(stat)(path, status)
                             : STOPLINE_NEXT(__xstat)(machine::kStatVersion, path, status);
}

static inline int nextLstat(const char* path, struct stat* status) {
    return libcExportsStat() ? STOPLINE_NEXT(lstat)(path, status)
                             : STOPLINE_NEXT(__lxstat)(machine::kStatVersion, path, status);
}

static inline int nextFstat(int fd, struct stat* status) {
    return libcExportsStat() ? STOPLINE_NEXT(fstat)(fd, status)
                             : STOPLINE_NEXT(__fxstat)(machine::kStatVersion, fd, status);
}

static inline int nextFstatat(int directory, const char* path, struct stat* status, int flags) {
    return libcExportsStat()
               ? STOPLINE_NEXT(fstatat)(directory, path, status, flags)
               : STOPLINE_NEXT(__fxstatat)(machine::kStatVersion, directory, path, status, flags);
}

} // namespace stopline::preload::files
