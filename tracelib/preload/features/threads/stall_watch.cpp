#include "tracelib/preload/features/threads/stall_watch.h"

#include "tracelib/format/process_stat.h"
#include "tracelib/preload/base/keep_errno.h"
#include "tracelib/preload/base/thread_state.h"
#include "tracelib/preload/logs/data/segment_gate.h"
#include "tracelib/preload/rank/python/python_api.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>

namespace stopline::preload {

void sleepWhile(std::atomic<std::uint32_t>& word, std::uint32_t value, std::int64_t timeoutNs) {
    const KeepErrno keep;
    void* const interpreter = python.isLockedByThread() ? python.yieldLock() : nullptr;
    const SegmentGate::Rest rest(word, value);
    futexWait(word, value, timeoutNs);
    if (interpreter != nullptr) {
        python.retakeLock(interpreter);
    }
}

void StallWatch::setWaiting(bool waits) {
    if (std::atomic<int>& own = m_waiting[thread.slot - 1];
        waits || own.load(std::memory_order_relaxed) != 0) {
        own = waits ? static_cast<int>(kernel(SYS_gettid)) : 0;
    }
}

StallWatch::Activity StallWatch::activityOf(int tid) {
    char path[64];
    char text[256];
    std::snprintf(path, sizeof path, "/proc/self/task/%d/stat", tid);
    readText(path, text, sizeof text);
    const trace::ProcessStatView stat(text);
    if (!stat.exists() || stat.state() == 'Z') {
        return Activity::Blocked;
    }
    if (const char state = stat.state(); state != 'S') {
        return state == 't' || state == 'T' ? Activity::Stopped : Activity::Running;
    }
    std::snprintf(path, sizeof path, "/proc/self/task/%d/syscall", tid);
    readText(path, text, sizeof text);
    char* rest = text;
    std::uint64_t call[5]; // its number and first arguments
    for (std::uint64_t& word : call) {
        word = std::strtoull(rest, &rest, 0);
    }
    const bool endless = (call[0] == SYS_futex && call[4] == 0) || (call[0] == SYS_ppoll && call[3] == 0);
    if (text[0] == 'r') {
        return Activity::Running;
    }
    return endless ? Activity::Blocked : Activity::Sleeping;
}

StallWatch::Activity StallWatch::busiestOther() const {
    const KeepErrno keep;
    Activity busiest = Activity::Blocked;
    NumberedEntries tasks("/proc/self/task");
    for (int tid = tasks.next(); tid >= 0; tid = tasks.next()) {
        const Activity activity = activityOf(tid);
        if (activity == Activity::Stopped ||
            std::count(std::begin(m_waiting), std::end(m_waiting), tid) == 0) {
            busiest = std::max(busiest, activity);
        }
    }
    return busiest;
}

bool StallWatch::isStalled(std::uint64_t progress, bool impatient) {
    // One look adds this much. Looks are counted instead of time, which also passes while gdb has stopped us.
    constexpr unsigned kStalled = 500;
    constexpr unsigned kWhenBlocked = 32;
    constexpr unsigned kWhenImpatient = 10; // a thread that runs takes as much away otherwise
    constexpr unsigned kWhenSleeping = 2;
    const std::int64_t now = kernelTime();
    if (m_progress.exchange(progress) != progress) {
        reset();
        m_lookedAt = now;
    } else if (std::int64_t last = m_lookedAt;
               now - last >= kLookNs && m_lookedAt.compare_exchange_strong(last, now)) {
        const Activity activity = busiestOther();
        m_looks = activity == Activity::Stopped ? 0 : m_looks + 1;
        const unsigned before = m_idleness;
        if (activity == Activity::Stopped) {
            m_idleness = 0;
        } else if (activity == Activity::Blocked) {
            m_idleness = before + kWhenBlocked;
        } else if (impatient) {
            m_idleness = before + kWhenImpatient;
        } else if (activity == Activity::Sleeping) {
            m_idleness = before + kWhenSleeping;
        } else {
            m_idleness = before - std::min(before, kWhenImpatient);
        }
    }
    return m_idleness >= kStalled;
}

} // namespace stopline::preload
