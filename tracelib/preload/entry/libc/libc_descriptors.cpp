// libc functions that read or write a descriptor. read, close and fdopen are in values_random.cpp.
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/library_heap.h"
#include "tracelib/preload/entry/libc/library_load.h"
#include "tracelib/preload/entry/libc/memory_hooks.h"
#include "tracelib/preload/entry/libc/whole_transfers.h"
#include "tracelib/preload/features/checks/loop_exits.h"
#include "tracelib/preload/features/files/descriptors.h"
#include "tracelib/preload/features/files/disk_room.h"
#include "tracelib/preload/features/files/own_writes.h"
#include "tracelib/preload/features/files/view.h"
#include "tracelib/preload/features/inputs/file_copies.h"
#include "tracelib/preload/features/inputs/logged_descriptors.h"
#include "tracelib/preload/rank/memory/memory_check.h"
#include "tracelib/preload/rank/process/rank.h"

#include <aio.h>
#include <cstdarg>
#include <cstdio>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/uio.h>

using namespace stopline::preload;
using namespace stopline::preload::files;

namespace {

/// `call(done)` writes the data from its byte `done` on.
ssize_t writeData(int fd, off_t offset, std::span<const iovec> data, Call<size_t> call) {
    const size_t length = totalLength(data.data(), static_cast<int>(data.size()));
    return loggedDescriptors.write(fd, length, data, [&] {
        beforeWrite(fd, offset);
        const auto throughStops = [&](size_t done) {
            return transferThroughStops(fd, StreamDirection::Out, length - done,
                                        [&](size_t more) { return call(done + more); });
        };
        return OwnWrite(fd).done(completed(fd, length, throughStops), length);
    });
}

off_t advanced(off_t offset, size_t done) {
    return offset < 0 ? offset : offset + static_cast<off_t>(done);
}

/// `call(parts, count, offset)` is writev or a relative. After a partial write it gets one part at a time.
ssize_t writeParts(int fd, const iovec* parts, int count, off_t offset, Call<const iovec*, int, off_t> call) {
    for (int i = 0; memoryCheck.isOn() && parts != nullptr && i < count; ++i) {
        memoryCheck.noteWrite(fd, parts[i].iov_base, parts[i].iov_len);
    }
    const bool isValid = parts != nullptr && count >= 0 && count <= IOV_MAX;
    return writeData(fd, offset, {parts, isValid ? static_cast<size_t>(count) : 0}, [&](size_t done) {
        if (done == 0) {
            return call(parts, count, offset);
        }
        const iovec rest = restOfPart(parts, done);
        return call(&rest, 1, advanced(offset, done));
    });
}

ssize_t copyData(int from, off_t* fromOffset, int to, off_t* toOffset, Call<> call) {
    InputCall input("sendfile");
    const long result =
        loggedDescriptors.concern(input, from, true)
            .needs(from)
            .run(
                [&] {
                    beforeRead(from);
                    beforeWrite(to, toOffset != nullptr ? *toOffset : kCurrentOffset);
                    return OwnWrite(to).done(completed(to, 0, [&](size_t) { return call(); }));
                },
                Filled::object(fromOffset));
    input.exchange(toOffset, toOffset != nullptr ? sizeof *toOffset : 0);
    return result;
}

/// Allocators call mmap while they start, when dlsym is not safe. Until this is set, mmap goes to the kernel.
void* (*nextMmap)(void*, size_t, int, int, int, off_t);
int (*nextMunmap)(void*, size_t);

void* mapFile(void* address, size_t length, int protection, int flags, int fd, off_t offset) {
    beforeRead(fd);
    if ((flags & MAP_SHARED) != 0) {
        beforeWrite(fd, offset);
        LoopExits::noteUnseenWriter();
    }
    if (nextMmap == nullptr) {
        // NOLINTNEXTLINE(performance-no-int-to-ptr): the system call returns an address
        return reinterpret_cast<void*>(
            syscall(SYS_mmap, address, length, long{protection}, long{flags}, long{fd}, offset));
    }
    void* mapping = nextMmap(address, length, protection, flags, fd, offset);
    if (mapping != MAP_FAILED && (fd >= 0 || (protection & PROT_READ) == 0)) {
        rank.readable.forget(mapping, length); // it may be a device's
    }
    if (mapping != MAP_FAILED && fd >= 0 && (flags & MAP_SHARED) != 0 && (protection & PROT_WRITE) != 0) {
        beginUnseenWrites(mapping, fd, static_cast<size_t>(offset) + length);
        makeRoomForMapping(mapping, fd);
    }
    return mapping;
}

} // namespace

void stopline::preload::findNextMmap() {
    nextMmap = STOPLINE_NEXT(mmap);
    nextMunmap = STOPLINE_NEXT(munmap);
}

STOPLINE_EXPORT ssize_t write(int fd, const void* buffer, size_t length) {
    memoryCheck.noteWrite(fd, buffer, length);
    const iovec data{const_cast<void*>(buffer), length};
    return writeData(fd, kCurrentOffset, {&data, 1}, [&](size_t done) {
        return STOPLINE_NEXT(write)(fd, static_cast<const char*>(buffer) + done, length - done);
    });
}

STOPLINE_EXPORT ssize_t pwrite(int fd, const void* buffer, size_t length, off_t offset) {
    memoryCheck.noteWrite(fd, buffer, length);
    const iovec data{const_cast<void*>(buffer), length};
    return writeData(fd, offset, {&data, 1}, [&](size_t done) {
        return STOPLINE_NEXT(pwrite)(fd, static_cast<const char*>(buffer) + done, length - done,
                                     advanced(offset, done));
    });
}
STOPLINE_ALIAS(pwrite64, pwrite);

STOPLINE_EXPORT ssize_t writev(int fd, const iovec* parts, int count) {
    return writeParts(fd, parts, count, kCurrentOffset, [&](const iovec* some, int used, off_t) {
        return STOPLINE_NEXT(writev)(fd, some, used);
    });
}

STOPLINE_EXPORT ssize_t pwritev(int fd, const iovec* parts, int count, off_t offset) {
    return writeParts(fd, parts, count, offset, [&](const iovec* some, int used, off_t at) {
        return STOPLINE_NEXT(pwritev)(fd, some, used, at);
    });
}
STOPLINE_ALIAS(pwritev64, pwritev);

STOPLINE_EXPORT ssize_t pwritev2(int fd, const iovec* parts, int count, off_t offset, int flags) {
    return writeParts(fd, parts, count, offset, [&](const iovec* some, int used, off_t at) {
        return STOPLINE_NEXT(pwritev2)(fd, some, used, at, flags);
    });
}
STOPLINE_ALIAS(pwritev64v2, pwritev2);

STOPLINE_EXPORT ssize_t pread(int fd, void* buffer, size_t length, off_t offset) {
    return loggedDescriptors.read(fd, buffer, length, offset, [&] {
        beforeRead(fd);
        return STOPLINE_NEXT(pread)(fd, buffer, length, offset);
    });
}
STOPLINE_ALIAS(pread64, pread);

STOPLINE_EXPORT ssize_t readv(int fd, const iovec* parts, int count) {
    return loggedDescriptors.read(fd, parts, count, kCurrentOffset, [&] {
        beforeRead(fd);
        return transferThroughStops(fd, StreamDirection::In, 0,
                                    [&](size_t) { return STOPLINE_NEXT(readv)(fd, parts, count); });
    });
}

STOPLINE_EXPORT ssize_t preadv(int fd, const iovec* parts, int count, off_t offset) {
    return loggedDescriptors.read(fd, parts, count, offset, [&] {
        beforeRead(fd);
        return STOPLINE_NEXT(preadv)(fd, parts, count, offset);
    });
}
STOPLINE_ALIAS(preadv64, preadv);

STOPLINE_EXPORT ssize_t sendfile(int to, int from, off_t* offset, size_t length) noexcept {
    return copyData(from, offset, to, nullptr, [&] {
        return sendFileThroughStops(to, from, offset, length, [&](size_t done) {
            return STOPLINE_NEXT(sendfile)(to, from, offset, length - done);
        });
    });
}
STOPLINE_ALIAS(sendfile64, sendfile);

STOPLINE_EXPORT ssize_t copy_file_range(int from, off64_t* fromOffset, int to, off64_t* toOffset,
                                        size_t length, unsigned flags) {
    return copyData(from, fromOffset, to, toOffset, [&] {
        return STOPLINE_NEXT(copy_file_range)(from, fromOffset, to, toOffset, length, flags);
    });
}

STOPLINE_EXPORT int aio_write(aiocb* request) noexcept {
    beforeWrite(request->aio_fildes, request->aio_offset);
    beginUnseenWrites(request, request->aio_fildes, UINT64_MAX); // other requests may extend the file
    beginAsynchronousWrite(*request);
    return STOPLINE_NEXT(aio_write)(request);
}
STOPLINE_ALIAS(aio_write64, aio_write);

STOPLINE_EXPORT int aio_error(const aiocb* request) noexcept {
    int error = STOPLINE_NEXT(aio_error)(request);
    if (error != EINPROGRESS) {
        completeAsynchronousWrite(const_cast<aiocb&>(*request));
        error = STOPLINE_NEXT(aio_error)(request);
    }
    if (const View* view = error != EINPROGRESS ? View::current() : nullptr) {
        endUnseenWrites(request);
        view->noteWriteError(error);
    }
    return error;
}
STOPLINE_ALIAS(aio_error64, aio_error);

STOPLINE_EXPORT ssize_t aio_return(aiocb* request) noexcept {
    completeAsynchronousWrite(*request);
    return STOPLINE_NEXT(aio_return)(request);
}
STOPLINE_ALIAS(aio_return64, aio_return);

STOPLINE_EXPORT int fallocate(int fd, int mode, off_t offset, off_t length) {
    return loggedDescriptors.change("fallocate", fd, [&] {
        beforeWrite(fd, offset);
        const auto call = [&](size_t) { return STOPLINE_NEXT(fallocate)(fd, mode, offset, length); };
        return OwnWrite(fd, OwnWrite::Effect::Other).done(completed(fd, 0, call));
    });
}
STOPLINE_ALIAS(fallocate64, fallocate);

STOPLINE_EXPORT int posix_fallocate(int fd, off_t offset, off_t length) {
    return loggedDescriptors.change("posix_fallocate", fd, [&] {
        beforeWrite(fd, offset + length);
        const KeepErrno keep;
        const auto call = [&](size_t) {
            errno = STOPLINE_NEXT(posix_fallocate)(fd, offset, length);
            return errno != 0 ? -1 : 0;
        };
        return OwnWrite(fd, OwnWrite::Effect::Other).done(completed(fd, 0, call)) != 0 ? errno : 0;
    });
}
STOPLINE_ALIAS(posix_fallocate64, posix_fallocate);

STOPLINE_EXPORT int vdprintf(int fd, const char* format, va_list arguments) {
    beforeWrite(fd, kCurrentOffset);
    return OwnWrite(fd).done(STOPLINE_NEXT(vdprintf)(fd, format, arguments));
}

STOPLINE_EXPORT int dprintf(int fd, const char* format, ...) {
    va_list arguments;
    va_start(arguments, format);
    const int result = vdprintf(fd, format, arguments);
    va_end(arguments);
    return result;
}

STOPLINE_EXPORT int ftruncate(int fd, off_t length) noexcept {
    copies::truncated(fd, length);
    return loggedDescriptors.change("ftruncate", fd, [&] {
        beforeTruncate(fd, length);
        const int result = OwnWrite(fd, OwnWrite::Effect::Other).done(STOPLINE_NEXT(ftruncate)(fd, length));
        if (result == 0) {
            afterTruncate(fd, length);
        }
        return result;
    });
}
STOPLINE_ALIAS(ftruncate64, ftruncate);

STOPLINE_EXPORT int futimens(int fd, const timespec times[2]) noexcept {
    return loggedDescriptors.change("futimens", fd, [&] {
        return OwnWrite(fd, OwnWrite::Effect::Other).done(STOPLINE_NEXT(futimens)(fd, times));
    });
}

STOPLINE_EXPORT int fchmod(int fd, mode_t mode) noexcept {
    return loggedDescriptors.change("fchmod", fd, [&] {
        return OwnWrite(fd, OwnWrite::Effect::Other).done(STOPLINE_NEXT(fchmod)(fd, mode));
    });
}

STOPLINE_EXPORT int fsync(int fd) {
    return loggedDescriptors.change("fsync", fd,
                                    [&] { return checkedForLateError(STOPLINE_NEXT(fsync)(fd)); });
}

STOPLINE_EXPORT int fdatasync(int fd) {
    return loggedDescriptors.change("fdatasync", fd,
                                    [&] { return checkedForLateError(STOPLINE_NEXT(fdatasync)(fd)); });
}

STOPLINE_EXPORT int dup(int fd) noexcept {
    return loggedDescriptors.duplicate(fd, [&] {
        beforeUnseenAccess(fd);
        return STOPLINE_NEXT(dup)(fd);
    });
}

STOPLINE_EXPORT int dup2(int fd, int to) noexcept {
    return loggedDescriptors.duplicate(fd, [&] {
        beforeUnseenAccess(fd);
        beforeUnseenAccess(to);
        endOwnWrites(to);
        return STOPLINE_NEXT(dup2)(fd, to);
    });
}

STOPLINE_EXPORT int dup3(int fd, int to, int flags) noexcept {
    return loggedDescriptors.duplicate(fd, [&] {
        beforeUnseenAccess(fd);
        beforeUnseenAccess(to);
        endOwnWrites(to);
        return STOPLINE_NEXT(dup3)(fd, to, flags);
    });
}

STOPLINE_EXPORT void* mmap(void* address, size_t length, int protection, int flags, int fd,
                           off_t offset) noexcept {
    if (mpiPatchesMmap && nextMmap != nullptr && rank.replays() &&
        !InputCall::logHas(LogRevision::HookedMappings)) {
        return nextMmap(address, length, protection, flags, fd, offset);
    }
    if (address == nullptr && (flags & MAP_FIXED) == 0 && libraryHeap.serves()) {
        address = libraryHeap.mappingHint(length);
    }
    return loggedDescriptors.map(
        length, protection, flags, (flags & MAP_ANONYMOUS) != 0 ? -1 : fd, offset,
        [&] { return reinterpret_cast<long>(mapFile(address, length, protection, flags, fd, offset)); });
}
STOPLINE_ALIAS(mmap64, mmap);

STOPLINE_EXPORT int munmap(void* address, size_t length) noexcept {
    endUnseenWrites(address);
    releaseRoomOfMapping(address);
    rank.readable.forget(address, length);
    LoggedDescriptors::unmap({reinterpret_cast<std::uint64_t>(address), length});
    return nextMunmap != nullptr ? nextMunmap(address, length)
                                 : static_cast<int>(syscall(SYS_munmap, address, length));
}

/// Allocators call this while they start, when dlsym is not safe, so it goes to the kernel.
STOPLINE_EXPORT int mprotect(void* address, std::size_t bytes, int protection) noexcept {
    const long result = kernel(SYS_mprotect, address, bytes, protection);
    if ((protection & PROT_READ) == 0) {
        rank.readable.forget(address, bytes);
    }
    if (result < 0) {
        errno = static_cast<int>(-result);
    }
    return result < 0 ? -1 : 0;
}

STOPLINE_EXPORT int madvise(void* address, std::size_t bytes, int advice) noexcept {
    if (advice == MADV_DONTFORK && rank.replays()) {
        return 0; // no adapter uses this memory, and the checkpoints of the replay need it
    }
    if (advice == MADV_DONTFORK) {
        rank.forkSafety.noteExcluded(reinterpret_cast<std::uintptr_t>(address));
    }
    return STOPLINE_NEXT(madvise)(address, bytes, advice);
}
