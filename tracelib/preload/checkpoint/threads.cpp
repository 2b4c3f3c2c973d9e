#include "tracelib/preload/checkpoint/threads.h"

#include "tracelib/preload/datalog/kernel.h"
#include "tracelib/preload/rank.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <sched.h>
#include <sys/prctl.h>
#include <utility>

namespace stopline::preload {

namespace {

constexpr TimeNs kCapturePatience = 500'000'000;

/// A signal makes most blocking system calls fail with EINTR, which would change the program.
bool toleratesSignal(int tid) {
    char path[64];
    char text[2048];
    std::snprintf(path, sizeof path, "/proc/self/task/%d/syscall", tid);
    readText(path, text, sizeof text);
    const long call = text[0] == 'r' ? -1 : std::strtol(text, nullptr, 10);
    if (call != -1 && call != SYS_futex && call != SYS_sched_yield) {
        return false;
    }
    std::snprintf(path, sizeof path, "/proc/self/task/%d/status", tid);
    readText(path, text, sizeof text);
    const char* blocked = std::strstr(text, "SigBlk:");
    return blocked != nullptr &&
           (std::strtoull(blocked + std::strlen("SigBlk:"), nullptr, 16) >> (trace::kCheckpointSignal - 1) &
            1) == 0;
}

template <typename Test>
bool allOtherThreads(const trace::DataControl& control, Test test) {
    const long self = kernel(SYS_gettid);
    NumberedEntries tasks("/proc/self/task");
    for (int tid = tasks.next(); tid >= 0; tid = tasks.next()) {
        if (tid != self && std::ranges::count(control.mpiThreads, tid) == 0 && !test(tid)) {
            return false;
        }
    }
    return tasks.descriptor() >= 0;
}

} // namespace

struct ProgramThreads::Parked {
    Parked* next;
    long tid;
    void* storage; ///< the thread pointer
    int* joinWord; ///< cleared by the kernel when the thread exits
    void* jump[5];
    alignas(16) char stack[256]; ///< used until resume() has jumped
};

void ProgramThreads::beforeMpiInit() {
    NumberedEntries tasks("/proc/self/task");
    for (int& tid : m_beforeInit) {
        if (tid = tasks.next(); tid < 0) {
            break;
        }
    }
}

void ProgramThreads::afterMpiInit(trace::DataControl& control) const {
    NumberedEntries tasks("/proc/self/task");
    std::size_t count = 0;
    for (int tid = tasks.next(); tid >= 0 && count < std::size(control.mpiThreads); tid = tasks.next()) {
        if (std::ranges::count(m_beforeInit, tid) == 0) {
            control.mpiThreads[count++] = tid;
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
    const auto signal = [pid = kernel(SYS_getpid)](int tid) {
        return kernel(SYS_tgkill, pid, tid, trace::kCheckpointSignal) == 0;
    };
    if (!signalled && !(allOtherThreads(control, toleratesSignal) && allOtherThreads(control, signal))) {
        return false;
    }
    for (const TimeNs deadline = kernelTime() + kCapturePatience; kernelTime() < deadline;) {
        const std::uint32_t arrivals = m_arrivals;
        lock();
        const bool all = allOtherThreads(control, [this](int tid) { return isParked(tid); });
        m_locked = false;
        if (all) {
            return true;
        }
        futexWait(m_arrivals, arrivals, kCapturePatience / 50);
    }
    return false;
}

void ProgramThreads::release() {
    lock();
    m_parked = nullptr;
    m_capturing = false;
    ++m_generation;
    m_locked = false;
    futexWake(m_generation);
}

void ProgramThreads::park() {
    Parked self{};
    self.tid = kernel(SYS_gettid);
    self.storage = __builtin_thread_pointer();
    kernel(SYS_prctl, PR_GET_TID_ADDRESS, &self.joinWord);
    if (__builtin_setjmp(self.jump) != 0) {
        while (m_gate != nullptr && *m_gate == 0) {
            futexWait(*m_gate, 0, kCapturePatience);
        }
        return;
    }
    lock();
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
        lock(); // the signal came after its checkpoint was given up
        if (!m_capturing) {
            m_parked = nullptr;
            ++m_generation;
        }
        m_locked = false;
    }
}

int ProgramThreads::resume(void* parked) {
    __builtin_longjmp(static_cast<Parked*>(parked)->jump, 1);
}

bool ProgramThreads::recreate(std::atomic<std::uint32_t>* gate) {
    // libc keeps the old thread ids, so locks that record their owner stay valid.
    constexpr int kFlags = CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD | CLONE_SYSVSEM |
                           CLONE_SETTLS | CLONE_CHILD_CLEARTID;
    m_gate = gate;
    m_locked = false;
    m_capturing = false;
    for (Parked* next = std::exchange(m_parked, nullptr); next != nullptr;) {
        Parked* parked = std::exchange(next, next->next);
        if (clone(resume, std::end(parked->stack), kFlags, parked, nullptr, parked->storage,
                  parked->joinWord) < 0) {
            return false;
        }
    }
    return true;
}

} // namespace stopline::preload
