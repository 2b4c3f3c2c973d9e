#include "tracelib/preload/features/inputs/logged_descriptors.h"

#include "tracelib/preload/base/spin_lock.h"
#include "tracelib/preload/features/files/past.h"
#include "tracelib/preload/features/inputs/descriptors.h"
#include "tracelib/preload/features/inputs/file_copies.h"
#include "tracelib/preload/features/inputs/large_files.h"
#include "tracelib/preload/features/inputs/new_modules.h"
#include "tracelib/preload/features/inputs/shared_mappings.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/logs/data/written_data.h"
#include "tracelib/preload/rank/process/fork_room.h"
#include "tracelib/preload/rank/process/program_timers.h"

#include <algorithm>
#include <cstdio>
#include <linux/magic.h>
#include <sys/signalfd.h>
#include <sys/statfs.h>

namespace stopline::preload {

constinit LoggedDescriptors loggedDescriptors{};

namespace {

using Kind = LoggedDescriptors::Kind;

constexpr off_t kLargeFileBytes = off_t{32} << 20;
/// The identity of a placeholder that another thread may be about to close. place() must not take it over.
constexpr std::uint64_t kClosedInReplay = 1;

long openPlaceholder(Kind kind, files::At at) {
    const std::string_view path = at.path;
    long fd = -1;
    if (path == "/dev/stdout" || path == "/dev/stderr") {
        fd = kernel(SYS_dup, path == "/dev/stdout" ? STDOUT_FILENO : STDERR_FILENO);
    } else if (kind == Kind::LargeFile) {
        fd = openLargeFile(at);
    } else if (kind == Kind::Directory) { // libc checks that it is one
        fd = kernel(SYS_openat, at.directory, at.path, O_RDONLY | O_DIRECTORY);
        fd = fd >= 0 ? fd : kernel(SYS_openat, AT_FDCWD, "/proc/self", O_RDONLY);
    }
    return fd >= 0 ? fd : openDisconnected();
}

/// A replay gets private memory, at the live address if that is free.
long mapPrivately(long address, std::size_t length, int flags, int fd, off_t offset) {
    address =
        kernel(SYS_mmap, address, length, PROT_READ | PROT_WRITE,
               (flags & MAP_FIXED) | MAP_PRIVATE | MAP_NORESERVE | (fd < 0 ? MAP_ANONYMOUS : 0), fd, offset);
    if (address < 0) {
        dataLog.replayer.end(trace::PastEnd::Failed, "has no memory for a file that it maps");
    }
    return address;
}

bool isFileInMemory(int fd) {
    struct statfs system {};
    return kernel(SYS_fstatfs, fd, &system) == 0 && system.f_type == TMPFS_MAGIC;
}

/// Null without memory. Reading a hole of a file in memory would allocate a page, so those are left out.
void* copyOfMapping(AddressRange range, bool isInMemory) {
    auto* const copy = static_cast<std::byte*>(mapAside(-1, range.bytes, PROT_READ | PROT_WRITE));
    const auto take = [&](AddressRange part) {
        std::memcpy(copy + (part.begin - range.begin), fromWord<const void*>(toWord(part.begin)), part.bytes);
        return 0;
    };
    if (copy != nullptr && isInMemory) {
        forEachTouchedRun(range, take);
    } else if (copy != nullptr) {
        take(range);
    }
    return copy;
}

/// All ranks of a host may map one large table, and each would copy it. Without room for that, the log ends.
bool hasRoomForCopy(const struct stat& file, std::uint64_t mappedBytes) {
    const std::uint64_t bytes = std::min(mappedBytes, std::uint64_t(file.st_blocks) * S_BLKSIZE);
    if (askForRoom(*rank.dataControl, {.forks = 0, .copiedBytes = bytes}) != trace::DataLimit::None) {
        dataLog.logger.end(trace::DataLimit::Memory);
    }
    return !dataLog.logger.ended();
}

/// A pause holds a thread that has slept in a read, so the signals that it has got must end the pause.
void noteSignalsRead(int fd, const iovec* parts, long bytes) {
    constexpr long kRecordBytes = sizeof(signalfd_siginfo);
    if (bytes < kRecordBytes || bytes % kRecordBytes != 0 || parts->iov_len < std::size_t(bytes) ||
        !rank.programThreads.isCapturing()) {
        return;
    }
    char link[32];
    char target[32] = {};
    std::snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    kernel(SYS_readlinkat, AT_FDCWD, link, target, sizeof target - 1);
    for (long done = 0; done < bytes && std::string_view(target) == "anon_inode:[signalfd]";
         done += kRecordBytes) {
        std::uint32_t number = 0; // the first field
        std::memcpy(&number, static_cast<const std::byte*>(parts->iov_base) + done, sizeof number);
        programTimers.noteSignal(static_cast<int>(number));
    }
}

} // namespace

bool isSharedMemory(std::string_view path) {
    return path.starts_with("/dev/shm/") || path.starts_with("/dev/zero") || path.starts_with("/memfd:") ||
           path.starts_with("/SYSV");
}

void LoggedDescriptors::start() {
    followNewModules();
    m_entries = static_cast<Entry*>(mapAside(-1, kEntries * sizeof(Entry), PROT_READ | PROT_WRITE));
    m_startNs = kernelTime(CLOCK_REALTIME_COARSE);
    NumberedEntries open("/proc/self/fd");
    for (int fd = open.next(); fd >= 0 && fd < kEntries && m_entries != nullptr; fd = open.next()) {
        // A rank that runs alone inherits other descriptors than it did from its launcher.
        const files::Path path = files::pathOfDescriptor(fd);
        const std::uint64_t name = fd > STDERR_FILENO ? files::hashOf(files::nameOf(path)) : 0;
        if (fd != open.descriptor()) {
            m_entries[fd] = {~(name + static_cast<unsigned>(fd)), 0, 0,
                             fd > STDERR_FILENO ? classify(fd) : Kind::Stream};
        }
    }
}

Kind LoggedDescriptors::classify(int fd) const {
    struct stat status {};
    kernel(SYS_fstat, fd, &status);
    if (!S_ISREG(status.st_mode)) {
        return S_ISDIR(status.st_mode) ? Kind::Directory : Kind::Stream;
    }
    const bool large = status.st_size >= kLargeFileBytes &&
                       files::sys::nanoseconds(status.st_mtim) < m_startNs &&
                       (kernel(SYS_fcntl, fd, F_GETFL) & O_ACCMODE) != O_WRONLY;
    return large ? Kind::LargeFile : Kind::File;
}

/// The number is taken over if it is free, or if MPI had it at the checkpoint.
int LoggedDescriptors::place(long placeholder, int number) const {
    if (placeholder < 0) {
        dataLog.replayer.end(trace::PastEnd::Failed, "has no descriptor left for a file that it opens");
    }
    long moved = -1;
    if (placeholder != number) {
        const bool leftOver = number > STDERR_FILENO && number < kEntries &&
                              kindOf(number) == Kind::Unlogged &&
                              m_entries[number].identity != kClosedInReplay && isDisconnected(number);
        moved = leftOver ? kernel(SYS_dup3, placeholder, number, 0)
                         : kernel(SYS_fcntl, placeholder, F_DUPFD, number);
    }
    if (moved < 0) {
        return static_cast<int>(placeholder);
    }
    kernel(SYS_close, placeholder);
    return static_cast<int>(moved);
}

int LoggedDescriptors::add(InputCall& input, int fd, files::At at) {
    if (fd < 0 || m_entries == nullptr || !input.active()) {
        return fd;
    }
    Entry entry{};
    if (!input.replayed()) {
        entry = {++m_openings, 0, 0, classify(fd)};
        // No earlier checkpoint may replay the rank beyond the opening of a GPU.
        if (rank.logMode == LogMode::Log && rank.dataControl->interval != 0 &&
            rank.gpu.examineDescriptor(fd)) {
            endDataLog(trace::DataLimit::Gpu);
        }
    }
    input.of(fd).exchange(&entry, sizeof entry);
    static constinit std::atomic<bool> placing{false}; // a new placeholder looks like one of MPI's
    const SpinGuard guard(placing);
    fd = input.replayed() ? place(openPlaceholder(entry.kind, at), fd) : fd;
    if (fd < kEntries) {
        m_entries[fd] = entry;
    }
    return fd;
}

int LoggedDescriptors::open(InputCall& input, Call<> call, files::At at) {
    return add(input, static_cast<int>(input.run(call)), at);
}

/// libc allocates the stream in a replay as well, also for a failure, so the heap stays as it was live.
FILE* LoggedDescriptors::openStream(InputCall& input, const char* path, FILE*& stream, Call<> call,
                                    Call<const char*> substitute) {
    const auto fd = static_cast<int>(input.run(call));
    const KeepErrno keep;
    if (input.replayed()) {
        const long own = substitute(fd < 0 ? "" : "/dev/null");
        if (kindOf(static_cast<int>(own)) != Kind::Unlogged) { // freopen has kept the number
            m_entries[own] = {};
        }
        kernel(SYS_close, own);
    }
    if (stream != nullptr) {
        stream->_fileno = add(input, fd, {AT_FDCWD, path != nullptr ? path : ""});
    }
    return stream;
}

int LoggedDescriptors::duplicate(int fd, Call<> call) {
    const bool nested = thread.inInput; // also in the child of vfork, which shares this table
    const InputCall input("dup");
    const auto copy = static_cast<int>(call());
    if (nested || m_entries == nullptr || copy < 0 || copy >= kEntries || copy == fd) {
        return copy;
    }
    m_entries[copy] = {};
    if (input.active() && kindOf(fd) != Kind::Unlogged) {
        Entry& source = m_entries[fd];
        const std::uint64_t origin[] = {source.identity, ++source.reads};
        m_entries[copy] = {trace::contentHash(origin, sizeof origin), 0, 0, source.kind};
    }
    return copy;
}

void LoggedDescriptors::close(int fd) {
    awaitOwnDescriptors();
    if (!thread.inInput && kindOf(fd) != Kind::Unlogged) {
        m_entries[fd] = {rank.replays() ? kClosedInReplay : 0, 0, 0, Kind::Unlogged};
    }
}

InputCall& LoggedDescriptors::concern(InputCall& input, int fd, bool consumes) {
    if (!input.active() || kindOf(fd) == Kind::Unlogged) {
        input.deactivate();
        return input;
    }
    std::atomic_ref reads(m_entries[fd].reads);
    return input.of(toWord(m_entries[fd].identity)).of(toWord(consumes ? reads++ : reads.load()));
}

long LoggedDescriptors::read(int fd, const iovec* parts, int count, off_t offset, Call<> call) {
    const Kind kind = kindOf(fd);
    InputCall input("read");
    concern(input, fd, offset < 0)
        .of(offset)
        .needs(fd)
        .sleeps(kind == Kind::Stream || kind == Kind::Unlogged);
    if (!input.active() || parts == nullptr) {
        return input.run([&] {
            const long bytes = call();
            noteSignalsRead(fd, parts, parts != nullptr ? bytes : 0);
            return bytes;
        });
    }
    if (count == 1 && kind != Kind::LargeFile) {
        const long size =
            input.of(toWord(parts->iov_len)).run(call, Filled::counted(parts->iov_base, parts->iov_len));
        if (size > 0 && offset < 0) {
            copies::read(fd, {static_cast<char*>(parts->iov_base), std::size_t(size)});
        }
        return size;
    }
    offset = offset < 0 && kind == Kind::LargeFile ? kernel(SYS_lseek, fd, 0, SEEK_CUR) : offset;
    const long result = input.run(call);
    for (long done = 0; done < result && count-- > 0; ++parts) {
        const std::size_t bytes = std::min(parts->iov_len, static_cast<std::size_t>(result - done));
        if (kind == Kind::LargeFile) {
            exchangeLargeRead(input, fd, {parts->iov_base, bytes}, offset + done);
        } else {
            input.exchange(parts->iov_base, bytes);
        }
        done += toWord(bytes);
    }
    return result;
}

long LoggedDescriptors::write(int fd, std::size_t usual, std::span<const iovec> data, Call<> call) {
    InputCall input("write");
    bool readOnlyInReplay = files::isPast() && fd > STDERR_FILENO && kindOf(fd) == Kind::Unlogged;
    if (concern(input, fd).active()) {
        input.of(std::atomic_ref(m_entries[fd].writes)++);
        if (m_entries[fd].kind == Kind::LargeFile) {
            m_entries[fd].kind = Kind::File; // its contents are logged from here on
            readOnlyInReplay = rank.replays();
        }
    }
    if (readOnlyInReplay && (kernel(SYS_fcntl, fd, F_GETFL) & O_ACCMODE) == O_RDONLY) {
        disconnect(fd);
    }
    const long result = input.runExpecting(toWord(usual), call);
    // A device such as /dev/null accepts data without reading it.
    const bool isFile = kindOf(fd) == Kind::File;
    for (const iovec& part : data) {
        if (input.active() && result == toWord(usual) && part.iov_len != 0 &&
            (isFile || (fd <= STDERR_FILENO &&
                        (rank.replays() || rank.readable.has(toWord(part.iov_base), part.iov_len))))) {
            writtenData.note(fd, {static_cast<const std::byte*>(part.iov_base), part.iov_len});
        }
    }
    return result;
}

long LoggedDescriptors::ask(const char* function, int fd, long argument, Call<> call, Filled filled) {
    InputCall input(function);
    return concern(input, fd).of(argument).run(call, filled);
}

long LoggedDescriptors::seek(int fd, long argument, Call<> call) {
    const long position = ask("lseek", fd, argument, call);
    copies::sought(fd, position);
    return position;
}

long LoggedDescriptors::change(const char* function, int fd, Call<> call) {
    InputCall input(function);
    const bool discarded = concern(input, fd).active() && rank.replays();
    return input.run([&] { return discarded ? 0 : call(); });
}

bool LoggedDescriptors::hasChangedInRun(const struct stat& file) const {
    return files::sys::nanoseconds(file.st_ctim) >= m_startNs;
}

void LoggedDescriptors::unmap(AddressRange range) {
    rank.mappedFiles.remove(range);
    sharedMappings.remove(range);
}

/// Anonymous memory, which the rank shares with its children.
long LoggedDescriptors::mapSharedMemory(std::size_t length, int protection, int flags, Call<> call) {
    InputCall input("mmap of shared memory");
    const long live = input.of(toWord(length)).run(call);
    if (!input.active() || live == -1) {
        return live;
    }
    const AddressRange range{
        std::uint64_t(input.replayed() ? mapPrivately(live, length, flags, -1, 0) : live), length};
    unmap(range);
    if (input.replayed()) {
        kernel(SYS_mprotect, range.begin, length, protection);
    } else {
        rank.mappedFiles.add(range, MappedFiles::Kind::Memory);
    }
    sharedMappings.add({range, std::uint64_t(live), protection, true}, {});
    return toWord(range.begin);
}

/// A replay starts with the contents that the file had when it was mapped.
void* LoggedDescriptors::map(std::size_t length, int protection, int flags, int fd, off_t offset,
                             Call<> call) {
    constexpr std::size_t kPieceBytes = std::size_t{1} << 30;
    const bool shared = (flags & MAP_SHARED) != 0;
    if (fd < 0 && shared) {
        return fromWord<void*>(mapSharedMemory(length, protection, flags, call));
    }
    InputCall input("mmap");
    const long live = concern(input, fd).of(offset).of(toWord(length)).needs(fd).run(call);
    if (!input.active() || live == -1) {
        return fromWord<void*>(live);
    }
    struct stat status {};
    kernel(SYS_fstat, fd, &status);
    // A new output is all zeros, and logging those would take the disk space that the program needs for it. A
    // file system may keep a small file's data without a block.
    if (constexpr off_t kMostInlineBytes = 64 << 10;
        status.st_blocks == 0 && status.st_size > kMostInlineBytes && kindOf(fd) != Kind::LargeFile) {
        status.st_size = 0;
    }
    input.exchange(&status, sizeof status);
    enum class Peers : std::uint8_t { None, OfFile, OfMemory } peers = Peers::None; ///< that may change it
    if (shared && S_ISREG(status.st_mode) && InputCall::isCurrentLog()) {
        const bool mayChange = (protection & PROT_WRITE) != 0 || hasChangedInRun(status);
        if (isSharedMemory(files::pathOfDescriptor(fd).view())) {
            peers = Peers::OfMemory;
        } else if (mayChange &&
                   (length <= SharedMappings::kMostLoggedFileBytes || rank.header->worldSize != 1)) {
            peers = Peers::OfFile;
        } else {
            peers = Peers::None;
        }
    }
    input.exchange(&peers, shared && InputCall::isCurrentLog() ? sizeof peers : 0);
    const bool large = kindOf(fd) == Kind::LargeFile;
    if (input.replayed() && large) {
        requireVersion(fd, status);
    }
    const long address = input.replayed() ? mapPrivately(live, length, flags, large ? fd : -1, offset) : live;
    const AddressRange range{std::uint64_t(address), length};
    unmap(range);
    // The logs of earlier releases have the size of a new output, and its zeros unless it is large.
    const bool hasContents = !large && (protection != PROT_NONE || InputCall::isCurrentLog()) &&
                             status.st_size > offset &&
                             (status.st_blocks != 0 || status.st_size < kLargeFileBytes);
    std::size_t bytes = hasContents ? std::min(length, static_cast<std::size_t>(status.st_size - offset)) : 0;
    if (!input.replayed() && (protection & PROT_READ) == 0) { // the program may make it readable later
        kernel(SYS_mprotect, address, length, protection | PROT_READ);
    }
    // Memory that a peer writes must not change between its hash and its copy in the log.
    const bool isFollowed = peers == Peers::OfMemory ||
                            (peers == Peers::OfFile && length <= SharedMappings::kMostLoggedFileBytes);
    const bool isInMemory = !input.replayed() && isFileInMemory(fd);
    const bool hasHoles = isInMemory && status.st_blocks * S_BLKSIZE < status.st_size;
    void* copy = nullptr;
    if ((isFollowed || hasHoles) && bytes > 0 && !input.replayed()) {
        if (hasRoomForCopy(status, bytes)) {
            copy = copyOfMapping({range.begin, bytes}, isInMemory);
        } else {
            bytes = 0;
        }
    }
    auto* const contents = static_cast<std::byte*>(copy != nullptr ? copy : fromWord<void*>(address));
    for (std::size_t done = 0; done < bytes; done += kPieceBytes) {
        input.exchange(contents + done, std::min(bytes - done, kPieceBytes));
    }
    if (peers != Peers::None) {
        sharedMappings.add({range, std::uint64_t(live), protection, peers == Peers::OfMemory},
                           {contents, bytes});
    }
    if (copy != nullptr) {
        kernel(SYS_munmap, copy, bytes);
    }
    if (input.replayed() || (protection & PROT_READ) == 0) {
        kernel(SYS_mprotect, address, length, protection);
    }
    if (!input.replayed() && S_ISREG(status.st_mode) && !large) {
        rank.mappedFiles.add(range, isInMemory ? MappedFiles::Kind::Memory : MappedFiles::Kind::Data);
    }
    return fromWord<void*>(address);
}

} // namespace stopline::preload
