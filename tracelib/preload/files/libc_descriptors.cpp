// libc functions that read or write a descriptor. read, close and fdopen are in inputs/values_random.cpp.
#undef _FORTIFY_SOURCE // its inline wrappers would clash with the definitions here
#include "tracelib/preload/files/descriptors.h"
#include "tracelib/preload/files/own_writes.h"
#include "tracelib/preload/files/stdio_hook.h"
#include "tracelib/preload/files/view.h"
#include "tracelib/preload/interpose.h"

#include <aio.h>
#include <cstdarg>
#include <cstdio>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/uio.h>

using namespace stopline::preload::files;

// NOLINTNEXTLINE(bugprone-reserved-identifier): the name is libc's
extern "C" ssize_t _IO_file_write(FILE* stream, const void* data, ssize_t length);

namespace {

size_t totalLength(const iovec* parts, int count) {
    size_t length = 0;
    for (int i = 0; i < count; ++i) {
        length += parts[i].iov_len;
    }
    return length;
}

/// `parts` is read only after the kernel has accepted it.
template <typename Write>
ssize_t writeParts(int fd, const iovec* parts, int count, Write call) {
    OwnWrite own(fd);
    const ssize_t result = call();
    return own.done(result, result < 0 ? 0 : totalLength(parts, count));
}

/// Every buffer of stdio passes through here, also at exit. libc returns a short count for a failure.
ssize_t writeStreamBuffer(FILE* stream, const void* data, ssize_t length) {
    return OwnWrite(stream->_fileno)
        .done(STOPLINE_NEXT(_IO_file_write)(stream, data, length), static_cast<size_t>(length));
}

__attribute__((constructor)) void hookStreamWrites() {
    if (View::instance() != nullptr) {
        replaceStdioFunction("_IO_file_write", reinterpret_cast<void*>(&writeStreamBuffer));
    }
}

/// Allocators call mmap while they start, when dlsym is not safe. Until this is set, mmap goes to the kernel.
void* (*nextMmap)(void*, size_t, int, int, int, off_t);
int (*nextMunmap)(void*, size_t);

__attribute__((constructor)) void findNextMmap() {
    nextMmap = STOPLINE_NEXT(mmap);
    nextMunmap = STOPLINE_NEXT(munmap);
}

} // namespace

STOPLINE_EXPORT ssize_t write(int fd, const void* buffer, size_t length) {
    beforeWrite(fd, kCurrentOffset);
    return OwnWrite(fd).done(STOPLINE_NEXT(write)(fd, buffer, length), length);
}

STOPLINE_EXPORT ssize_t pwrite(int fd, const void* buffer, size_t length, off_t offset) {
    beforeWrite(fd, offset);
    return OwnWrite(fd).done(STOPLINE_NEXT(pwrite)(fd, buffer, length, offset), length);
}
STOPLINE_ALIAS(pwrite64, pwrite);

STOPLINE_EXPORT ssize_t writev(int fd, const iovec* parts, int count) {
    beforeWrite(fd, kCurrentOffset);
    return writeParts(fd, parts, count, [&] { return STOPLINE_NEXT(writev)(fd, parts, count); });
}

STOPLINE_EXPORT ssize_t pwritev(int fd, const iovec* parts, int count, off_t offset) {
    beforeWrite(fd, offset);
    return writeParts(fd, parts, count, [&] { return STOPLINE_NEXT(pwritev)(fd, parts, count, offset); });
}
STOPLINE_ALIAS(pwritev64, pwritev);

STOPLINE_EXPORT ssize_t pwritev2(int fd, const iovec* parts, int count, off_t offset, int flags) {
    beforeWrite(fd, offset);
    return writeParts(fd, parts, count,
                      [&] { return STOPLINE_NEXT(pwritev2)(fd, parts, count, offset, flags); });
}
STOPLINE_ALIAS(pwritev64v2, pwritev2);

STOPLINE_EXPORT ssize_t pread(int fd, void* buffer, size_t length, off_t offset) {
    beforeRead(fd);
    return STOPLINE_NEXT(pread)(fd, buffer, length, offset);
}
STOPLINE_ALIAS(pread64, pread);

STOPLINE_EXPORT ssize_t readv(int fd, const iovec* parts, int count) {
    beforeRead(fd);
    return STOPLINE_NEXT(readv)(fd, parts, count);
}

STOPLINE_EXPORT ssize_t preadv(int fd, const iovec* parts, int count, off_t offset) {
    beforeRead(fd);
    return STOPLINE_NEXT(preadv)(fd, parts, count, offset);
}
STOPLINE_ALIAS(preadv64, preadv);

STOPLINE_EXPORT ssize_t sendfile(int to, int from, off_t* offset, size_t length) noexcept {
    beforeRead(from);
    beforeWrite(to, kCurrentOffset);
    return OwnWrite(to).done(STOPLINE_NEXT(sendfile)(to, from, offset, length));
}
STOPLINE_ALIAS(sendfile64, sendfile);

STOPLINE_EXPORT ssize_t copy_file_range(int from, off64_t* fromOffset, int to, off64_t* toOffset,
                                        size_t length, unsigned flags) {
    beforeRead(from);
    beforeWrite(to, toOffset != nullptr ? *toOffset : kCurrentOffset);
    return OwnWrite(to).done(STOPLINE_NEXT(copy_file_range)(from, fromOffset, to, toOffset, length, flags));
}

STOPLINE_EXPORT int aio_write(aiocb* request) noexcept {
    beforeWrite(request->aio_fildes, request->aio_offset);
    beginUnseenWrites(request, request->aio_fildes, UINT64_MAX); // other requests may extend the file
    return STOPLINE_NEXT(aio_write)(request);
}
STOPLINE_ALIAS(aio_write64, aio_write);

STOPLINE_EXPORT int aio_error(const aiocb* request) noexcept {
    const int error = STOPLINE_NEXT(aio_error)(request);
    if (const View* view = error != EINPROGRESS ? View::current() : nullptr) {
        endUnseenWrites(request);
        view->noteWriteError(error);
    }
    return error;
}
STOPLINE_ALIAS(aio_error64, aio_error);

STOPLINE_EXPORT int fallocate(int fd, int mode, off_t offset, off_t length) {
    beforeWrite(fd, offset);
    return OwnWrite(fd, OwnWrite::Effect::Other).done(STOPLINE_NEXT(fallocate)(fd, mode, offset, length));
}
STOPLINE_ALIAS(fallocate64, fallocate);

STOPLINE_EXPORT int posix_fallocate(int fd, off_t offset, off_t length) {
    beforeWrite(fd, offset + length);
    const KeepErrno keep;
    OwnWrite own(fd, OwnWrite::Effect::Other);
    const int error = STOPLINE_NEXT(posix_fallocate)(fd, offset, length);
    errno = error;
    own.done(error != 0 ? -1 : 0);
    return error;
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
    beforeTruncate(fd, length);
    const int result = OwnWrite(fd, OwnWrite::Effect::Other).done(STOPLINE_NEXT(ftruncate)(fd, length));
    if (result == 0) {
        afterTruncate(fd, length);
    }
    return result;
}
STOPLINE_ALIAS(ftruncate64, ftruncate);

STOPLINE_EXPORT int futimens(int fd, const timespec times[2]) noexcept {
    return OwnWrite(fd, OwnWrite::Effect::Other).done(STOPLINE_NEXT(futimens)(fd, times));
}

STOPLINE_EXPORT int fchmod(int fd, mode_t mode) noexcept {
    return OwnWrite(fd, OwnWrite::Effect::Other).done(STOPLINE_NEXT(fchmod)(fd, mode));
}

STOPLINE_EXPORT int fsync(int fd) {
    return checkedForLateError(STOPLINE_NEXT(fsync)(fd));
}

STOPLINE_EXPORT int fdatasync(int fd) {
    return checkedForLateError(STOPLINE_NEXT(fdatasync)(fd));
}

STOPLINE_EXPORT int dup(int fd) noexcept {
    beforeUnseenAccess(fd);
    return STOPLINE_NEXT(dup)(fd);
}

STOPLINE_EXPORT int dup2(int fd, int to) noexcept {
    beforeUnseenAccess(fd);
    beforeUnseenAccess(to);
    endOwnWrites(to);
    return STOPLINE_NEXT(dup2)(fd, to);
}

STOPLINE_EXPORT int dup3(int fd, int to, int flags) noexcept {
    beforeUnseenAccess(fd);
    beforeUnseenAccess(to);
    endOwnWrites(to);
    return STOPLINE_NEXT(dup3)(fd, to, flags);
}

STOPLINE_EXPORT int fcntl(int fd, int command, ...) {
    va_list arguments;
    va_start(arguments, command);
    void* argument = va_arg(arguments, void*); // as libc reads it, whatever the command
    va_end(arguments);
    const bool locks =
        command == F_SETLK || command == F_SETLKW || command == F_OFD_SETLK || command == F_OFD_SETLKW;
    if (command == F_DUPFD || command == F_DUPFD_CLOEXEC || (locks && watchOf(fd) == Watch::Deferred)) {
        beforeUnseenAccess(fd);
    }
    return STOPLINE_NEXT(fcntl)(fd, command, argument);
}
STOPLINE_ALIAS(fcntl64, fcntl);

STOPLINE_EXPORT void* mmap(void* address, size_t length, int protection, int flags, int fd,
                           off_t offset) noexcept {
    beforeRead(fd);
    if ((flags & MAP_SHARED) != 0) {
        beforeWrite(fd, offset);
    }
    if (nextMmap == nullptr) {
        // NOLINTNEXTLINE(performance-no-int-to-ptr): the system call returns an address
        return reinterpret_cast<void*>(
            syscall(SYS_mmap, address, length, long{protection}, long{flags}, long{fd}, offset));
    }
    void* mapping = nextMmap(address, length, protection, flags, fd, offset);
    if (mapping != MAP_FAILED && fd >= 0 && (flags & MAP_SHARED) != 0 && (protection & PROT_WRITE) != 0) {
        beginUnseenWrites(mapping, fd, static_cast<size_t>(offset) + length);
    }
    return mapping;
}
STOPLINE_ALIAS(mmap64, mmap);

STOPLINE_EXPORT int munmap(void* address, size_t length) noexcept {
    endUnseenWrites(address);
    return nextMunmap != nullptr ? nextMunmap(address, length)
                                 : static_cast<int>(syscall(SYS_munmap, address, length));
}

STOPLINE_EXPORT int fflush(FILE* stream) {
    return checkedForLateError(STOPLINE_NEXT(fflush)(stream));
}

STOPLINE_EXPORT int fclose(FILE* stream) {
    const int fd = stream->_fileno;
    setWatch(fd, Watch::None);
    endOwnWrites(fd);
    const int result = checkedForLateError(STOPLINE_NEXT(fclose)(stream));
    endOwnWrites(fd); // fclose has written the last buffer
    return result;
}
