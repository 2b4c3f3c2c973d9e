#include "tracelib/preload/features/inputs/descriptors.h"

#include "tracelib/format/control/timeout_report.h"
#include "tracelib/preload/base/agent_access.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/features/inputs/logged_descriptors.h"

#include <cstdio>
#include <fcntl.h>
#include <string_view>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

namespace stopline::preload {

namespace {

/// Tells a disconnected descriptor from a /dev/null of the program.
constexpr int kDisconnectedFlags = O_RDWR | O_DSYNC;

/// Of the files that are not logged. Those beyond the table are disconnected.
constinit long unloggedOffsets[1024] = {};

constinit std::atomic<const trace::CheckpointSlot*> sharingSlot = nullptr;

/// /dev/null, /dev/zero and the random devices.
bool isMemoryDevice(const struct stat& status) {
    return S_ISCHR(status.st_mode) && major(status.st_rdev) == 1;
}

/// Shared memory and kernel files look like regular files, but change by themselves.
bool isOrdinaryFile(int number, const struct stat& status) {
    char link[32];
    char target[16] = {};
    std::snprintf(link, sizeof link, "/proc/self/fd/%d", number);
    kernel(SYS_readlinkat, AT_FDCWD, link, target, sizeof target - 1);
    const std::string_view path = target;
    return number > STDERR_FILENO && (S_ISREG(status.st_mode) || S_ISDIR(status.st_mode)) &&
           !path.starts_with("/dev/") && !path.starts_with("/memfd:") && !path.starts_with("/proc/") &&
           !path.starts_with("/sys/");
}

bool replaceDescriptor(int number, long by) {
    const int flags = kernel(SYS_fcntl, number, F_GETFD) == FD_CLOEXEC ? O_CLOEXEC : 0;
    const bool done = by >= 0 && kernel(SYS_dup3, by, number, flags) >= 0;
    kernel(SYS_close, by);
    return done;
}

} // namespace

void noteSharedDescriptors(const trace::CheckpointSlot* slot) {
    sharingSlot = slot;
}

void awaitOwnDescriptors() {
    constexpr std::int64_t kPatienceNs = 2'000'000'000; // the copy may have been killed
    const trace::CheckpointSlot* slot = sharingSlot.load();
    if (slot == nullptr) {
        return;
    }
    const timespec pause{0, 100'000};
    for (const std::int64_t deadline = kernelTime() + kPatienceNs;
         slot->state.load() == trace::CheckpointSlot::State::Claimed;) {
        if (kernelTime() >= deadline) {
            trace::reportTimeout("the descriptors of a checkpoint");
            break;
        }
        kernel(SYS_nanosleep, &pause, 0);
    }
    sharingSlot.compare_exchange_strong(slot, nullptr);
}

void noteDescriptorOffsets() {
    NumberedEntries list("/proc/self/fd");
    for (int number = list.next(); number >= 0 && number < std::ssize(unloggedOffsets);
         number = list.next()) {
        if (loggedDescriptors.kindOf(number) == LoggedDescriptors::Kind::Unlogged) {
            unloggedOffsets[number] = kernel(SYS_lseek, number, 0, SEEK_CUR);
        }
    }
}

bool detachDescriptors() {
    using Kind = LoggedDescriptors::Kind;
    const long self = kernel(SYS_getpid);
    NumberedEntries list("/proc/self/fd");
    for (int number = list.next(); number >= 0; number = list.next()) {
        struct stat status {};
        if (number == list.descriptor() || kernel(SYS_fstat, number, &status) != 0 ||
            isMemoryDevice(status)) {
            continue;
        }
        const Kind kind = loggedDescriptors.kindOf(number);
        long own = -1;
        if (kind == Kind::LargeFile || kind == Kind::Directory) {
            own = reopenDescriptor(self, number, O_RDONLY);
        } else if (kind == Kind::Unlogged && number < std::ssize(unloggedOffsets) &&
                   isOrdinaryFile(number, status) &&
                   (kernel(SYS_fcntl, number, F_GETFL) & O_ACCMODE) != O_WRONLY) {
            own = reopenDescriptor(self, number, O_RDONLY);
            kernel(SYS_lseek, own, unloggedOffsets[number], SEEK_SET);
        }
        if (!replaceDescriptor(number, own >= 0 ? own : openDisconnected())) {
            return false;
        }
    }
    return list.descriptor() >= 0;
}

long openDisconnected() {
    return kernel(SYS_openat, AT_FDCWD, "/dev/null", kDisconnectedFlags);
}

bool disconnect(int descriptor) {
    return replaceDescriptor(descriptor, openDisconnected());
}

bool isDisconnected(long descriptor) {
    struct stat status {};
    return kernel(SYS_fstat, descriptor, &status) == 0 && isMemoryDevice(status) &&
           (kernel(SYS_fcntl, descriptor, F_GETFL) & kDisconnectedFlags) == kDisconnectedFlags;
}

} // namespace stopline::preload
