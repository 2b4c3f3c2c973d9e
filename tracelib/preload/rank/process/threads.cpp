#include "tracelib/preload/rank/process/threads.h"

#include "tracelib/format/control/timeout_report.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/rank/process/checkpoint_signal.h"
#include "tracelib/preload/rank/process/rank.h"
#include "tracelib/preload/rank/process/signals.h"
#include "tracelib/preload/rank/process/thread_state.h"

#include <algorithm>
#include <pthread.h>
#include <sched.h>
#include <sys/prctl.h>
#include <utility>

namespace stopline::preload {

namespace {

constexpr TimeNs kCapturePatience = 500'000'000;
/// No live job waits for a replay, whose threads can be slow to get a core on a busy host.
constexpr TimeNs kReplayPatience = 5'000'000'000;

__thread volatile bool wasInterrupted __attribute__((tls_model("initial-exec")));

template <typename Test>
bool allOtherThreads(const trace::DataControl& control, Test test) {
    const long self = kernel(SYS_gettid);
    NumberedEntries tasks("/proc/self/task");
    for (int tid = tasks.next(); tid >= 0; tid = tasks.next()) {
        if (tid != self && std::ranges::count(control.mpiThreads, tid) == 0 && !test(tid) &&
            !hasLeftProgram(tid)) {
            return false;
        }
    }
    return tasks.descriptor() >= 0;
}

} // namespace

void ProgramThreads::Parked::describeThisThread() {
    tid = kernel(SYS_gettid);
    storage = __builtin_thread_pointer();
    isMain = isMainThread();
    kernel(SYS_prctl, PR_GET_TID_ADDRESS, &joinWord);
}

void ProgramThreads::beforeMpiInit() {
    NumberedEntries tasks("/proc/self/task");
    for (int& tid : m_beforeInit) {
        if (tid = tasks.next(); tid < 0) {
            break;
        }
    }
}

void ProgramThreads::afterMpiInit(trace::DataControl& control, Call<int> isProgramThread) const {
    NumberedEntries tasks("/proc/self/task");
    std::size_t count = 0;
    for (int tid = tasks.next(); tid >= 0 && count < std::size(control.mpiThreads); tid = tasks.next()) {
        if (std::ranges::count(m_beforeInit, tid) == 0 && isProgramThread(tid) == 0) {
            control.mpiThreads[count++] = tid;
        }
    }
}

std::optional<long> ProgramThreads::sleepIn(Call<> call) {
    using State = Sleeper::State;
    if ((isMainThread() && !m_hasOtherCallers) || thread.inLibrary) {
        return checkpointSignal.shield(call);
    }
    Sleeper* const volatile self = std::ranges::find_if(
        m_sleepers, [](Sleeper& one) { return one.change(State::Free, State::Claimed); });
    if (self == std::end(m_sleepers)) {
        return checkpointSignal.shield(call);
    }
    SignalMask mask = 0;
    kernel(SYS_rt_sigprocmask, SIG_BLOCK, 0, &mask, sizeof mask);
    self->context.describeThisThread();
    const volatile std::uint64_t floatState = machine::floatState();
    if (__builtin_setjmp(self->context.jump) != 0) {
        machine::setFloatState(floatState); // a new thread has its creator's rounding and exception flags
        self->state = State::Free;
        pthread_setcanceltype(PTHREAD_CANCEL_DEFERRED, nullptr); // libc has changed it for the call
        onRestart();
        rank.signals.unblockReserved(mask);
        kernel(SYS_rt_sigprocmask, SIG_SETMASK, &mask, 0, sizeof mask);
        checkpointSignal.hideBlock();
        return std::nullopt;
    }
    self->state = State::Asleep;
    awaitRelease(); // a signal may be on its way
    const long result = checkpointSignal.shield(call);
    do {
        awaitRelease();
    } while (!self->change(State::Asleep, State::Free));
    return result;
}

long ProgramThreads::repeatableSleep(Call<> call) {
    while (true) {
        if (const std::optional<long> result = sleepIn(call)) {
            return *result;
        }
    }
}

int ProgramThreads::waitThroughCheckpoints(Call<> wait) {
    const int savedErrno = errno;
    for (const std::uint64_t handlerRuns = HandlerCounter::runsInThread();; errno = savedErrno) {
        wasInterrupted = false;
        const auto result = static_cast<int>(wait());
        if (result == 0 || errno != EINTR || !wasInterrupted ||
            HandlerCounter::runsInThread() != handlerRuns) {
            return result;
        }
    }
}

void ProgramThreads::noteInterruption() {
    wasInterrupted = true;
}

void ProgramThreads::awaitRelease() {
    const int savedErrno = errno;
    for (std::uint32_t generation = m_generation; m_capturing; generation = m_generation) {
        futexWait(m_generation, generation, kCapturePatience);
    }
    errno = savedErrno;
}

void ProgramThreads::awaitGate() const {
    while (m_gate != nullptr && *m_gate == 0 && m_admitted != __builtin_thread_pointer()) {
        futexWait(*m_gate, 0, kCapturePatience);
    }
}

void ProgramThreads::yieldTo(void* storage) {
    if (m_gate != nullptr && storage != nullptr) {
        m_admitted = storage;
        futexWake(*m_gate);
        awaitGate();
    }
}

void ProgramThreads::endHold() {
    const int savedErrno = errno;
    yieldTo(std::exchange(m_admittedLater, nullptr));
    errno = savedErrno;
}

bool ProgramThreads::holdSleeper(int tid) {
    return std::ranges::any_of(m_sleepers, [tid](Sleeper& one) {
        using State = Sleeper::State;
        return one.state >= State::Asleep && one.context.tid == tid &&
               (one.state == State::Held || one.change(State::Asleep, State::Held));
    });
}

long ProgramThreads::currentId(long id) const {
    const Renamed* renamed = std::ranges::find(m_renamed, id, &Renamed::known);
    if (id == rank.pid) {
        return kernel(SYS_getpid);
    }
    return renamed != std::end(m_renamed) ? renamed->current : id;
}

void ProgramThreads::rename(int known, int current) {
    m_renamed[m_restarted++ % kMostThreads] = {.known = known, .current = current};
    for (Sleeper& sleeper : m_sleepers) {
        if (sleeper.context.tid == known) {
            sleeper.context.tid = current;
        }
    }
}

void ProgramThreads::lock() {
    while (m_locked.exchange(true, std::memory_order_acquire)) {
        kernel(SYS_sched_yield);
    }
}

bool ProgramThreads::isParked(int tid) const {
    const Parked* parked = m_parked;
    while (parked != nullptr && parked->tid != tid) {
        parked = parked->next;
    }
    return parked != nullptr;
}

bool ProgramThreads::capture(const trace::DataControl& control, bool signalled) {
    m_capturing = true;
    if (!isMainThread()) {
        m_taker.describeThisThread();
    }
    const long pid = kernel(SYS_getpid);
    for (Sleeper& sleeper : m_sleepers) {
        if (sleeper.state == Sleeper::State::Asleep &&
            kernel(SYS_tgkill, pid, sleeper.context.tid, 0) == -ESRCH) {
            sleeper.state = Sleeper::State::Free; // it was cancelled, or it is not in this fork
        }
    }
    const auto canStop = [&](int tid) { return holdSleeper(tid) || canInterrupt(tid); };
    // A thread that has just been recreated takes no signal until it has had a core.
    constexpr timespec kPause{0, 200'000};
    while (!signalled && (m_gate == nullptr || *m_gate != 0) && kernelTime() < m_restartedUntil &&
           !allOtherThreads(control, canStop)) {
        kernel(SYS_nanosleep, &kPause, 0);
    }
    const auto signal = [&](int tid) { return holdSleeper(tid) || CheckpointSignal::send(tid); };
    if (!signalled && !(allOtherThreads(control, canStop) && allOtherThreads(control, signal))) {
        return false;
    }
    // A sleeper ignores the debugger's signal, and may have woken before the capture began.
    const auto remind = [&](int tid) {
        if (!isParked(tid) && canInterrupt(tid)) {
            signal(tid);
        }
        return true;
    };
    bool reminds = signalled && rank.replays();
    for (TimeNs deadline = kernelTime() + kCapturePatience; kernelTime() < deadline || reminds;) {
        const std::uint32_t arrivals = m_arrivals;
        lock();
        const bool all =
            allOtherThreads(control, [this](int tid) { return isParked(tid) || holdSleeper(tid); });
        if (!all && kernelTime() > deadline - kCapturePatience / 2 && std::exchange(reminds, false)) {
            allOtherThreads(control, remind);
            deadline = kernelTime() + kReplayPatience;
        }
        m_locked = false;
        if (all) {
            return !m_inInput;
        }
        futexWait(m_arrivals, arrivals, kCapturePatience / 50);
    }
    if (!rank.replays()) {
        trace::reportTimeout("the threads of a checkpoint");
    }
    return false;
}

void ProgramThreads::forEachCaptured(Call<const void*> visit) const {
    for (const Parked* parked = m_parked; parked != nullptr; parked = parked->next) {
        visit(parked->storage);
    }
    for (const Sleeper& sleeper : m_sleepers) {
        if (sleeper.state == Sleeper::State::Held) {
            visit(sleeper.context.storage);
        }
    }
}

void ProgramThreads::release() {
    for (Sleeper& sleeper : m_sleepers) {
        sleeper.change(Sleeper::State::Held, Sleeper::State::Asleep);
    }
    m_inInput = false;
    lock();
    m_parked = nullptr;
    m_capturing = false;
    ++m_generation;
    m_locked = false;
    futexWake(m_generation);
}

void ProgramThreads::finishStop() {
    lock();
    rank.dataControl->stop = 0;
    if (!m_capturing) {
        m_inInput = false;
        m_parked = nullptr;
        ++m_generation;
    }
    m_locked = false;
    futexWake(m_generation);
}

void ProgramThreads::park() {
    Parked self{};
    self.describeThisThread();
    if (std::ranges::any_of(m_sleepers, [&self](const Sleeper& one) {
            return one.state >= Sleeper::State::Asleep && one.context.tid == self.tid;
        })) {
        return;
    }
    if (__builtin_setjmp(self.jump) != 0) {
        onRestart();
        return;
    }
    lock();
    if (!m_capturing && !rank.replays() && rank.dataControl->stop == 0) {
        m_locked = false;
        return;
    }
    if (thread.inInput && !rank.replays()) {
        m_inInput = true;
    }
    const std::uint32_t generation = m_generation;
    self.next = std::exchange(m_parked, &self);
    m_locked = false;
    ++m_arrivals;
    futexWake(m_arrivals);
    const TimeNs deadline = kernelTime() + kCapturePatience;
    while (m_generation == generation) {
        futexWait(m_generation, generation, kCapturePatience);
        if (m_generation != generation || m_capturing || kernelTime() < deadline) {
            continue;
        }
        lock(); // the main thread has not taken its signal
        if (!m_capturing) {
            if (!rank.replays()) {
                trace::reportTimeout("the start of a checkpoint");
            }
            m_parked = nullptr;
            ++m_generation;
        }
        m_locked = false;
    }
}

[[gnu::noinline]] int ProgramThreads::resume(void* parked) {
    __builtin_longjmp(static_cast<Parked*>(parked)->jump, 1);
}

bool ProgramThreads::restart(Parked& parked) {
    // libc keeps the old thread ids, so locks that record their owner stay valid.
    constexpr int kFlags = CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD | CLONE_SYSVSEM |
                           CLONE_SETTLS | CLONE_CHILD_CLEARTID;
    Renamed& renamed = m_renamed[m_restarted++ % kMostThreads];
    renamed.known = parked.joinWord != nullptr ? *parked.joinWord : 0;
    renamed.current =
        clone(resume, std::end(parked.stack), kFlags, &parked, nullptr, parked.storage, parked.joinWord);
    return renamed.current >= 0;
}

void ProgramThreads::onRestart() {
    if (isMainThread() && m_takerLeft.exchange(false) && !restart(m_taker)) {
        kernel(SYS_exit_group, 1);
    }
    awaitGate();
}

bool ProgramThreads::recreate(std::atomic<std::uint32_t>* gate) {
    m_gate = gate;
    m_admitted = m_admittedLater = nullptr;
    m_locked = false;
    m_capturing = false;
    for (Sleeper& sleeper : m_sleepers) {
        if (sleeper.change(Sleeper::State::Held, Sleeper::State::Claimed)) {
            sleeper.context.next = std::exchange(m_parked, &sleeper.context);
        }
    }
    m_restarted = 0;
    m_restartedUntil = kernelTime() + kCapturePatience;
    Parked* volatile main = nullptr;
    for (Parked* next = std::exchange(m_parked, nullptr); next != nullptr;) {
        if (Parked* parked = std::exchange(next, next->next); parked->isMain) {
            main = parked;
        } else if (!restart(*parked)) {
            return false;
        }
    }
    // gdb and the seeker take the process's first task for its main thread.
    if (main != nullptr && __builtin_setjmp(m_taker.jump) == 0) {
        m_takerLeft = true;
        machine::setThreadPointer(main->storage);
        resume(main);
    }
    return true;
}

} // namespace stopline::preload
