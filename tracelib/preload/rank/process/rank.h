// The rank that this process plays: its mapping, states, recording and holding. One instance, in static memory.
#pragma once

#include "tracelib/format/mapping.h"
#include "tracelib/format/trace/recorder.h"
#include "tracelib/machine/machine.h"
#include "tracelib/preload/base/thread_state.h"
#include "tracelib/preload/rank/process/fork_safety.h"
#include "tracelib/preload/rank/process/gpu_use.h"
#include "tracelib/preload/rank/process/handler_counter.h"
#include "tracelib/preload/rank/process/mapped_files.h"
#include "tracelib/preload/rank/process/readable_memory.h"
#include "tracelib/preload/rank/process/signals.h"
#include "tracelib/preload/rank/process/threads.h"

#include <atomic>
#include <climits>
#include <cstdint>
#include <utility>

/// To repeat an assignment, gdb sets this event number and a breakpoint in the function, which is called from then on.
extern "C" __attribute__((visibility("hidden"))) volatile std::uint64_t stopline_watched_event;
extern "C" void stopline_event_reached();

namespace stopline::preload {

using trace::DetailsView;
using trace::FunctionId;

/// How far the process has come with MPI.
enum class Phase : std::uint8_t {
    Outside,  ///< not our process, or before MPI_Init: nothing is recorded
    Starting, ///< inside MPI_Init
    Live,   ///< between the end of MPI_Init and the begin of MPI_Finalize: MPI can be asked to make progress
    Ending, ///< inside MPI_Finalize
    Finalized,
};

/// What the process does with the data log. Replay is final: it is the mode of the past, and of a rank that runs alone.
enum class LogMode : std::uint8_t { Off, Log, Replay };

/// The only calls from a lower folder to a higher one. They are set when the process claims the mapping.
struct Hooks {
    void (*whileHeld)();                                 ///< called again and again, to keep MPI going
    void (*beforeStop)();                                ///< the debugger is about to stop the thread
    void (*atUncaughtException)();                       ///< it is about to end the script
    void (*onCommunicator)(const trace::CommView& comm); ///< it has got an index in the trace
};

/// A thread's poll whose begin has been recorded and whose end has not.
struct OpenPoll {
    FunctionId function;
    std::atomic<std::uint16_t> thread;
    CodeAddress site;
    std::uint64_t failures;
    // In execution time:
    TimeNs began;
    TimeNs left; ///< the last failed try has returned, or else `began`
    TimeNs work; ///< the sum of the long pauses between tries
    // What its begin has asked for: of a probe, else nothing.
    CommIndex comm;
    std::int32_t source;
    std::int32_t tag;
};

inline constexpr unsigned kPollSlots = 64;

struct Rank {
    trace::MappingHeader* header; ///< null: not traced
    std::atomic<bool> recording; ///< events are wanted: from the begin of MPI_Init to the end of MPI_Finalize
    bool owner;                  ///< this process has claimed the mapping
    bool multiple;               ///< MPI_THREAD_MULTIPLE: several threads may be in wrappers
    Phase phase;
    LogMode logMode;
    std::atomic<std::uint32_t> holder; ///< ordinal + 1 of the thread that is held, 0 for none; a futex word
    trace::DataControl* dataControl; ///< of the data log, unless that is off
    Hooks hooks;
    std::int32_t pid;
    std::int32_t recordedPid; ///< that a rank which runs alone shows to the program; 0: its own
    std::int32_t tagUpperBound;
    std::uint32_t threads;  ///< ordinals given
    std::uint32_t requests; ///< serials given
    std::uint32_t messages; ///< matched messages so far
    std::uint64_t jitter;   ///< state of the generator of delays; 0: calls are not delayed
    std::atomic<std::uint64_t> openPolls; ///< one bit a slot; read without the lock, changed under it
    OpenPoll polls[kPollSlots];
    trace::Recorder recorder;
    char mapPath[PATH_MAX]; ///< noted at load, because the program may change its environment; empty: there is none

    // What the library knows about the process.
    ProgramSignals signals;
    HandlerCounter handlers;
    ProgramThreads programThreads;
    ReadableMemory readable;
    MappedFiles mappedFiles;
    ForkSafety forkSafety;
    GpuUse gpu;

    [[nodiscard]] bool replays() const { return logMode == LogMode::Replay; }
    [[nodiscard]] std::int32_t shownPid() const { return recordedPid != 0 ? recordedPid : pid; }
};
extern Rank rank;

/// Threads beyond the number of slots share them, and end each other's polls.
inline unsigned pollSlot() {
    return thread.ordinal % kPollSlots;
}
inline OpenPoll& ownPoll() {
    return rank.polls[pollSlot()];
}

/// Guards everything in `rank` where threads may be several. Never held over a call into MPI that can block.
class RankLock {
  public:
    RankLock() {
        if (rank.multiple) [[unlikely]] {
            take();
        }
    }
    ~RankLock() {
        if (rank.multiple) [[unlikely]] {
            give();
        }
    }
    RankLock(const RankLock&) = delete;
    RankLock& operator=(const RankLock&) = delete;

  private:
    static void take();
    static void give();
};

// --- rank.cpp ---

void setState(trace::RankState state);
/// This process has claimed the mapping, but a later one has called MPI_Init first and is now the rank. The
/// mapping and the agent's logs belong to that one.
bool isDisplaced();
/// Ends the data log, if the rank writes one. Any thread may call this.
void endDataLog(trace::DataLimit limit);
/// Says something to the user, once for each process and text.
void complain(const char* what, int error);

// --- hold.cpp ---
/// Waits for the debugger if `gate` is where it wants to join.
void waitAtGate(trace::Gate gate);
/// Holds at an event that has reached the threshold, unless another thread does.
void holdAt(std::uint64_t event);
/// Called after an event has been recorded, outside the lock: holds if it was the threshold.
inline void holdIfWanted(std::uint64_t event) {
    if (event >= stopline_watched_event) [[unlikely]] {
        stopline_event_reached();
    }
    if (event >= rank.header->threshold.load(std::memory_order_acquire)) [[unlikely]] {
        holdAt(event);
    }
}
void waitForHolder();
/// A thread that comes to a call while another one is held waits for it.
inline void waitWhileOtherHolds() {
    if (rank.holder.load(std::memory_order_acquire) != 0) [[unlikely]] {
        waitForHolder();
    }
}
/// Enters the stop function, if a debugger is there.
void stopForDebugger(trace::StopReason reason, std::int32_t code);
bool debuggerIsThere();

// --- clock.cpp ---
/// Finds libc's clock_gettime. Calls before it go to the kernel.
void findRealClock();
/// The system's clock, whatever the program is given.
int realClock(clockid_t clock, timespec* time);
/// The cycle counter's reading at a known time, and its rate.
struct ClockAnchor {
    std::uint64_t ticks;
    TimeNs ns;
    std::uint64_t scale;      ///< ns a tick, times 2^32
    std::uint64_t trustTicks; ///< how far from the anchor the scale is good; 0 while the counter is not used

    [[nodiscard]] TimeNs timeAfter(std::uint64_t passed) const {
        __extension__ using Wide = unsigned __int128;
        return ns + static_cast<TimeNs>((static_cast<Wide>(passed) * scale) >> 32);
    }
};
extern ClockAnchor clockAnchor;
/// Reads the kernel's clock, and takes a new anchor when the last one is old enough.
TimeNs clockFromKernel();
/// CLOCK_MONOTONIC in ns.
[[gnu::always_inline]] inline TimeNs clockNow() {
    if (!rank.multiple && clockAnchor.trustTicks != 0) [[likely]] {
        const std::uint64_t passed = machine::readCycleCounter() - clockAnchor.ticks;
        if (passed < clockAnchor.trustTicks) [[likely]] {
            return clockAnchor.timeAfter(passed);
        }
    }
    return clockFromKernel();
}
/// Execution time of a moment.
[[gnu::always_inline]] inline TimeNs executionTime(TimeNs moment) {
    return moment - rank.header->originNs.load(std::memory_order_relaxed) -
           rank.header->heldNs.load(std::memory_order_relaxed);
}
/// Execution time of the begin of the present call. Only the first use in a call can spare a reading of the clock.
[[gnu::always_inline]] inline TimeNs takeEntryTime() {
    const TimeNs known = std::exchange(thread.entryTime, 0);
    return known != 0 ? known : executionTime(clockNow());
}

} // namespace stopline::preload

/// Where gdb stops a rank: entered when a rank has been released at its threshold, or is about to end.
extern "C" __attribute__((visibility("default"))) void stopline_stop_here();
