#include "tracelib/preload/features/checkpoint/crash_checkpoint.h"

#include "tracelib/format/control/crash_slot.h"
#include "tracelib/format/control/timeout_report.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/rank/process/rank.h"
#include "tracelib/preload/rank/process/signals.h"
#include "tracelib/preload/rank/process/thread_state.h"

namespace stopline::preload {

namespace {

enum CrashState : std::uint8_t { kNoCrash, kCrashRequested, kCrashAccepted };

/// A program may handle faults as part of its work, and a fork for each one would slow it down.
constexpr unsigned kMostCrashCheckpoints = 4;
/// The main thread may have blocked the signal meanwhile.
constexpr TimeNs kAcceptPatience = 1'000'000'000;

void changeSignalMask(int how, int signal, SignalMask* old) {
    const SignalMask mask = SignalMask{1} << (signal - 1);
    kernel(SYS_rt_sigprocmask, how, &mask, old, sizeof mask);
}

} // namespace

bool CrashCheckpoint::isPossible(trace::DataControl& control) const {
    return m_requests < kMostCrashCheckpoints &&
           trace::crashSlot(control).state.load() == trace::CheckpointSlot::State::Free &&
           (isMainThread() || canInterrupt(int(rank.pid)));
}

bool CrashCheckpoint::request(trace::DataControl& control, const siginfo_t& info) {
    if (rank.replays()) { // a restored rank goes on after its signal, so its other threads do too
        control.replay.interactive.store(control.fromImages);
        futexWake(control.replay.interactive);
        return false;
    }
    // A replay cannot leave MPI or this library halfway.
    if (rank.logMode != LogMode::Log || control.holdsFailure.load() == 0 || control.interval == 0 ||
        !rank.owner || kernel(SYS_getpid) != rank.pid || thread.inCall || thread.depth != 0 ||
        thread.inInput || thread.inStep || thread.inLibrary) {
        return false;
    }
    SignalMask before = 0;
    changeSignalMask(SIG_UNBLOCK, trace::kCheckpointSignal, &before);
    // Threads that crash together wait for the first one's checkpoint.
    if (std::uint32_t idle = kNoCrash;
        isPossible(control) && m_state.compare_exchange_strong(idle, kCrashRequested)) {
        ++m_requests;
        m_worker = isMainThread() ? nullptr : __builtin_thread_pointer();
        kernel(SYS_tgkill, rank.pid, rank.pid, trace::kCheckpointSignal);
    }
    await();
    kernel(SYS_rt_sigprocmask, SIG_SETMASK, &before, 0, sizeof before);
    if (rank.replays()) {
        // It arrives when the handler has returned, with the registers of the crash.
        changeSignalMask(SIG_BLOCK, info.si_signo, nullptr);
        kernel(SYS_rt_tgsigqueueinfo, kernel(SYS_getpid), kernel(SYS_gettid), info.si_signo, &info);
    }
    return rank.replays();
}

void CrashCheckpoint::await() {
    const TimeNs deadline = kernelTime() + kAcceptPatience;
    for (std::uint32_t state = m_state; state != kNoCrash && !rank.replays(); state = m_state) {
        if (state != kCrashRequested || kernelTime() < deadline) {
            futexWait(m_state, state, kAcceptPatience / 4);
        } else if (m_state.compare_exchange_strong(state, kNoCrash)) {
            trace::reportTimeout("the checkpoint of a crash");
        }
    }
}

bool CrashCheckpoint::accept() {
    std::uint32_t requested = kCrashRequested;
    return m_state.compare_exchange_strong(requested, kCrashAccepted);
}

void* CrashCheckpoint::finish() {
    m_state = kNoCrash;
    futexWake(m_state);
    return m_worker;
}

} // namespace stopline::preload
