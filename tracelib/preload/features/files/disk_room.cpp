#include "tracelib/preload/features/files/disk_room.h"

#include "tracelib/files/disk_space.h"
#include "tracelib/files/mapped_claims.h"
#include "tracelib/files/room_request.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/base/lazy_table.h"
#include "tracelib/preload/features/files/view.h"
#include "tracelib/preload/rank/process/rank.h"

#include <aio.h>
#include <algorithm>

namespace stopline::preload::files {

namespace {

/// Stands in the unused bytes of a control block until the program has asked for the result of its write. The
/// program may later ask again, when it has already filled the block for another request.
constexpr std::string_view kPendingWrite = "stopline";

const Store* firstRunStore() {
    const View* view = View::current();
    return view != nullptr && !view->redirects() ? &view->store() : nullptr;
}

/// A mapping of this process whose file is listed in the store's MappedClaims.
struct ClaimingMapping {
    std::atomic<const void*> address = nullptr;
    std::uint64_t key = 0;
};
constinit LazyTable<ClaimingMapping, 256> claimingMappings;

/// If the table is full, the file stays listed until the job ends.
void claimHoles(const Store& store, const void* mapping, int fd) {
    const std::uint64_t key = MappedClaims(store).add(fd);
    claimingMappings.map();
    for (ClaimingMapping& entry : claimingMappings.entries()) {
        if (const void* unused = nullptr; entry.address.compare_exchange_strong(unused, mapping)) {
            entry.key = key;
            return;
        }
    }
}

/// Adding up the claims of all ranks is slow in a large job, and is needless far from a full disk.
bool mayLackRoom(std::uint64_t newHoles, std::uint64_t freeBytes) {
    static constinit std::atomic<std::uint64_t> holesSoFar = 0;
    const std::int32_t ranks = rank.header != nullptr ? rank.header->worldSize.load() : 1;
    return (holesSoFar += newHoles) > freeBytes / static_cast<std::uint64_t>(std::max(ranks, 1));
}

/// Not inlined, so that calls which succeed do not need its stack space.
__attribute__((noinline)) std::optional<dev_t> deviceOfNewEntry(At at) {
    const KeepErrno keep;
    const std::string_view path = at.path;
    const std::size_t slash = path.rfind('/', path.find_last_not_of('/'));
    const Path parent(slash == std::string_view::npos ? "." : path.substr(0, slash + 1));
    sys::Status status;
    if (kernel(SYS_newfstatat, at.directory, parent.c_str(), &status, 0) != 0) {
        return std::nullopt;
    }
    return status.st_dev;
}

} // namespace

long completeWithRoom(int fd, long result, std::size_t length, Call<std::size_t> call) {
    constexpr long kLargestTransfer = 0x7ffff000; // of one system call
    sys::Status file;
    if ((result < 0 && !isLackOfRoom(errno)) || result >= kLargestTransfer ||
        kernel(SYS_fstat, fd, &file) != 0 || !S_ISREG(file.st_mode) ||
        (result >= 0 && !sys::fitsSizeLimit(static_cast<std::uint64_t>(file.st_size) + 1))) {
        return result; // a write at the size limit would raise SIGXFSZ
    }
    const KeepErrno keep;
    RoomRequest request(file.st_dev, firstRunStore());
    for (long done = std::max(result, 0L);;) {
        const long more = call(static_cast<std::size_t>(done));
        if (more < 0 && !(isLackOfRoom(errno) && request.awaitRoom())) {
            return done != 0 ? done : -1;
        }
        done += std::max(more, 0L);
        if (more == 0 || (more > 0 && static_cast<std::size_t>(done) >= length)) {
            return done;
        }
    }
}

long createdWithRoom(At at, Call<> create) {
    const int errorBefore = errno;
    long result = create();
    if (result >= 0 || !isLackOfRoom(errno) || isPast()) {
        return result;
    }
    const std::optional<dev_t> device = deviceOfNewEntry(at);
    if (!device) {
        return result;
    }
    int error = errno;
    for (RoomRequest request(*device, firstRunStore());
         result < 0 && isLackOfRoom(error) && request.awaitRoom();) {
        result = create();
        error = result < 0 ? errno : errorBefore;
    }
    errno = error;
    return result;
}

void beginAsynchronousWrite(aiocb& request) {
    kPendingWrite.copy(request.__glibc_reserved, kPendingWrite.size());
}

/// glibc keeps the result of a request in its control block, where the program's later calls read it.
void completeAsynchronousWrite(aiocb& request) {
    constexpr int kOperationBits = 127; // glibc marks the 64-bit variant of an operation with the next bit.
    if (request.__error_code == EINPROGRESS ||
        std::string_view(request.__glibc_reserved, kPendingWrite.size()) != kPendingWrite) {
        return;
    }
    std::memset(request.__glibc_reserved, 0, kPendingWrite.size());
    const long written = request.__return_value;
    const bool isShort = request.__error_code == 0 && static_cast<std::size_t>(written) < request.aio_nbytes;
    if ((request.aio_lio_opcode & kOperationBits) != LIO_WRITE || isPast() ||
        !(isShort || isLackOfRoom(request.__error_code))) {
        return;
    }
    const KeepErrno keep;
    errno = request.__error_code;
    const long total =
        completeWithRoom(request.aio_fildes, written, request.aio_nbytes, [&](std::size_t done) {
            return syscall(SYS_pwrite64, request.aio_fildes,
                           static_cast<volatile char*>(request.aio_buf) + done, request.aio_nbytes - done,
                           request.aio_offset + static_cast<off_t>(done));
        });
    if (total > 0) {
        request.__return_value = total;
        request.__error_code = 0;
    }
}

void makeRoomForMapping(const void* mapping, int fd) {
    const KeepErrno keep;
    const View* view = View::current();
    sys::Status file;
    if (view == nullptr || !sys::status(fd, file) || holesOf(file) == 0) {
        return;
    }
    const FixedText<32> path = sys::descriptorLink(fd);
    const DiskSpace space = DiskSpace::of(path.c_str());
    if (holesOf(file) > space.capacity) {
        return; // The file is meant to stay sparse.
    }
    claimHoles(view->store(), mapping, fd);
    if (!mayLackRoom(holesOf(file), space.freeBytes)) {
        return;
    }
    // Other ranks may be filling their holes, which would count twice if the free space were measured last.
    const auto fits = [&] {
        const std::uint64_t free = DiskSpace::of(path.c_str()).freeBytes;
        const std::uint64_t claimed = MappedClaims(view->store()).bytesOn(space.device, space.capacity);
        return std::max(claimed, holesOf(file)) <= free;
    };
    for (RoomRequest request(file.st_dev, firstRunStore()); !fits() && request.awaitRoom();) {
        sys::status(fd, file);
    }
}

void releaseRoomOfMapping(const void* mapping) {
    for (ClaimingMapping& entry : claimingMappings.entries()) {
        if (mapping == nullptr || entry.address.load() != mapping) {
            continue;
        }
        if (const View* view = View::current()) {
            const KeepErrno keep;
            MappedClaims(view->store()).remove(entry.key);
        }
        entry.address = nullptr;
    }
}

} // namespace stopline::preload::files
