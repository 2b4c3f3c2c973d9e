// Holding at a threshold while MPI goes on (DESIGN section 4), and stopping before a rank ends.
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/rank/process/rank.h"
#include "tracelib/preload/rank/process/trap_guard.h"

#include <cerrno>
#include <cstring>

/// gdb's breakpoint. Must stay a real function with a real call before and behind it.
extern "C" __attribute__((noinline, noipa, used)) void stopline_stop_here() {
    asm volatile("" ::: "memory");
}

volatile std::uint64_t stopline_watched_event = UINT64_MAX;

extern "C" __attribute__((noinline, noipa, used)) void stopline_event_reached() {
    asm volatile("" ::: "memory");
}

namespace stopline::preload {

using trace::Gate;
using trace::MappedStop;
using trace::MappingHeader;
using trace::RankState;
using trace::StopReason;

namespace {

constexpr TimeNs kShortPause = 20'000;
constexpr TimeNs kLongPause = 500'000;
constexpr TimeNs kIdlePause = 50'000'000; ///< where MPI needs no progress
constexpr int kEagerRounds =
    100; ///< rounds with short pauses: peers in the middle of a long message finish soon

/// Books the time since `begin` as held: instead of whatever else has been added to `heldAtBegin` since, and
/// as a stop of its own in the recording.
void bookHeld(TimeNs begin, TimeNs heldAtBegin) {
    MappingHeader& header = *rank.header;
    const TimeNs end = clockNow();
    // What the agent added meanwhile is part of this span.
    header.heldNs.store(heldAtBegin + (end - begin), std::memory_order_release);
    const std::uint32_t number = header.stopCount.fetch_add(1, std::memory_order_acq_rel);
    if (number >= trace::kMaxStops) {
        return;
    }
    auto* stops = reinterpret_cast<MappedStop*>(reinterpret_cast<std::byte*>(&header) + trace::kStopOffset);
    stops[number].event = header.eventCount.load(std::memory_order_relaxed);
    stops[number].beginNs = begin;
    stops[number].endNs = end;
    stops[number].ready.store(1, std::memory_order_release);
}

/// Enters the stop function and books the time from `begin` on as held.
void stopNow(StopReason reason, std::int32_t code, TimeNs begin, TimeNs heldAtBegin) {
    rank.hooks.beforeStop();
    MappingHeader& header = *rank.header;
    header.stopReason.store(static_cast<std::uint32_t>(reason), std::memory_order_relaxed);
    header.stopCode.store(code, std::memory_order_relaxed);
    header.inHold.store(1, std::memory_order_release);
    setState(RankState::Stopping);
    stopline_stop_here();
    asm volatile("" ::: "memory");
    bookHeld(begin, heldAtBegin);
    header.stopReason.store(static_cast<std::uint32_t>(StopReason::None), std::memory_order_relaxed);
    header.inHold.store(0, std::memory_order_release);
    setState(RankState::Running);
}

void hold() {
    MappingHeader& header = *rank.header;
    const int savedErrno = errno;
    const TimeNs begin = clockNow();
    const TimeNs heldAtBegin = header.heldNs.load(std::memory_order_relaxed);
    header.stopReason.store(static_cast<std::uint32_t>(StopReason::None), std::memory_order_relaxed);
    rank.holder.store(std::uint32_t{thread.ordinal} + 1, std::memory_order_release);
    header.inHold.store(1, std::memory_order_release);
    header.release.store(0, std::memory_order_release); // one given twice is not for this hold
    setState(RankState::Arrived);
    for (int round = 0; header.release.load(std::memory_order_acquire) == 0; ++round) {
        rank.hooks.whileHeld();
        const TimeNs pause = round < kEagerRounds ? kShortPause : kLongPause;
        futexWait(header.release, 0, rank.phase == Phase::Live ? pause : kIdlePause);
    }
    header.release.store(0, std::memory_order_release);
    stopNow(StopReason::Threshold, 0, begin, heldAtBegin);
    rank.holder.store(0, std::memory_order_release);
    futexWake(rank.holder);
    errno = savedErrno;
}

} // namespace

void waitAtGate(Gate gate) {
    MappingHeader& header = *rank.header;
    const auto wanted = static_cast<Gate>(header.gate.load(std::memory_order_acquire));
    // What is not linked with MPI has not waited in the constructor: MPI_Init is where it is first known.
    const bool late = gate == Gate::Init && wanted == Gate::Constructor &&
                      header.gateOpen.load(std::memory_order_acquire) == 0;
    if (wanted != gate && !late) {
        return;
    }
    const int savedErrno = errno;
    const TimeNs begin = clockNow();
    const TimeNs heldAtBegin = header.heldNs.load(std::memory_order_relaxed);
    setState(RankState::AtGate);
    while (header.gateOpen.load(std::memory_order_acquire) == 0) {
        // With a limit: an agent that only stores the word is heard as well.
        futexWait(header.gateOpen, 0, 50'000'000);
    }
    if (debuggerIsThere()) {
        catchTraps();
    }
    bookHeld(begin, heldAtBegin);
    setState(RankState::Running);
    errno = savedErrno;
}

void holdAt(std::uint64_t event) {
    MappingHeader& header = *rank.header;
    if (header.magic != trace::kMappingMagic || header.formatVersion != trace::kFormatVersion) {
        // Overwritten by the program: this threshold is not the debugger's, and nobody would end the hold.
        rank.recorder.switchOff(EUCLEAN);
        header.threshold.store(kNoThreshold.value(), std::memory_order_release);
        return;
    }
    std::uint64_t threshold = rank.header->threshold.load(std::memory_order_acquire);
    // The debugger may move it meanwhile; and of two threads only one holds.
    while (event >= threshold) {
        if (rank.header->threshold.compare_exchange_weak(threshold, kNoThreshold.value(),
                                                         std::memory_order_acq_rel)) {
            hold();
            rank.programThreads.endHold();
            // A threshold at or below the event, set while the rank stood here, means: hold again, for the
            // peers' sake.
            threshold = rank.header->threshold.load(std::memory_order_acquire);
        }
    }
}

void waitForHolder() {
    std::uint32_t who = rank.holder.load(std::memory_order_acquire);
    const int savedErrno = errno;
    for (; who != 0 && who != std::uint32_t{thread.ordinal} + 1;
         who = rank.holder.load(std::memory_order_acquire)) {
        futexWait(rank.holder, who, 50'000'000);
    }
    errno = savedErrno;
}

bool debuggerIsThere() {
    char text[4096];
    readText("/proc/self/status", text, sizeof text);
    const char* tracer = std::strstr(text, "TracerPid:");
    if (tracer == nullptr) {
        return false;
    }
    tracer += std::strlen("TracerPid:");
    while (*tracer == '\t' || *tracer == ' ') {
        ++tracer;
    }
    return *tracer != '0';
}

void stopForDebugger(StopReason reason, std::int32_t code) {
    const bool gateUsed = rank.header->gateOpen.load(std::memory_order_acquire) != 0 &&
                          rank.header->gate.load(std::memory_order_acquire) != 0;
    if (!gateUsed && !debuggerIsThere()) {
        return;
    }
    const int savedErrno = errno;
    stopNow(reason, code, clockNow(), rank.header->heldNs.load(std::memory_order_relaxed));
    errno = savedErrno;
}

} // namespace stopline::preload
