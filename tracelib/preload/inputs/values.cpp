#include "tracelib/preload/inputs/values_impl.h"

#include "tracelib/files/system.h"
#include "tracelib/preload/aside.h"
#include "tracelib/preload/checkpoint/replay_layer.h"
#include "tracelib/preload/datalog/growing_mapping.h"
#include "tracelib/preload/displaced.h"
#include "tracelib/preload/inputs/heap.h"
#include "tracelib/preload/inputs/input_call.h"
#include "tracelib/preload/rank.h"
#include "tracelib/preload/real.h"
#include "tracelib/preload/inputs/sent.h"
#include "tracelib/preload/spin_lock.h"

#include <bit>
#include <cerrno>
#include <cstring>
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>

namespace stopline::preload {

using trace::ValueKind;

namespace {

using ClockGettime = int (*)(clockid_t, timespec*);
using Gettimeofday = int (*)(timeval*, void*);
ClockGettime nextClock;
Gettimeofday nextDay;
std::clock_t (*nextProcessor)();

struct Values {
    bool pids; ///< getpid is noted, as the user wants
    bool logged; ///< the present value goes into the data log too
    std::byte* out;
    std::uint64_t used;
    void* mapping; ///< of the file, which `out` becomes
    std::uint64_t fileBytes;
    std::int32_t file; ///< number of the agent's descriptor
    int (*openFile)(std::int32_t number, int flags);
};
Values values;
trace::ValueWriter writer;

enum class Thread : std::uint8_t { Unknown, Main, Other };
__thread Thread which __attribute__((tls_model("initial-exec")));

/// What MPI and its helpers ask for by themselves is none of the program's.
bool isMpisOwn(const char* path) {
    const char* base = std::strrchr(path, '/');
    base = base == nullptr ? path : base + 1;
    for (const char* prefix : {"libmpi", "libopen-", "mca_", "libpmi", "libprrte", "libuc", "libfabric", "libevent",
                               "libhwloc", "libstopline-", "libibverbs", "librdmacm", "libromio"}) {
        if (std::strncmp(base, prefix, std::strlen(prefix)) == 0) {
            return true;
        }
    }
    return false;
}

/// Whether the code at this return address is the program's, its libraries included.
bool isPrograms(const void* address) {
    // An entry is an address and the answer in one word, because several threads ask.
    static constinit std::atomic<std::uintptr_t> known[256] = {};
    const auto key = reinterpret_cast<std::uintptr_t>(address);
    std::atomic<std::uintptr_t>& slot = known[(key >> 2U) % 256];
    std::uintptr_t entry = slot.load(std::memory_order_relaxed);
    if (entry >> 1U != key) {
        const int savedErrno = errno;
        Dl_info info{};
        const bool programs = dladdr(const_cast<void*>(address), &info) == 0 || info.dli_fname == nullptr || !isMpisOwn(info.dli_fname);
        entry = key << 1U | (programs ? 1U : 0U);
        slot.store(entry, std::memory_order_relaxed);
        errno = savedErrno;
    }
    return (entry & 1U) != 0;
}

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
    while (following.log.kind() != kind && following.log.kind() != ValueKind::EarlyEnd && following.log.kind() != ValueKind::None) {
        following.log.next();
    }
}

void stopNoting() {
    replayLayer.endLog(trace::DataLimit::Values);
    valueState.noting = false;
    following.on = false;
    following.header->valuesWanted.store(2, std::memory_order_relaxed);
}

bool makeRoom(std::size_t bytes) {
    const std::uint64_t wanted = values.used + bytes;
    if (wanted <= values.fileBytes) {
        return true;
    }
    const std::uint64_t larger = values.fileBytes + trace::kValueGrowBytes;
    if (wanted > larger || larger > trace::kValueBytes || !stopline::files::sys::fitsSizeLimit(larger)) {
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

} // namespace

constinit ValueState valueState{};
constinit Following following{};

/// What an earlier execution has found out about itself is not for this one.
void Following::passFindings() {
    while (log.kind() == ValueKind::Raced || log.kind() == ValueKind::Guarded || log.kind() == ValueKind::RacesEnd ||
           trace::isWrittenWhole(log.kind()) || trace::describesFatalEnd(log.kind()) || log.kind() == ValueKind::Check ||
           log.kind() == ValueKind::SentVersion) {
        log.next();
    }
}

bool isMainThread() {
    if (which == Thread::Unknown) [[unlikely]] {
        const int savedErrno = errno;
        which = syscall(SYS_gettid) == syscall(SYS_getpid) ? Thread::Main : Thread::Other;
        errno = savedErrno;
    }
    return which == Thread::Main;
}

bool valuesConcernHere() {
    return ((valueState.noting && rank.owner) || valueState.early) && !valueState.busy && thread.depth == 0 && isMainThread();
}

bool valuesConcern(const void* caller) {
    return valuesConcernHere() && isPrograms(caller);
}

bool usesShiftedClocks(const void* caller) {
    return clocksAreShifted() && thread.depth == 0 && !(valueState.busy && isMainThread()) && isPrograms(caller);
}

void noteValue(ValueKind kind, std::int64_t value, const std::byte* random) {
    if (replayLayer.replays()) {
        return;
    }
    const std::size_t extra = trace::carriesBytes(kind) && value > 0 ? static_cast<std::size_t>(value) : 0;
    if (valueState.early) {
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
    if (extra > trace::kMaxRandomBytes || !makeRoom(trace::ValueWriter::kItemBytes + extra)) {
        stopNoting();
        return;
    }
    values.used += writer.put(values.out + values.used, kind, rank.recorder.lastEvent(), value, random);
    following.header->valueLength.store(values.used, std::memory_order_release);
}

bool isGiven(ValueKind kind) {
    if (!following.on) {
        return false;
    }
    if (valueState.early) {
        // An interpreter's start-up may read clocks a varying number of times. That must not cost the seeds.
        if (kind == ValueKind::Random) {
            skipEarlyValuesUntil(kind);
        }
        return following.log.kind() == kind;
    }
    passHashes();
    if (following.log.kind() != kind || following.log.event() != rank.recorder.lastEvent()) {
        following.on = false;
        return false;
    }
    return true;
}

std::int64_t takeGiven() {
    const std::int64_t value = following.log.value();
    following.next();
    return value;
}

bool replayValue(ValueKind kind, std::int64_t& value, std::span<std::byte> bytes) {
    values.logged = replayLayer.concerns(Events::None);
    if (!values.logged || !replayLayer.beginValue(static_cast<std::uint32_t>(kind), bytes, value)) {
        return replayLayer.replays();
    }
    const std::int64_t system = std::exchange(value, static_cast<std::int64_t>(replayLayer.result()));
    if (isClock(kind)) {
        noteReplayedClock(kind, value, system);
    }
    return true;
}

void logValue(ValueKind kind, std::int64_t value, std::span<const std::byte> bytes) {
    noteValue(kind, value, bytes.data());
    if (values.logged) {
        replayLayer.endValue(static_cast<std::uint32_t>(kind), value, bytes);
    }
}

ssize_t randomBytes(void* buffer, std::size_t length, ssize_t (*ask)(void* context, void* buffer, std::size_t length), void* context) {
    ssize_t got = 0;
    valueState.busy = true;
    if (replayValue(ValueKind::Random, got, {static_cast<std::byte*>(buffer), length})) {
        valueState.busy = false;
        return got;
    }
    if (isGiven(ValueKind::Random) && following.log.value() <= static_cast<std::int64_t>(length)) {
        const std::byte* bytes = following.log.bytes();
        got = static_cast<ssize_t>(takeGiven());
        if (got > 0) {
            std::memcpy(buffer, bytes, static_cast<std::size_t>(got));
        }
    } else {
        got = ask(context, buffer, length);
    }
    logValue(ValueKind::Random, got, {static_cast<const std::byte*>(buffer), got > 0 ? static_cast<std::size_t>(got) : 0});
    valueState.busy = false;
    return got;
}

bool pidsConcern(const void* caller) {
    if (valueState.early || !valuesConcern(caller)) {
        return false;
    }
    if (values.pids) {
        return true;
    }
    // The recording has them: then this execution gets them.
    if (following.on) {
        passHashes();
    }
    return following.on && following.log.kind() == ValueKind::Pid && following.log.event() == rank.recorder.lastEvent();
}

namespace {
constexpr std::int64_t kNsPerSecond = 1'000'000'000;

/// Reads a clock for the code at `caller`.
template <typename Now>
std::int64_t clockValue(ValueKind kind, const void* caller, Now now) {
    if (valuesConcern(caller)) {
        return valueOf(kind, now);
    }
    // A thread that reads before the first replayed value keeps the system's clock, see toProgramClock().
    const bool unshiftedYet = following.on && !clocksAreShifted();
    return unshiftedYet || usesShiftedClocks(caller) ? toProgramClock(kind, now()) : now();
}
} // namespace

void findClocks() {
    const int savedErrno = errno;
    nextClock = reinterpret_cast<ClockGettime>(dlsym(RTLD_NEXT, "clock_gettime"));
    nextDay = reinterpret_cast<Gettimeofday>(dlsym(RTLD_NEXT, "gettimeofday"));
    nextProcessor = reinterpret_cast<std::clock_t (*)()>(dlsym(RTLD_NEXT, "clock"));
    findRandom();
    errno = savedErrno;
}

int realClock(clockid_t clock, timespec* time) {
    return nextClock != nullptr ? nextClock(clock, time) : static_cast<int>(syscall(SYS_clock_gettime, clock, time));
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
    valueState.early = true;
    pthread_atfork(nullptr, nullptr, [] { valueState.early = false; });
    noteValue(ValueKind::EarlyBegin, identity);
    following.log = following.fromStart = mapGiven(header, openFile);
    following.on = following.log.kind() == ValueKind::EarlyBegin && following.log.value() == identity;
    following.log.next();
}

void openValues(trace::MappingHeader& header, int (*openFile)(std::int32_t number, int flags)) {
    valueState.early = false;
    following.on = false;
    if (header.valuesWanted.load(std::memory_order_acquire) == 0) {
        return;
    }
    const int savedErrno = errno;
    const std::uint32_t also = header.alsoNoted.load(std::memory_order_relaxed);
    values.pids = (also & trace::kNotePid) != 0;
    const bool hashes = (also & trace::kNoteSent) != 0;
    following.header = &header;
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
            valueState.noting = true;
            sent.setOn(hashes);
            sent.hashes = hashes;
            heap.start();
        }
    }
    if (valueState.noting) {
        following.log = following.fromStart = mapGiven(header, openFile);
        sent.begin(following.log);
        following.on = following.log.kind() != ValueKind::None;
        if (following.log.kind() == ValueKind::EarlyBegin) {
            skipEarlyValuesUntil(ValueKind::EarlyEnd);
            following.log.next();
        }
        following.passFindings();
    }
    errno = savedErrno;
}

void hideValueLog() {
    if (valueState.noting) {
        mprotect(values.out, trace::kValueBytes, PROT_NONE);
    }
}

void noteFinding(ValueKind kind, std::int64_t value) {
    if (valueState.noting && rank.owner && isMainThread()) {
        valueState.busy = true;
        noteValue(kind, value);
        valueState.busy = false;
    }
}

void noteCheck(std::span<const std::byte> record) {
    if (valueState.noting && rank.owner) {
        noteValue(ValueKind::Check, std::ssize(record), record.data());
    }
}

bool isProgramCode(const void* address) {
    return isPrograms(address);
}

bool findingsAreNoted() {
    return valueState.noting;
}

double valueOfWtime(double (*now)()) {
    if (replayLayer.replays()) { // MPI may never have been initialised
        now = [] { return static_cast<double>(clockNow()) / kNsPerSecond; };
    }
    const auto bits = [now] { return std::bit_cast<std::int64_t>(now()); };
    if (!valuesConcernHere()) {
        return thread.depth != 0 ? now() : std::bit_cast<double>(toProgramClock(ValueKind::Wtime, bits()));
    }
    return std::bit_cast<double>(valueOf(ValueKind::Wtime, bits));
}

} // namespace stopline::preload

using namespace stopline::preload;
using stopline::trace::ValueKind;

STOPLINE_EXPORT int clock_gettime(clockid_t clock, timespec* time) noexcept {
    const ValueKind kind = kindOfClock(clock);
    if (time == nullptr || kind == ValueKind::None || thread.depth != 0) {
        return realClock(clock, time);
    }
    int result = 0;
    const std::int64_t ns = clockValue(kind, __builtin_return_address(0), [&] {
        result = realClock(clock, time);
        return result == 0 ? time->tv_sec * kNsPerSecond + time->tv_nsec : -1;
    });
    if (ns == -1) {
        return result != 0 ? result : realClock(clock, time); // it failed, and does so again
    }
    time->tv_sec = ns / kNsPerSecond;
    time->tv_nsec = ns % kNsPerSecond;
    return 0;
}

/// Only the data log has it. It is shifted like the other clocks, because deadlines are computed from it.
STOPLINE_EXPORT int timespec_get(timespec* time, int base) noexcept {
    const void* caller = __builtin_return_address(0);
    const auto read = [&] {
        const int result = STOPLINE_NEXT(timespec_get)(time, base);
        if (result == TIME_UTC && usesShiftedClocks(caller)) {
            const std::int64_t ns = toProgramClock(kindOfClock(CLOCK_REALTIME), time->tv_sec * kNsPerSecond + time->tv_nsec);
            *time = {ns / kNsPerSecond, ns % kNsPerSecond};
        }
        return result;
    };
    return isMainThread() ? static_cast<int>(InputCall("timespec_get").run(read, Filled::object(time))) : read();
}

STOPLINE_EXPORT time_t time(time_t* result) noexcept {
    const auto now = [] {
        timespec time{};
        realClock(CLOCK_REALTIME_COARSE, &time); // as libc's own: it must not be ahead of what files are stamped with
        return static_cast<std::int64_t>(time.tv_sec);
    };
    const std::int64_t seconds = clockValue(ValueKind::Time, __builtin_return_address(0), now);
    if (result != nullptr) {
        *result = static_cast<time_t>(seconds);
    }
    return static_cast<time_t>(seconds);
}

#if __GLIBC_PREREQ(2, 31)
using TimeZone = void;
#else
using TimeZone = struct timezone;
#endif
STOPLINE_EXPORT int gettimeofday(timeval* time, TimeZone* zone) noexcept {
    const auto ask = [&] {
        return nextDay != nullptr ? nextDay(time, zone) : static_cast<int>(syscall(SYS_gettimeofday, time, zone));
    };
    if (mayBeNull(time) == nullptr || thread.depth != 0) {
        return ask();
    }
    const std::int64_t us = clockValue(ValueKind::Day, __builtin_return_address(0), [&] {
        ask();
        return time->tv_sec * std::int64_t{1'000'000} + time->tv_usec;
    });
    if (zone != nullptr) {
        timeval unused{};
        if (nextDay != nullptr) {
            nextDay(&unused, zone);
        }
    }
    time->tv_sec = us / 1'000'000;
    time->tv_usec = us % 1'000'000;
    return 0;
}

STOPLINE_EXPORT std::clock_t clock() noexcept {
    const auto now = [] {
        if (nextProcessor != nullptr) {
            return static_cast<std::int64_t>(nextProcessor());
        }
        timespec time{};
        return realClock(CLOCK_PROCESS_CPUTIME_ID, &time) == 0
                   ? static_cast<std::int64_t>(time.tv_sec) * CLOCKS_PER_SEC + time.tv_nsec / (kNsPerSecond / CLOCKS_PER_SEC)
                   : -1;
    };
    return static_cast<std::clock_t>(clockValue(ValueKind::Processor, __builtin_return_address(0), now));
}

STOPLINE_EXPORT double MPI_Wtime() {
    const LibraryScope scope;
    using Wtime = double (*)();
    static Wtime next = nullptr;
    if (next == nullptr) {
        next = reinterpret_cast<Wtime>(nextDefinition("PMPI_Wtime"));
        if (next == nullptr) {
            return 0;
        }
    }
    return valueOfWtime(next);
}
STOPLINE_EXPORT double PMPI_Wtime() __attribute__((alias("MPI_Wtime")));
