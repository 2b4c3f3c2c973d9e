#include "tracelib/preload/features/checks/poll_watch.h"

#include "tracelib/format/logs/data_log.h"
#include "tracelib/preload/base/guarded_access.h"
#include "tracelib/preload/features/checks/memory.h"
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
/// A loop that sleeps, counts or reads a clock often ends by itself, so it gets more time.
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
        m_values = valuesNoted();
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
    const std::uint64_t variables = hashOfVariables(frame);
    m_changeShare +=
        ((std::exchange(m_variables, variables) != variables ? 1000 : 0) - m_changeShare) / kWeight;
    // A slow loop has too few samples for the averages.
    m_mayEnd = m_mayEnd || (napped && gap > kSamplePeriodNs) || m_sleepShare > 500 || m_changeShare > 900 ||
               valuesNoted() != m_values;
    m_idleNs = m_workShare > 500 || used > 4 * kSamplePeriodNs ? 0 : m_idleNs + period;
    using enum trace::PollState;
    const auto patienceNs = m_mayEnd ? kSleepPatienceNs : kSpinPatienceNs;
    trace::PollState state = Works;
    if (m_idleNs >= patienceNs) {
        state = Hangs;
    } else if (m_idleNs >= kIdleNs) {
        state = Idles;
    }
    if (std::exchange(m_reported, state) != state) {
        Reporter::write(CheckRecord::Kind::Polling, {rank.recorder.lastEvent(), poll.thread, 0, false},
                        std::uint64_t(state));
    }
}

} // namespace stopline::preload
