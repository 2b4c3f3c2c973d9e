// From the constructor to the claim: which process is the rank, and in which order its parts start.
#include "tracelib/preload/base/pages.h"
#include "tracelib/preload/base/agent_access.h"
#include "tracelib/preload/base/unset_fill.h"
#include "tracelib/preload/base/library_heap.h"
#include "tracelib/preload/entry/stages/fatal_end.h"
#include "tracelib/preload/entry/stages/replay_layer.h"
#include "tracelib/files/system.h"
#include "tracelib/preload/features/checks/checks.h"
#include "tracelib/preload/base/growing_mapping.h"
#include "tracelib/preload/features/order/ordering.h"
#include "tracelib/preload/rank/mpi/mpi_state.h"
#include "tracelib/preload/entry/stages/session.h"
#include "tracelib/preload/features/sent/sent.h"
#include "tracelib/preload/features/python/python_rank.h"
#include "tracelib/preload/features/python/script_start.h"
#include "tracelib/preload/features/threads/serial_team.h"
#include "tracelib/preload/features/threads/task_team.h"
#include "tracelib/preload/logs/values/values.h"

#include <cerrno>
#include <cstddef>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace stopline::preload {

using trace::Gate;
using trace::MappingHeader;
using trace::RankState;

namespace {

alignas(trace::RecorderMemory) std::byte recorderMemory[sizeof(trace::RecorderMemory)]; ///< zeroed; it needs no constructor
std::size_t mapBytes;
bool wasForked; ///< from the process that had claimed the mapping

constexpr const char* kVersionString = "stopline-mpi 0.1.0";

constexpr Hooks kHooks{.whileHeld = makeProgress,
                       .beforeStop = [] { sent.mark(); },
                       .atUncaughtException = holdAtException,
                       .onCommunicator = [](const trace::CommView& comm) {
                           if (ordering.online.on) {
                               ordering.online.addComm(comm);
                           }
                       }};

TimeNs toleranceWanted() {
    const char* text = std::getenv(trace::kToleranceVariable);
    if (text == nullptr || *text == '\0') {
        return trace::kDefaultToleranceNs;
    }
    char* end = nullptr;
    const long long value = std::strtoll(text, &end, 10);
    return *end != '\0' || value < 0 ? trace::kDefaultToleranceNs : value;
}

/// A child has our memory but is not the rank.
void forget() {
    rank.recording.store(false, std::memory_order_relaxed);
    rank.owner = false;
    wasForked = true;
}

bool isFit(const MappingHeader& header) {
    if (header.magic != trace::kMappingMagic) {
        complain("STOPLINE_MAP names no recording", 0);
        return false;
    }
    if (header.formatVersion != trace::kFormatVersion || header.headerBytes != sizeof(MappingHeader)) {
        complain("the debugger and this library are of different versions", 0);
        return false;
    }
    return true;
}

/// Notes where the mapping is, at the start: the program may change its environment before it comes to MPI. False: there
/// is none.
bool notePath() {
    const char* path = std::getenv(trace::kMapVariable);
    if (path == nullptr || *path == '\0' || std::strlen(path) >= sizeof rank.mapPath) {
        return false;
    }
    std::strcpy(rank.mapPath, path);
    noteAgent(path);
    admitDebugger(); // before the program's code, which may choose a tracer itself
    mpi.comms.setSpawned(std::getenv(trace::kSpawnedVariable));
    return true;
}

/// As open() does: -1 and errno on failure.
int openFileOfAgent(const char* path, int flags) {
    const long file = openAgentFile(path, flags | O_CLOEXEC);
    if (file < 0) {
        errno = static_cast<int>(-file);
    }
    return file < 0 ? -1 : static_cast<int>(file);
}

MappingHeader* openMapping() {
    if (rank.mapPath[0] == '\0') {
        return nullptr;
    }
    const int fd = openFileOfAgent(rank.mapPath, O_RDWR);
    if (fd < 0) {
        if (errno == EACCES) {
            complain("the agent cannot be reached from another user ID, PID namespace or network namespace", 0);
        } else {
            knockAtAgent(); // if it is gone, the program has outlived its session and runs on undisturbed
        }
        return nullptr;
    }
    void* base = MAP_FAILED;
    std::uint64_t blockBytes = 0;
    if (lseek(fd, 0, SEEK_END) >= static_cast<off_t>(trace::kBlockOffset) &&
        pread(fd, &blockBytes, sizeof blockBytes, offsetof(MappingHeader, blockBytes)) == sizeof blockBytes) {
        mapBytes = trace::mappedBytes(trace::blockBytesFor(blockBytes));
        base = mapGrowingFile(fd, mapBytes);
    }
    const int error = errno;
    close(fd);
    if (base == MAP_FAILED) {
        complain("the recording cannot be mapped", error);
        return nullptr;
    }
    auto* header = static_cast<MappingHeader*>(base);
    if (!isFit(*header)) {
        munmap(base, mapBytes);
        return nullptr;
    }
    return header;
}

/// Opens another file of the agent: its mappings' path with another number. -1: it cannot be.
int openOfAgent(std::int32_t number, int flags) {
    char path[PATH_MAX];
    const char* last = std::strrchr(rank.mapPath, '/');
    const int length = last == nullptr ? -1
                                       : std::snprintf(path, sizeof path, "%.*s/%d", static_cast<int>(last - rank.mapPath),
                                                       rank.mapPath, number);
    return length > 0 && static_cast<std::size_t>(length) < sizeof path ? openFileOfAgent(path, flags) : -1;
}

bool meetDebuggerEarly();
void leaveDebuggerEarly();

/// Prints nothing and leaves the mapping alone: most such processes never load MPI.
void noteEarlyValues() {
    const int fd = openFileOfAgent(rank.mapPath, O_RDONLY);
    if (fd < 0) {
        return;
    }
    MappingHeader header{};
    const bool whole = pread(fd, &header, sizeof header, 0) == sizeof header;
    close(fd);
    if (whole && header.magic == trace::kMappingMagic && header.formatVersion == trace::kFormatVersion) {
        openEarlyValues(header, openOfAgent);
        // A process that starts after the rank's MPI_Init is a helper of the rank.
        expectScript(header.eventCount.load() == 0 ? header.alsoNoted.load() : 0,
                     {meetDebuggerEarly, leaveDebuggerEarly});
    }
}

/// Follows the order log that the agent has put beside the mapping, if there is one.
void openOrder(const MappingHeader& header) {
    const std::uint64_t bytes = header.orderBytes.load(std::memory_order_acquire);
    if (bytes == 0) {
        return;
    }
    const int fd = openOfAgent(header.orderDescriptor.load(std::memory_order_relaxed), O_RDONLY);
    void* log = fd < 0 ? MAP_FAILED : mmap(nullptr, bytes, PROT_READ, MAP_SHARED, fd, 0);
    const int error = errno;
    if (fd >= 0) {
        close(fd);
    }
    if (log == MAP_FAILED) {
        complain("the order of the recorded execution cannot be read, and is not followed", error);
        return;
    }
    ordering.forced.follow(static_cast<const std::byte*>(log), bytes);
}

bool hasAgent() {
    char path[PATH_MAX];
    return findAgent(path, sizeof path);
}

/// A process that calls MPI_Init with these variables takes the rank's place in the launcher's job.
bool hasLauncherPlace() {
    return std::getenv("PMIX_RANK") != nullptr || std::getenv("PMI_RANK") != nullptr;
}

/// Enters this process in the mapping. A wrapper script may have run other MPI-linked programs before: one that
/// has recorded nothing gives way when it has ended, or when this process calls MPI_Init.
bool takeMapping(MappingHeader& header, bool inInit) {
    constexpr TimeNs kLookNs = 2'000'000;
    while (true) {
        // The agent answers a cleared pid with new logs and the state Absent.
        const bool isFresh = header.state.load() == static_cast<std::uint32_t>(RankState::Absent);
        std::int32_t owner = header.pid.load();
        if (owner == rank.pid && header.eventCount.load() == 0) {
            // The same process after an exec. Its debugger has to learn where the stop function is now.
            header.gateOpen.store(0, std::memory_order_release);
            return true;
        }
        if (owner == 0 && !isFresh && hasAgent()) {
            futexWait(header.state, header.state.load(), kLookNs);
        } else if (owner == 0) {
            if (header.pid.compare_exchange_strong(owner, rank.pid)) {
                return true;
            }
        } else if (header.eventCount.load() != 0) {
            return false;
        } else if ((kill(owner, 0) != 0 && errno == ESRCH) || (inInit && !wasForked && hasLauncherPlace() && hasAgent())) {
            header.pid.compare_exchange_strong(owner, 0);
            header.stateSequence.fetch_add(1);
            futexWake(header.stateSequence);
        } else {
            if (inInit && wasForked) {
                complain("MPI_Init was called in a forked child of the program", 0);
            }
            return false;
        }
    }
}

/// Tells the agent what it needs to attach gdb, and starts the clock of the execution.
void announceProcess(MappingHeader& header) {
    header.libraryBuild =
        trace::hashBytes(reinterpret_cast<const std::byte*>(kVersionString), std::strlen(kVersionString));
    header.callerTid.store(static_cast<std::int32_t>(syscall(SYS_gettid)), std::memory_order_relaxed);
    header.worldRank.store(-1, std::memory_order_relaxed);
    Dl_info info{};
    if (dladdr(reinterpret_cast<void*>(&stopline_stop_here), &info) != 0) {
        header.libraryBase.store(reinterpret_cast<std::uintptr_t>(info.dli_fbase), std::memory_order_relaxed);
    }
    header.stopFunction.store(reinterpret_cast<std::uintptr_t>(&stopline_stop_here),
                              std::memory_order_release);
    header.originNs.store(clockNow(), std::memory_order_relaxed);
    header.heldNs.store(0, std::memory_order_relaxed);
}

/// Takes the mapping as a program that is linked with MPI does at load, but starts no logs. Without a place in the
/// launcher's job, no process that calls MPI_Init later could take the mapping over.
bool meetDebuggerEarly() {
    MappingHeader* header = rank.header == nullptr && hasLauncherPlace() ? openMapping() : nullptr;
    if (header == nullptr) {
        return false;
    }
    rank.pid = getpid();
    const bool meets = header->gate.load() == static_cast<std::uint32_t>(Gate::Constructor) && takeMapping(*header, false);
    if (meets) {
        announceProcess(*header);
        rank.header = header;
        waitAtGate(Gate::Constructor);
        rank.header = nullptr;
    }
    munmap(header, mapBytes);
    return meets;
}

void leaveDebuggerEarly() {
    constexpr TimeNs kLookNs = 2'000'000;
    MappingHeader* header = openMapping();
    if (header == nullptr) {
        return;
    }
    if (std::int32_t owner = rank.pid; header->pid.compare_exchange_strong(owner, 0)) {
        header->stateSequence.fetch_add(1);
        futexWake(header->stateSequence);
        while (header->pid.load() == 0 && header->state.load() != static_cast<std::uint32_t>(RankState::Absent) && hasAgent()) {
            futexWait(header->state, header->state.load(), kLookNs);
        }
    }
    munmap(header, mapBytes);
}

} // namespace

/// Makes the mapping's file larger (GrowFunction).
static int growFile(void*, std::uint64_t bytes) {
    const int savedErrno = errno;
    const int fd = openFileOfAgent(rank.mapPath, O_RDWR);
    int error = fd < 0 ? errno : 0;
    if (fd >= 0) {
        error = stopline::files::sys::fitsSizeLimit(bytes) ? posix_fallocate(fd, 0, static_cast<off_t>(bytes)) : EFBIG;
        error = error != 0 ? error : extendMapping(rank.header, fd, bytes);
        close(fd);
    }
    if (error != 0) {
        complain("the recording stops here: no room for it; the program and the debugger go on", error);
    }
    errno = savedErrno;
    return error;
}

static bool claimAt(bool inInit) {
    if (rank.owner) {
        return rank.owner = !isDisplaced();
    }
    if (rank.header == nullptr) {
        rank.header = openMapping();
    }
    if (rank.header == nullptr) {
        return false;
    }
    MappingHeader& header = *rank.header;
    rank.pid = getpid();
    const bool metDebugger = endScriptStart() && header.pid.load() == rank.pid;
    if (!metDebugger && !takeMapping(header, inInit)) {
        munmap(rank.header, mapBytes);
        rank.header = nullptr;
        return false;
    }
    admitDebugger(); // this may be a fork of the process that loaded the library
    rank.owner = true;
    rank.hooks = kHooks;
    pthread_atfork(nullptr, nullptr, forget);
    libraryHeap.enable();
    if (!metDebugger) {
        announceProcess(header);
    }
    rank.recorder.open(reinterpret_cast<std::byte*>(&header), reinterpret_cast<trace::RecorderMemory*>(recorderMemory),
                       growFile, nullptr, toleranceWanted());
    openOrder(header);
    openValues(header, openOfAgent);
    if (valueLog.noting) {
        sent.begin();
    }
    startPython();
    if ((header.alsoNoted.load(std::memory_order_relaxed) & trace::kNoteChecks) != 0) {
        startChecks();
    }
    if ((header.alsoNoted.load(std::memory_order_relaxed) & trace::kSerialThreads) != 0) {
        SerialTeam::enable();
    }
    if ((header.alsoNoted.load(std::memory_order_relaxed) & trace::kScheduleTasks) != 0) {
        TaskTeam::wantLive();
    }
    rank.jitter = header.jitter.load(std::memory_order_relaxed);
    setState(RankState::Running);
    if (inInit) {
        unsetFill.pauseUntilInit();
    }
    replayLayer.open(openOfAgent);
    if (rank.header == &header && rank.replays()) {
        // A rank that runs alone writes neither. valgrind's leak check would take minutes over the parts beyond the files' ends.
        const std::size_t kept = AddressRange{0, trace::kBlockOffset}.wholePages().bytes;
        mprotect(reinterpret_cast<std::byte*>(&header) + kept, trace::mappedBytes(trace::blockBytesFor(rank.header->blockBytes)) - kept, PROT_NONE);
        hideValueLog();
        if (inInit) { // a replayed MPI_Init has no gate
            waitAtGate(Gate::Init);
        }
    }
    return true;
}

bool claim() {
    return claimAt(true);
}

void startSession() {
    // A process that is not linked with MPI may come to it later, as python does; until then only its inputs are noted.
    if (notePath() && mpiIsLinked() && claimAt(false)) {
        rank.header->mpiLinked.store(1, std::memory_order_release);
        waitAtGate(Gate::Constructor);
    } else if (rank.mapPath[0] != '\0' && !mpiIsLinked()) {
        noteEarlyValues();
    }
}

void endSession() {
    replayLayer.beforeExit();
    if (rank.header != nullptr && rank.owner && getpid() == rank.shownPid()) {
        setState(RankState::Exiting);
    }
}

} // namespace stopline::preload
