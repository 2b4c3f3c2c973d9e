#include "tracelib/preload/checkpoint/schedule.h"

#include "tracelib/preload/checkpoint/checkpointer.h"
#include "tracelib/preload/datalog/kernel.h"

#include <algorithm>
#include <sys/resource.h>

namespace stopline::preload {

namespace {

/// The first write to a page after a fork costs a fault and a copy.
constexpr TimeNs kPageCopyCost = 3'000;
/// The rank runs this many times as long as a checkpoint has cost before it takes the next.
constexpr TimeNs kRunPerCost = 50;
/// Checkpoints are the only exact places of a rank whose replays differ, so it takes them more often.
constexpr TimeNs kUnrepeatableFactor = 4;
constexpr TimeNs kShortestReplayInterval = 15'000'000;

std::int64_t pageFaults() {
    rusage usage{};
    kernel(SYS_getrusage, RUSAGE_SELF, &usage);
    return usage.ru_minflt;
}

} // namespace

bool CheckpointSchedule::hasPaidOff(const trace::DataControl& control, TimeNs now) {
    // Pages that were not there at the fork have cost nothing, but they will at the next one.
    const auto pages = static_cast<std::int64_t>(Checkpointer::privateBytes() / 4096);
    const TimeNs cost = m_cost + std::min(pageFaults() - m_faults, pages) * kPageCopyCost;
    // Only processor time counts: a replay does not repeat the time that the rank slept or waited for a core.
    const TimeNs worked = kernelTime(CLOCK_THREAD_CPUTIME_ID) - m_processorTime;
    const TimeNs factor = control.unrepeatable.load() != 0 ? kUnrepeatableFactor : 1;
    m_next = std::max(m_time + control.interval / factor, now + cost * kRunPerCost / factor - worked);
    return now >= m_next;
}

bool CheckpointSchedule::isDueBefore(std::uint64_t goal, std::uint64_t event, TimeNs now) const {
    return event < goal && goal - event <= event - m_event &&
           now - m_time >= std::max(kShortestReplayInterval, 4 * m_cost);
}

void CheckpointSchedule::taken(const trace::CheckpointInfo& info, TimeNs now, TimeNs cost) {
    m_event = info.event;
    m_logBytes = info.position.totalBytes();
    m_time = m_next = now;
    m_cost = cost;
    m_processorTime = kernelTime(CLOCK_THREAD_CPUTIME_ID);
    m_faults = pageFaults();
}

} // namespace stopline::preload
