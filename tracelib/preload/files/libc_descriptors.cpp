// libc functions that read or write a descriptor. read, close and fdopen are in inputs/values_random.cpp.
#undef _FORTIFY_SOURCE // its inline wrappers would clash with the definitions here
#include "tracelib/preload/files/descriptors.h"
#include "tracelib/preload/files/view.h"
#include "tracelib/preload/interpose.h"

#include <aio.h>
#include <cstdarg>
#include <cstdio>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/uio.h>

using namespace stopline::preload::files;

namespace {

template <typename Result>
Result checkedForSpace(Result result) {
    if (const View* view = result < 0 ? View::current() : nullptr) {
        view->noteWriteError(errno);
    }
    return result;
}

/// Allocators call mmap while they start, when dlsym is not safe. Until this is set, mmap goes to the kernel.
void* (*nextMmap)(void*, size_t, int, int, int, off_t);

__attribute__((constructor)) void findNextMmap() {
    nextMmap = STOPLINE_NEXT(mmap);
}

} // namespace

STOPLINE_EXPORT ssize_t write(int fd, const void* buffer, size_t length) {
    beforeWrite(fd, kCurrentOffset);
    return checkedForSpace(STOPLINE_NEXT(write)(fd, buffer, length));
}

STOPLINE_EXPORT ssize_t pwrite(int fd, const void* buffer, size_t length, off_t offset) {
    beforeWrite(fd, offset);
    return checkedForSpace(STOPLINE_NEXT(pwrite)(fd, buffer, length, offset));
}
STOPLINE_ALIAS(pwrite64, pwrite);

STOPLINE_EXPORT ssize_t writev(int fd, const iovec* parts, int count) {
    beforeWrite(fd, kCurrentOffset);
    return checkedForSpace(STOPLINE_NEXT(writev)(fd, parts, count));
}

STOPLINE_EXPORT ssize_t pwritev(int fd, const iovec* parts, int count, off_t offset) {
    beforeWrite(fd, offset);
    return checkedForSpace(STOPLINE_NEXT(pwritev)(fd, parts, count, offset));
}
STOPLINE_ALIAS(pwritev64, pwritev);

STOPLINE_EXPORT ssize_t pwritev2(int fd, const iovec* parts, int count, off_t offset, int flags) {
    beforeWrite(fd, offset);
    return checkedForSpace(STOPLINE_NEXT(pwritev2)(fd, parts, count, offset, flags));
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
    return checkedForSpace(STOPLINE_NEXT(sendfile)(to, from, offset, length));
}
STOPLINE_ALIAS(sendfile64, sendfile);

STOPLINE_EXPORT ssize_t copy_file_range(int from, off64_t* fromOffset, int to, off64_t* toOffset,
                                        size_t length, unsigned flags) {
    beforeRead(from);
    beforeWrite(to, toOffset != nullptr ? *toOffset : kCurrentOffset);
    return checkedForSpace(STOPLINE_NEXT(copy_file_range)(from, fromOffset, to, toOffset, length, flags));
}

STOPLINE_EXPORT int aio_write(aiocb* request) noexcept {
    beforeWrite(request->aio_fildes, request->aio_offset);
    return STOPLINE_NEXT(aio_write)(request);
}
STOPLINE_ALIAS(aio_write64, aio_write);

STOPLINE_EXPORT int fallocate(int fd, int mode, off_t offset, off_t length) {
    beforeWrite(fd, offset);
    return checkedForSpace(STOPLINE_NEXT(fallocate)(fd, mode, offset, length));
}
STOPLINE_ALIAS(fallocate64, fallocate);

STOPLINE_EXPORT int posix_fallocate(int fd, off_t offset, off_t length) {
    beforeWrite(fd, offset + length);
    return STOPLINE_NEXT(posix_fallocate)(fd, offset, length);
}
STOPLINE_ALIAS(posix_fallocate64, posix_fallocate);

STOPLINE_EXPORT int vdprintf(int fd, const char* format, va_list arguments) {
    beforeWrite(fd, kCurrentOffset);
    return checkedForSpace(STOPLINE_NEXT(vdprintf)(fd, format, arguments));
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
    const int result = checkedForSpace(STOPLINE_NEXT(ftruncate)(fd, length));
    if (result == 0) {
        afterTruncate(fd, length);
    }
    return result;
}
STOPLINE_ALIAS(ftruncate64, ftruncate);

STOPLINE_EXPORT int dup(int fd) noexcept {
    beforeUnseenAccess(fd);
    return STOPLINE_NEXT(dup)(fd);
}

STOPLINE_EXPORT int dup2(int fd, int to) noexcept {
    beforeUnseenAccess(fd);
    beforeUnseenAccess(to);
    return STOPLINE_NEXT(dup2)(fd, to);
}

STOPLINE_EXPORT int dup3(int fd, int to, int flags) noexcept {
    beforeUnseenAccess(fd);
    beforeUnseenAccess(to);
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
    return nextMmap(address, length, protection, flags, fd, offset);
}
STOPLINE_ALIAS(mmap64, mmap);

STOPLINE_EXPORT int fflush(FILE* stream) {
    return checkedForSpace(STOPLINE_NEXT(fflush)(stream));
}

STOPLINE_EXPORT int fclose(FILE* stream) {
    if (ferror_unlocked(stream) != 0) {
        checkedForSpace(-1); // errno usually still tells why a buffered write failed
    }
    setWatch(stream->_fileno, Watch::None);
    return checkedForSpace(STOPLINE_NEXT(fclose)(stream));
}
