#include "tracelib/preload/features/checks/poll_watch.h"

#include "tracelib/format/logs/data_log.h"
#include "tracelib/preload/base/guarded_access.h"
#include "tracelib/preload/features/checks/memory.h"
#include "tracelib/preload/rank/process/rank.h"

#include <algorithm>
#include <ctime>

namespace stopline::preload {

namespace {

constexpr std::int64_t kNsPerMs = 1'000'000;
constexpr std::int64_t kSamplePeriodNs = 5 * kNsPerMs;
/// A longer gap between samples means that a debugger has held the rank.
constexpr std::int64_t kLongestGapNs = 1500 * kNsPerMs;
/// A loop that sleeps, counts or reads a clock often ends by itself, so it gets more time.
constexpr std::int64_t kSpinPatienceNs = 3000 * kNsPerMs;
constexpr std::int64_t kSleepPatienceNs = 15'000 * kNsPerMs;
/// Processor time between two polls that counts as work. Sleeping takes some too.
constexpr std::int64_t kSpinWorkNs = 5'000;
constexpr std::int64_t kSleepWorkNs = 200'000;

std::uint64_t loggedBytes() {
    return rank.header->valueLength.load(std::memory_order_relaxed);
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
        m_sampledAt = clockNow();
        m_logBytes = loggedBytes();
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
    const std::int64_t period = m_lastSample == 0 ? 0 : std::min(now - m_lastSample, kLongestGapNs);
    m_lastSample = now;
    m_stride = period < kSamplePeriodNs ? 2 * m_stride : std::max<std::uint64_t>(1, m_stride / 2);
    m_nextSample += m_stride;

    // Moving averages, because an interrupt or a context switch distorts single samples.
    constexpr int kWeight = 16;
    const bool slept = now - m_sampledAt > 4 * used + 10 * kSpinWorkNs;
    m_sleepShare += ((slept ? 1000 : 0) - m_sleepShare) / kWeight;
    const std::int64_t limit = slept ? kSleepWorkNs : kSpinWorkNs;
    m_workShare += ((used > limit ? 1000 : 0) - m_workShare) / kWeight;
    const std::uint64_t variables = hashOfVariables(frame);
    m_changeShare +=
        ((std::exchange(m_variables, variables) != variables ? 1000 : 0) - m_changeShare) / kWeight;
    m_mayEnd = m_mayEnd || m_sleepShare > 500 || m_changeShare > 900 || loggedBytes() != m_logBytes;
    m_idleNs = m_workShare > 500 ? 0 : m_idleNs + period;
    const bool idle = m_idleNs >= (m_mayEnd ? kSleepPatienceNs : kSpinPatienceNs);
    if (std::exchange(m_reported, idle) != idle) {
        Reporter::write(CheckRecord::Kind::Polling, {rank.recorder.lastEvent(), poll.thread, 0, false},
                        idle ? 1 : 0);
    }
}

} // namespace stopline::preload
