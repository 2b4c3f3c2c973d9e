#include "tracelib/preload/logs/values/values.h"

#include "tracelib/files/system.h"
#include "tracelib/format/logs/tagged_values.h"
#include "tracelib/preload/base/aside.h"
#include "tracelib/preload/base/growing_mapping.h"
#include "tracelib/preload/base/mpi_names.h"
#include "tracelib/preload/logs/values/process_id.h"
#include "tracelib/preload/rank/process/rank.h"
#include "tracelib/preload/base/spin_lock.h"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <pthread.h>
#include <sys/mman.h>
#include <unistd.h>
#include <utility>

namespace stopline::preload {

using trace::ValueKind;

namespace {

struct Values {
    bool pids; ///< each getpid is noted, as in recordings of earlier releases with --values getpid
    std::byte* out;
    std::uint64_t used;
    std::atomic<std::uint64_t> count; ///< of values, whether they fitted or not
    bool readingsEnded;
    bool findingsEnded;
    void* mapping; ///< of the file, which `out` becomes
    std::uint64_t fileBytes;
    std::int32_t file; ///< number of the agent's descriptor
    int (*openFile)(std::int32_t number, int flags);
};
constinit Values values{};
trace::ValueWriter writer;

/// Room for the values of a process that has not loaded MPI yet. Further ones are not recorded.
constexpr std::size_t kEarlyBytes = std::size_t{512} << 10;

/// Tells the future rank from the other processes of a wrapper script.
std::int64_t commandLineHash() {
    std::byte line[1024];
    const int fd = open("/proc/self/cmdline", O_RDONLY | O_CLOEXEC);
    const ssize_t bytes = read(fd, line, sizeof line);
    close(fd);
    return static_cast<std::int64_t>(trace::hashBytes(line, bytes > 0 ? static_cast<std::size_t>(bytes) : 0));
}

/// The log that this execution is to be given; empty if there is none.
trace::ValueReader mapGiven(const trace::MappingHeader& header, int (*openFile)(std::int32_t number, int flags)) {
    const std::uint64_t bytes = header.givenBytes.load(std::memory_order_acquire);
    const int from = bytes != 0 ? openFile(header.givenDescriptor.load(std::memory_order_relaxed), O_RDONLY) : -1;
    if (from < 0) {
        return {};
    }
    void* log = mmap(asideAddress(), bytes, PROT_READ, MAP_SHARED, from, 0);
    close(from);
    return log == MAP_FAILED ? trace::ValueReader() : trace::ValueReader(static_cast<const std::byte*>(log), bytes);
}

void skipEarlyValuesUntil(ValueKind kind) {
    while (valueLog.following.log.kind() != kind && valueLog.following.log.kind() != ValueKind::EarlyEnd && valueLog.following.log.kind() != ValueKind::None) {
        valueLog.following.log.next();
    }
}

/// Room in the log that only findings can use, and room that only the record of a fatal end can use.
constexpr std::uint64_t kFindingBytes = std::uint64_t{4} << 20;
constexpr std::uint64_t kFatalEndBytes = 1024;

/// True for the items that only a re-execution needs.
bool isReading(ValueKind kind, std::int64_t value) {
    return trace::isUsage(kind, value) || kind < ValueKind::Raced || kind == ValueKind::Sent || kind == ValueKind::Pid || trace::isWrittenWhole(kind);
}

std::uint64_t mostReadingBytes() {
    const std::uint64_t chosen = rank.dataControl != nullptr ? rank.dataControl->recent.readingBytes : 0;
    return chosen != 0 ? chosen : trace::kValueBytes - kFindingBytes;
}

bool makeRoom(std::size_t bytes) {
    const std::uint64_t wanted = values.used + bytes;
    if (wanted <= values.fileBytes) {
        return true;
    }
    const std::uint64_t larger = std::min<std::uint64_t>(values.fileBytes + trace::kValueGrowBytes, trace::kValueBytes);
    if (wanted > larger || !stopline::files::sys::fitsSizeLimit(larger)) {
        return false;
    }
    const LibraryScope scope;
    const int savedErrno = errno;
    const int fd = values.openFile(values.file, O_RDWR);
    const bool done = fd >= 0 && posix_fallocate(fd, 0, static_cast<off_t>(larger)) == 0 &&
                      extendMapping(values.mapping, fd, larger) == 0;
    if (fd >= 0) {
        close(fd);
    }
    errno = savedErrno;
    if (done) {
        values.fileBytes = larger;
    }
    return done;
}

/// False if there is no room. `extra` bytes follow the item.
bool putValue(ValueKind kind, std::int64_t value, const std::byte* bytes, std::size_t extra) {
    const std::size_t spared = trace::describesFatalEnd(kind) ? 0 : kFatalEndBytes;
    if (extra > trace::kMaxRandomBytes || !makeRoom(trace::ValueWriter::kItemBytes + extra + spared)) {
        return false;
    }
    values.used += writer.put(values.out + values.used, kind, rank.recorder.lastEvent(), value, bytes);
    valueLog.following.header->valueLength.store(values.used, std::memory_order_release);
    return true;
}

void endReadings() {
    if (!std::exchange(values.readingsEnded, true)) {
        putValue(ValueKind::ReadingsEnd, 0, nullptr, 0);
        valueLog.following.header->valuesWanted.store(2, std::memory_order_relaxed);
    }
}

} // namespace

constinit ValueLog valueLog{};

/// What an earlier execution has found out about itself is not for this one.
void Following::passFindings() {
    while (log.kind() == ValueKind::Raced || log.kind() == ValueKind::Guarded || log.kind() == ValueKind::RacesEnd ||
           trace::isWrittenWhole(log.kind()) || trace::describesFatalEnd(log.kind()) || log.kind() == ValueKind::Check ||
           log.kind() == ValueKind::SentVersion || (log.kind() == trace::kTaggedValue && !trace::isUsage(log.kind(), log.value()))) {
        log.next();
    }
}

bool valuesConcernHere() {
    return ((valueLog.noting && rank.owner) || valueLog.early) && !valueLog.busy && thread.depth == 0 && isMainThread();
}

bool valuesConcern(const void* caller) {
    return valuesConcernHere() && isProgramCode(caller);
}

bool usesShiftedClocks(const void* caller) {
    return clocksAreShifted() && thread.depth == 0 && !(valueLog.busy && isMainThread()) && isProgramCode(caller);
}

void noteValue(ValueKind kind, std::int64_t value, const std::byte* random) {
    if (rank.replays()) {
        return;
    }
    const std::size_t extra = trace::carriesBytes(kind) && value > 0 ? static_cast<std::size_t>(value) : 0;
    if (valueLog.early) {
        if (extra <= trace::kMaxRandomBytes && values.used + trace::ValueWriter::kItemBytes + extra <= kEarlyBytes) {
            values.used += writer.put(values.out + values.used, kind, 0, value, random);
        }
        return;
    }
    if (isDisplaced()) {
        return;
    }
    static constinit std::atomic<bool> writing{false}; // the checks write from any thread
    const SpinGuard guard(writing);
    values.count.store(values.count.load(std::memory_order_relaxed) + 1, std::memory_order_relaxed);
    if (kind == ValueKind::Random && extra > trace::kMaxRandomBytes) {
        endDataLog(trace::DataLimit::Values);
    }
    if (trace::describesFatalEnd(kind)) {
        putValue(kind, value, random, extra);
    } else if (isReading(kind, value)) {
        if (values.readingsEnded || values.used + extra > mostReadingBytes() || !putValue(kind, value, random, extra)) {
            endReadings();
        }
    } else if (values.findingsEnded || !putValue(kind, value, random, extra)) {
        values.findingsEnded = true;
        endReadings();
    }
}

std::uint64_t mostSampleBytes() {
    return mostReadingBytes() / 8;
}

std::uint64_t valuesNoted() {
    return values.count.load(std::memory_order_relaxed);
}

bool isGiven(ValueKind kind) {
    if (!valueLog.following.on) {
        return false;
    }
    if (valueLog.early) {
        // An interpreter's start-up may read clocks a varying number of times. That must not cost the seeds.
        if (kind == ValueKind::Random) {
            skipEarlyValuesUntil(kind);
        }
        return valueLog.following.log.kind() == kind;
    }
    passHashes();
    if (valueLog.following.log.kind() != kind || valueLog.following.log.event() != rank.recorder.lastEvent()) {
        valueLog.following.on = false;
        return false;
    }
    return true;
}

std::int64_t takeGiven() {
    const std::int64_t value = valueLog.following.log.value();
    valueLog.following.next();
    return value;
}

bool pidsConcern(const void* caller) {
    if (valueLog.early || !valuesConcern(caller)) {
        return false;
    }
    if (values.pids) {
        return true;
    }
    // The recording has them: then this execution gets them.
    if (valueLog.following.on) {
        passHashes();
    }
    return valueLog.following.on && valueLog.following.log.kind() == ValueKind::Pid && valueLog.following.log.event() == rank.recorder.lastEvent();
}

void openEarlyValues(const trace::MappingHeader& header, int (*openFile)(std::int32_t number, int flags)) {
    if (header.valuesWanted.load(std::memory_order_acquire) == 0 || header.eventCount.load(std::memory_order_acquire) != 0) {
        return;
    }
    void* buffer = mmap(nullptr, kEarlyBytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (buffer == MAP_FAILED) {
        return;
    }
    const std::int64_t identity = commandLineHash();
    values.out = static_cast<std::byte*>(buffer);
    valueLog.early = true;
    pthread_atfork(nullptr, nullptr, [] { valueLog.early = false; });
    noteValue(ValueKind::EarlyBegin, identity);
    valueLog.following.log = valueLog.following.fromStart = mapGiven(header, openFile);
    valueLog.following.on = valueLog.following.log.kind() == ValueKind::EarlyBegin && valueLog.following.log.value() == identity;
    valueLog.following.next();
    choosePid(header);
}

void openValues(trace::MappingHeader& header, int (*openFile)(std::int32_t number, int flags)) {
    valueLog.early = false;
    valueLog.following.on = false;
    if (header.valuesWanted.load(std::memory_order_acquire) == 0) {
        return;
    }
    const int savedErrno = errno;
    const std::uint32_t also = header.alsoNoted.load(std::memory_order_relaxed);
    values.pids = (also & trace::kNotePid) != 0;
    valueLog.following.header = &header;
    values.openFile = openFile;
    values.file = header.valueDescriptor.load(std::memory_order_relaxed);
    values.fileBytes = trace::kInitialValueBytes;
    const int fd = openFile(values.file, O_RDWR);
    if (fd >= 0) {
        void* base = mapGrowingFile(fd, trace::kValueBytes);
        close(fd);
        values.mapping = base;
        if (base != MAP_FAILED && makeRoom(trace::ValueWriter::kItemBytes)) {
            if (std::byte* early = std::exchange(values.out, static_cast<std::byte*>(base))) {
                std::memcpy(values.out, early, values.used);
                munmap(early, kEarlyBytes);
                noteValue(ValueKind::EarlyEnd, 0);
            }
            valueLog.noting = true;
            valueLog.hashesSent = (also & trace::kNoteSent) != 0;
        }
    }
    if (valueLog.noting) {
        valueLog.following.log = valueLog.following.fromStart = mapGiven(header, openFile);
        valueLog.following.on = valueLog.following.log.kind() != ValueKind::None;
        if (valueLog.following.log.kind() == ValueKind::EarlyBegin) {
            skipEarlyValuesUntil(ValueKind::EarlyEnd);
            valueLog.following.log.next();
        }
        valueLog.following.passFindings();
        choosePid(header);
    }
    errno = savedErrno;
}

void hideValueLog() {
    if (valueLog.noting) {
        mprotect(values.out, trace::kValueBytes, PROT_NONE);
    }
}

void noteFinding(ValueKind kind, std::int64_t value) {
    if (valueLog.noting && rank.owner && isMainThread()) {
        valueLog.busy = true;
        noteValue(kind, value);
        valueLog.busy = false;
    }
}

void noteCheck(std::span<const std::byte> record) {
    if (valueLog.noting && rank.owner) {
        noteValue(ValueKind::Check, std::ssize(record), record.data());
    }
}

} // namespace stopline::preload
