#include "tracelib/preload/features/checkpoint/schedule.h"

#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/features/checkpoint/checkpointer.h"
#include "tracelib/preload/features/checkpoint/page_blocks.h"
#include "tracelib/preload/rank/process/rank.h"

#include <algorithm>
#include <bit>
#include <sys/resource.h>
#include <utility>

namespace stopline::preload {

namespace {

/// The first write to a page after a fork costs a fault and a copy.
constexpr TimeNs kPageCopyCost = 3'000;
/// The rank runs about this many times as long as a checkpoint has cost before it takes the next.
constexpr TimeNs kRunPerCost = 50;
/// Checkpoints are the only exact places of a rank whose replays differ, so it takes them more often.
constexpr TimeNs kUnrepeatableFactor = 4;
/// A bulk copy into reused pages costs about a quarter as much as the faults.
constexpr TimeNs kMostPerLasting = 4;
constexpr TimeNs kShortestInterim = 750'000'000;
/// Interim checkpoints keep the cost of all bulk copies below this part of the rank's work.
constexpr TimeNs kRunPerCopy = 12;
/// A virtual machine may first have to get new pages back from its host.
constexpr TimeNs kNewPageCopyCost = 2 * kPageCopyCost;
constexpr TimeNs kMostWaitPerFork = 3;
constexpr TimeNs kShortestReplayInterval = 15'000'000;

std::int64_t pageFaults() {
    rusage usage{};
    kernel(SYS_getrusage, RUSAGE_SELF, &usage);
    return usage.ru_minflt;
}

} // namespace

TimeNs CheckpointSchedule::costOfLast() {
    // Pages that were not there at the fork have cost nothing, but they will at the next one.
    const auto pages = static_cast<std::int64_t>(Checkpointer::privateBytes() / machine::pageBytes());
    m_writtenPages = std::min(pageFaults() - m_faults + m_copiedPages, pages);
    return m_cost + m_writtenPages * kPageCopyCost;
}

/// The log also grows while the rank waits, so elapsed time counts. The ticks keep the ranks together as in
/// hasPaidOff(), but they are shorter.
bool CheckpointSchedule::canAffordForLog(TimeNs now) {
    constexpr TimeNs kTick = 15'625'000;
    const TimeNs needed = costOfLast() * kRunPerCost;
    const TimeNs timeOfDay = kernelTime(CLOCK_REALTIME);
    const TimeNs before = std::exchange(m_logTicks, timeOfDay / kTick);
    m_nextForLog = now + kTick - timeOfDay % kTick;
    const auto stride =
        static_cast<TimeNs>(std::bit_ceil(static_cast<std::uint64_t>(2 * needed / kTick / 3 + 1)));
    return before != 0 && m_logTicks / stride != before / stride && 2 * (now - m_time) >= needed;
}

bool CheckpointSchedule::hasPaidOff(const trace::DataControl& control, TimeNs now) {
    const TimeNs wait =
        control.holdsFailure.load() == 0 ? m_recurringWait : 0; // a flight recorder has no gdb
    const TimeNs cost = costOfLast() + wait;
    // Only processor time counts: a replay does not repeat the time that the rank slept or waited for a core.
    const TimeNs worked = kernelTime(CLOCK_THREAD_CPUTIME_ID) - m_processorTime;
    const TimeNs factor = control.unrepeatable.load() != 0 ? kUnrepeatableFactor : 1;
    const TimeNs needed = cost * kRunPerCost / factor;

    // The time of day is divided into ticks, and a rank takes its checkpoints at every 2^n-th one. Ranks then
    // pay for them together instead of delaying each other in turn, and few messages cross checkpoints.
    const TimeNs tick = std::max<TimeNs>(control.interval / factor, 1);
    const TimeNs timeOfDay = kernelTime(CLOCK_REALTIME);
    const TimeNs before = std::exchange(m_ticks, timeOfDay / tick);
    m_next = now + tick - timeOfDay % tick;
    if (3 * kMostPerLasting * worked < needed || 2 * (now - m_time) < tick) {
        return false;
    }
    const TimeNs neededTicks = (now - m_time) * (1024 * needed / (worked + 1)) / 1024 / tick;
    const auto stride =
        static_cast<TimeNs>(std::bit_ceil(static_cast<std::uint64_t>(2 * neededTicks / 3 + 1)));
    const auto hasPassed = [&](TimeNs ticks) { return m_ticks / ticks != before / ticks; };
    if (3 * worked >= needed && hasPassed(stride)) {
        return true;
    }
    const TimeNs shorter = interimStride(stride, tick);
    const TimeNs workedSinceAny = m_processorTime + worked - m_interimWork;
    m_isInterimDue = control.copies.allowsInterim != 0 && !rank.replays() && shorter < stride &&
                     needed >= kMostPerLasting * kShortestInterim && workedSinceAny >= kShortestInterim &&
                     hasPassed(shorter) && canAffordInterim(m_processorTime + worked);
    return m_isInterimDue;
}

bool CheckpointSchedule::canAffordInterim(TimeNs allWork) const {
    const TimeNs perPage = m_wasInterim ? kPageCopyCost : kNewPageCopyCost;
    return kRunPerCopy * (m_costOfAllCopies + m_writtenPages * perPage) <= allWork;
}

TimeNs CheckpointSchedule::interimStride(TimeNs stride, TimeNs tick) const {

    if (m_copiesLittle || !PageBlocks::areSupported()) {
        return stride;
    }
    const auto affordable =
        static_cast<TimeNs>(std::bit_ceil(static_cast<std::uint64_t>(kRunPerCopy * m_copyCost / tick + 1)));
    return std::min(std::max(stride / kMostPerLasting, affordable), stride);
}

bool CheckpointSchedule::isDueBefore(std::uint64_t goal, std::uint64_t event, TimeNs now) const {
    return event < goal && goal - event <= event - m_event &&
           now - m_time >= std::max(kShortestReplayInterval, 4 * m_cost);
}

bool CheckpointSchedule::isNear(std::uint64_t goal, std::uint64_t event) const {
    constexpr std::uint64_t kFewestEvents = 8;
    constexpr std::uint64_t kPartsOfWay = 16;
    return event < goal && goal - event <= std::max(kFewestEvents, (event - m_event) / kPartsOfWay);
}

bool CheckpointSchedule::hasRunLong(TimeNs now) const {
    constexpr TimeNs kLongMove = 2'000'000'000;
    return now - m_time >= kLongMove;
}

void CheckpointSchedule::taken(const trace::CheckpointInfo& info, TimeNs now, TimeNs cost) {
    m_wasInterim = std::exchange(m_isInterimDue, false) && !rank.replays();
    m_interimWork = kernelTime(CLOCK_THREAD_CPUTIME_ID);
    if (!m_wasInterim) {
        m_event = info.event;
        m_logBytes = info.position.totalBytes();
        m_time = now;
        m_processorTime = m_interimWork;
    }
    m_next = m_nextForLog = now;
    m_logTicks = 0;
    m_libraries = LoggedLibrary::ownCount();
    // gdb holds the rank at each fork. A wait that does not recur, or that far exceeds the fork itself, comes
    // from a busy host instead.
    const TimeNs wait = std::clamp<TimeNs>(now - info.time - cost, 0, kMostWaitPerFork * cost);
    m_cost = cost;
    m_recurringWait = std::min(wait, m_lastWait);
    m_lastWait = wait;
    m_faults = pageFaults();
    m_copiedPages = 0;
}

void CheckpointSchedule::copied(const Copy& copy) {
    m_copiedPages = copy.pages;
    if (copy.pages != 0 &&
        std::exchange(m_hasCopied, true)) { // the first copy provides the pages for the others
        m_costOfAllCopies += std::max<TimeNs>(copy.cost, 0);
    }
    const bool isLarge = m_writtenPages >= std::int64_t(2 * PageBlocks::kFewest * PageBlock::pages());
    m_copiesLittle = isLarge && 3 * copy.pages < 2 * m_writtenPages;
    // One slow copy must not end the interim checkpoints for good.
    m_copyCost = copy.reusedPages ? std::max<TimeNs>(copy.cost, 0) : m_copyCost - m_copyCost / 8;
    if (copy.pages != 0) {
        m_faults = pageFaults();
    }
}

} // namespace stopline::preload
