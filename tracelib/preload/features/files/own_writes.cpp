#include "tracelib/preload/features/files/own_writes.h"

#include "tracelib/files/kept_write_log.h"
#include "tracelib/preload/base/lazy_table.h"
#include "tracelib/preload/features/files/descriptors.h"
#include "tracelib/preload/features/files/view.h"

#include <algorithm>

namespace stopline::preload::files {

namespace {

using Kind = WriteRecord::Kind;

/// After this many writes in quick succession, a descriptor's writes share one record per kBurstNs.
constexpr int kWritesBeforeBurst = 8;
/// Jobs share files by appending, so exact records are worth more there.
constexpr int kAppendsBeforeBurst = 256;
constexpr std::int64_t kBurstNs = 20'000'000;

struct WrittenFile {
    enum class Type : std::uint8_t { Unknown, Ignored, Shared, Local };
    std::atomic<Type> type = Type::Unknown;
    std::atomic<bool> busy = false; ///< a thread owns the members below
    int quickWrites = 0;
    std::int64_t lastWriteNs = 0;
    std::optional<WriteRecord> burst;
};
using Type = WrittenFile::Type;
constinit LazyTable<WrittenFile, kWatchedDescriptors> writtenFiles;
constinit std::atomic<int> highestWritten = -1;

struct UnseenWrites {
    std::atomic<const void*> key = nullptr;
    std::uint64_t largestSize = 0;
    std::optional<WriteRecord> record;
    char path[512] = {}; ///< a mapping outlives its descriptor
};
constinit LazyTable<UnseenWrites, 128> unseenWrites;
constinit std::atomic<int> unseenCount = 0;

constinit KeptWriteLog keptLog;
constinit std::atomic<bool> hasWriteLog = true;
constinit std::atomic<bool> exiting = false;
/// dprintf passes through two hooks.
__attribute__((tls_model("initial-exec"))) constinit thread_local bool insideOwnWrite = false;

WrittenFile* writtenFile(int fd) {
    const std::span<WrittenFile> files = writtenFiles.entries();
    return fd >= 0 && fd < std::ssize(files) ? &files[static_cast<std::size_t>(fd)] : nullptr;
}

const View* loggingView() {
    return hasWriteLog ? View::current() : nullptr;
}

/// When other hosts must see a record. They see the data of a write only after its file is closed, too.
enum class Visible : std::uint8_t { AtOnce, AtClose };

bool logRecord(const WriteRecord& record, Visible visible = Visible::AtOnce) {
    const View* view = loggingView();
    if (view == nullptr || (visible == Visible::AtClose ? keptLog.append(view->store(), record)
                                                        : appendToWriteLog(view->store(), record))) {
        return true;
    }
    hasWriteLog = errno != ENOENT;
    return !hasWriteLog;
}

FileState stateOfDescriptor(int fd) {
    sys::Status status;
    return sys::status(fd, status) ? FileState::of(status) : FileState{};
}

std::uint16_t hostOf(const View& view, std::string_view path) {
    return hostKey(view.store().hostOf(parentOf(path)));
}

/// Not inlined, so that other writes do not need its stack space.
__attribute__((noinline)) Type classify(const View& view, int fd) {
    Path path;
    if (!S_ISREG(stateOfDescriptor(fd).mode) || !view.pathOf(fd, path) || view.isExempt(path)) {
        return Type::Ignored;
    }
    return hostOf(view, path) == 0 ? Type::Shared : Type::Local;
}

/// Never Unknown.
Type typeOf(int fd) {
    WrittenFile* file = writtenFile(fd);
    Type type = file != nullptr ? file->type.load() : Type::Unknown;
    const View* view = type == Type::Ignored ? nullptr : loggingView();
    if (view != nullptr && type == Type::Unknown) {
        type = classify(*view, fd);
        writtenFiles.map();
        if (file = writtenFile(fd); file != nullptr) {
            file->type = type;
            highestWritten = std::max(highestWritten.load(), fd);
        }
    }
    return view != nullptr ? type : Type::Ignored;
}

WriteRecord beginRecord(int fd, OwnWrite::Effect effect) {
    const std::uint16_t host =
        typeOf(fd) == Type::Local ? hostKey(View::instance()->store().settings().host) : 0;
    const std::int64_t now = realTimeNs();
    WriteRecord record = WriteRecord::of(Kind::Begun, stateOfDescriptor(fd), host, now);
    record.appends =
        effect == OwnWrite::Effect::Data && (syscall(SYS_fcntl, fd, F_GETFL) & O_APPEND) != 0 ? 1 : 0;
    record.endNs = realTimeNs() + kBurstNs;
    logRecord(record, effect == OwnWrite::Effect::Data ? Visible::AtClose : Visible::AtOnce);
    return record;
}

void endBurst(int fd, WrittenFile& file) {
    if (!file.burst) {
        return;
    }
    // After a pause, the file's state may be another program's work.
    const FileState state = realTimeNs() - file.lastWriteNs < kBurstNs ? stateOfDescriptor(fd) : FileState{};
    if (state.inode == file.burst->inode) {
        file.burst->end(state);
    } else {
        file.burst->kind = Kind::Lapsed;
        file.burst->endNs = file.lastWriteNs;
    }
    logRecord(*file.burst, Visible::AtClose);
    file.burst.reset();
}

} // namespace

OwnWrite::OwnWrite(int fd, Effect effect) : m_fd(fd) {
    const KeepErrno keep;
    if (insideOwnWrite || typeOf(fd) == Type::Ignored) {
        return;
    }
    m_logs = insideOwnWrite = true;
    if (effect == Effect::Other) {
        endOwnWrites(fd);
    }
    WrittenFile* file = writtenFile(fd);
    m_inBurst = effect == Effect::Data && file != nullptr && !file->busy.exchange(true);
    if (!m_inBurst) {
        m_single = beginRecord(fd, effect);
        return;
    }
    const std::int64_t now = realTimeNs();
    file->quickWrites =
        now - file->lastWriteNs < kBurstNs ? std::min(file->quickWrites + 1, kAppendsBeforeBurst) : 0;
    if (!file->burst || now > file->burst->endNs) {
        endBurst(fd, *file);
        file->burst = beginRecord(fd, effect);
    }
}

void OwnWrite::finish(long result, std::size_t expected) {
    const KeepErrno keep;
    constexpr std::size_t kLargestTransfer = 0x7ffff000; // of one system call
    const auto bytes = static_cast<std::uint64_t>(std::max(result, 0L));
    int error = 0;
    if (result < 0) {
        error = errno;
    } else if (bytes < std::min(expected, kLargestTransfer)) {
        error = ENOSPC;
    }
    if (const View* view = isDataLoss(error) ? View::redirecting() : nullptr;
        view != nullptr && classify(*view, m_fd) != Type::Ignored) {
        view->noteWriteError(error);
    }
    if (!m_logs) {
        return;
    }
    if (WrittenFile* file = writtenFile(m_fd); m_inBurst && file->burst) {
        file->burst->bytes += bytes;
        file->lastWriteNs = realTimeNs();
        const int exactWrites = file->burst->appends != 0 ? kAppendsBeforeBurst : kWritesBeforeBurst;
        if (file->quickWrites < exactWrites || file->lastWriteNs > file->burst->endNs || exiting) {
            endBurst(m_fd, *file);
            file->lastWriteNs = realTimeNs();
        }
        file->busy = false;
    } else {
        m_single.bytes = bytes;
        m_single.end(stateOfDescriptor(m_fd));
        logRecord(m_single);
    }
    insideOwnWrite = false;
}

void endOwnWrites(int fd) {
    keptLog.makeWayFor(fd);
    WrittenFile* file = writtenFile(fd);
    if (file == nullptr || file->type == Type::Unknown) {
        return;
    }
    const bool logged = file->type.exchange(Type::Unknown) != Type::Ignored;
    if (loggingView() != nullptr && !file->busy.exchange(true)) {
        const KeepErrno keep;
        endBurst(fd, *file);
        file->quickWrites = 0;
        file->busy = false;
    }
    if (logged) {
        keptLog.close();
    }
}

void endOwnWrites() {
    for (int fd = 0; fd <= highestWritten; ++fd) {
        endOwnWrites(fd);
    }
}

int checkedForLateError(int result) {
    if (const View* view = result != 0 ? View::redirecting() : nullptr) {
        view->noteWriteError(errno);
    }
    return result;
}

void beginUnseenWrites(const void* key, int fd, std::uint64_t largestSize) {
    const KeepErrno keep;
    if (typeOf(fd) == Type::Ignored) {
        return;
    }
    unseenWrites.map();
    for (UnseenWrites& writes : unseenWrites.entries()) {
        if (const void* unused = nullptr; writes.key.compare_exchange_strong(unused, key)) {
            ++unseenCount;
            const long length = syscall(SYS_readlinkat, AT_FDCWD, sys::descriptorLink(fd).c_str(),
                                        writes.path, sizeof writes.path - 1);
            writes.path[std::max(length, 0L)] = '\0';
            writes.record = beginRecord(fd, OwnWrite::Effect::Other);
            writes.largestSize = std::max(largestSize, writes.record->before.size);
            return;
        }
    }
}

void endUnseenWrites(const void* key) {
    if (unseenCount == 0 || key == nullptr || loggingView() == nullptr) {
        return;
    }
    const KeepErrno keep;
    for (UnseenWrites& writes : unseenWrites.entries()) {
        if (writes.key != key || !writes.record) {
            continue;
        }
        if (const FileState state = FileState::of(writes.path);
            state.inode == writes.record->inode && state.size <= writes.largestSize) {
            writes.record->end(state);
            logRecord(*writes.record);
        }
        writes.key = nullptr;
        --unseenCount;
    }
}

void logOwnChange(const Path& path, const char* changed, const FileState& before, std::int64_t beginNs) {
    const KeepErrno keep;
    const View* view = loggingView();
    const FileState after = view != nullptr ? FileState::of(changed) : FileState{};
    if (!after.exists()) {
        return;
    }
    WriteRecord record =
        WriteRecord::of(Kind::Created, before.exists() ? before : after, hostOf(*view, path), beginNs);
    if (before.exists()) {
        record.end(after);
    }
    logRecord(record);
}

void logOwnRead(const Path& path, const FileState& state) {
    const View* view = loggingView();
    if (view == nullptr || !S_ISREG(state.mode) || state.size == 0) {
        return;
    }
    if (!logRecord(WriteRecord::of(Kind::Read, state, hostOf(*view, path), realTimeNs()))) {
        view->store().clearFlag(kJournalComplete);
    }
}

void endAllWrites() {
    exiting = true;
    endOwnWrites();
    for (const UnseenWrites& writes : unseenWrites.entries()) {
        endUnseenWrites(writes.key);
    }
}

} // namespace stopline::preload::files
