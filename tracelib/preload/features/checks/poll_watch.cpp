#include "tracelib/preload/features/checks/poll_watch.h"

#include "tracelib/format/control/python_control.h"
#include "tracelib/format/logs/data_log.h"
#include "tracelib/preload/base/guarded_access.h"
#include "tracelib/preload/features/checks/memory.h"
#include "tracelib/preload/features/inputs/input_call.h"
#include "tracelib/preload/logs/values/values.h"
#include "tracelib/preload/rank/process/rank.h"

#include <algorithm>
#include <ctime>
#include <sys/resource.h>

namespace stopline::preload {

namespace {

constexpr std::int64_t kNsPerMs = 1'000'000;
constexpr std::int64_t kSamplePeriodNs = 5 * kNsPerMs;
/// A single longer gap between samples means that a debugger has held the rank.
constexpr std::int64_t kLongestGapNs = 1500 * kNsPerMs;
/// A loop that sleeps gets more time, and so does one that may end by itself before it earns a warning.
constexpr std::int64_t kSpinPatienceNs = 3000 * kNsPerMs;
constexpr std::int64_t kSleepPatienceNs = 15'000 * kNsPerMs;
constexpr std::int64_t kIdleNs = 1000 * kNsPerMs;
/// Processor time between two polls that counts as work. Sleeping takes some too.
constexpr std::int64_t kSpinWorkNs = 5'000;
constexpr std::int64_t kNapWorkNs = 50'000;
constexpr std::int64_t kSleepWorkNs = 200'000;

/// How often the thread has given up the processor by itself.
long countSleeps() {
    rusage usage{};
    kernel(SYS_getrusage, RUSAGE_THREAD, &usage);
    return usage.ru_nvcsw;
}

/// Grows with each use of a file, a socket or a process, and with each reading of a clock.
std::uint64_t countLooks() {
    return InputCall::countOfThread() + valuesNoted();
}

/// Of the registers that an entry point has saved below its frame address, and of the stack above it.
std::uint64_t hashOfVariables(const void* frame) {
    constexpr Word kSavedBytes = 5 * sizeof(Word);
    std::byte bytes[512];
    return peekMemory(rank.pid, toWord(frame) - kSavedBytes, bytes, sizeof bytes)
               ? trace::contentHash(bytes, sizeof bytes)
               : 0;
}

} // namespace

void PollWatch::after() {
    if (m_polls == m_nextSample && m_polls > 0) {
        m_sleeps = countSleeps();
        m_sampledAt = clockNow();
        m_processorTime = kernelTime(CLOCK_THREAD_CPUTIME_ID);
    }
}

void PollWatch::examine(const CallMark& poll, const void* frame) {
    constexpr std::uint64_t kUnwatchedPolls = 4;
    if (m_polls == 0) {
        *this = {};
        m_nextSample = m_stride = kUnwatchedPolls;
    }
    if (m_polls++ != m_nextSample) {
        return;
    }
    const std::int64_t used = kernelTime(CLOCK_THREAD_CPUTIME_ID) - m_processorTime;
    const std::int64_t now = clockNow();
    const std::int64_t gap = now - m_sampledAt;
    const std::int64_t elapsed = m_lastSample == 0 ? gap : now - m_lastSample;
    const std::int64_t period = std::min(elapsed, std::max(kLongestGapNs, m_lastPeriod));
    m_lastSample = now;
    m_lastPeriod = elapsed;
    if (period < kSamplePeriodNs) {
        m_stride = 2 * m_stride;
    } else if (gap < kSamplePeriodNs) {
        m_stride = std::max<std::uint64_t>(1, m_stride / 2);
    } else {
        m_stride = 1;
    }
    m_nextSample += m_stride;

    // Moving averages, because an interrupt or a context switch distorts single samples.
    constexpr int kWeight = 16;
    const bool slept = gap > 4 * used + 10 * kSpinWorkNs;
    const bool napped = countSleeps() != m_sleeps; // however briefly
    m_sleepShare += ((slept || napped ? 1000 : 0) - m_sleepShare) / kWeight;
    std::int64_t limit = kSpinWorkNs;
    if (slept) {
        limit = kSleepWorkNs;
    } else if (napped) {
        limit = kNapWorkNs;
    }
    m_workShare += ((used > limit ? 1000 : 0) - m_workShare) / kWeight;
    // A slow loop has too few samples for the averages.
    m_naps = m_naps || (napped && gap > kSamplePeriodNs) || m_sleepShare > 500;
    noteActivity(frame);
    if (m_workShare > 500 || used > 4 * kSamplePeriodNs) {
        m_idling = {.mayEnd = m_idling.mayEnd, .exits = {}};
    } else {
        m_idling.ns += period;
    }
    const trace::PollState state = judge(poll);
    if (std::exchange(m_reported, state) != state) {
        Reporter::write(CheckRecord::Kind::Polling, {rank.recorder.lastEvent(), poll.thread, 0, false},
                        std::uint64_t(state));
    }
    m_looks = countLooks(); // the record is a value too
}

void PollWatch::noteActivity(const void* frame) {
    const std::uint64_t variables = hashOfVariables(frame);
    const bool isFirst = m_variables == 0 && m_looks == 0;
    const bool changed = std::exchange(m_variables, variables) != variables;
    if (!isFirst) {
        ++m_idling.samples;
        m_idling.changes += changed ? 1 : 0;
        m_idling.mayEnd = m_idling.mayEnd || countLooks() != m_looks;
    }
}

trace::PollState PollWatch::judge(const CallMark& poll) {
    using enum trace::PollState;
    Idling& idling = m_idling;
    if (idling.ns < kIdleNs) {
        return Works;
    }
    if (!idling.exits.hasBegun()) {
        idling.exits.begin(trace::isPythonSite(poll.site));
        return Idles;
    }
    if (idling.ns < (m_naps ? kSleepPatienceNs : kSpinPatienceNs)) {
        return Idles;
    }
    if (!idling.mayEnd && idling.ns >= idling.nextLookNs) {
        constexpr std::uint64_t kLeastPercentOfCounter = 90;
        idling.nextLookNs = idling.ns + kIdleNs;
        idling.mayEnd =
            100 * idling.changes >= kLeastPercentOfCounter * idling.samples || idling.exits.exist();
    }
    if (!idling.mayEnd) {
        return Hangs;
    }
    return idling.ns >= kSleepPatienceNs ? MayEnd : Idles;
}

} // namespace stopline::preload
