#include "tracelib/files/disk_space.h"

#include "tracelib/files/mapped_claims.h"

#include <algorithm>
#include <linux/magic.h>
#include <sys/vfs.h>

namespace stopline::files {

DiskSpace DiskSpace::of(const char* path) {
    DiskSpace space;
    sys::Status file;
    struct statfs system {};
    if (syscall(SYS_newfstatat, AT_FDCWD, path, &file, 0) != 0 || syscall(SYS_statfs, path, &system) != 0) {
        return space;
    }
    space.device = file.st_dev;
    space.isInMemory = system.f_type == TMPFS_MAGIC || system.f_type == RAMFS_MAGIC;
    if (system.f_blocks != 0) {
        space.capacity = system.f_blocks * static_cast<std::uint64_t>(system.f_bsize);
        space.freeBytes = system.f_bavail * static_cast<std::uint64_t>(system.f_bsize);
    }
    if (system.f_files != 0) {
        space.freeInodes = std::min<std::uint64_t>(system.f_ffree, kUnknown);
    }
    return space;
}

std::uint64_t DiskSpace::unclaimedBytes(const Store* store) const {
    const std::uint64_t claimed = store != nullptr ? MappedClaims(*store).bytesOn(device, capacity) : 0;
    return freeBytes - std::min(freeBytes, claimed);
}

} // namespace stopline::files
