// Decides when the next periodic checkpoint is due.
#pragma once

#include "tracelib/format/control/checkpoint_control.h"
#include "tracelib/preload/features/inputs/logged_library.h"

namespace stopline::preload {

/// Keeps the times and costs of earlier checkpoints. ReplayLayer owns it, and must report each checkpoint
/// through taken().
class CheckpointSchedule {
  public:
    /// What a checkpoint has copied in bulk.
    struct Copy {
        std::int64_t pages = 0;
        TimeNs cost = 0;
        bool reusedPages = false; ///< It has reused the pages of an interim checkpoint.
    };

    /// In the live rank, a checkpoint is due as often as the interval allows, but only at a small share of
    /// the run time. The recent past must also stay reachable when old log is discarded. The flight recorder
    /// gives that up before it takes more time.
    bool isDue(const trace::DataControl& control, std::uint64_t event, std::uint64_t logBytes, TimeNs now) {
        m_isInterimDue = false;
        if (logBytes >= m_logBytes + control.logStep) {
            return control.recent.isOn == 0 || (now >= m_nextForLog && canAffordForLog(now));
        }
        if (control.everyEvents != 0) {
            return event >= m_event + control.everyEvents;
        }
        // Searches know only the code of the newest checkpoint.
        if (m_libraries != LoggedLibrary::ownCount() && m_leftForLibraries > 0) [[unlikely]] {
            --m_leftForLibraries;
            return true;
        }
        return now >= m_next && hasPaidOff(control, now);
    }
    /// A checkpoint that is due among OpenMP tasks is put off until a call outside their region. If the next
    /// ones become due first, those are taken.
    bool avoidTasks(bool isDue, bool amongTasks) {
        const bool wasOwed = m_isOwed;
        m_isOwed = amongTasks && (isDue || wasOwed);
        return amongTasks ? isDue && wasOwed : isDue || wasOwed;
    }
    /// In a replay on its way to `goal`, a checkpoint is due each time the remaining distance has halved.
    [[nodiscard]] bool isDueBefore(std::uint64_t goal, std::uint64_t event, TimeNs now) const;
    /// A move takes one checkpoint when both hold. It then copies its pages again, so a short one takes none.
    [[nodiscard]] bool isNear(std::uint64_t goal, std::uint64_t event) const;
    [[nodiscard]] bool hasRunLong(TimeNs now) const;
    /// `cost` is the processor time of the fork, which lasted from `info.time` to `now`.
    void taken(const trace::CheckpointInfo& info, TimeNs now, TimeNs cost);
    void copied(const Copy& copy);
    /// An interim checkpoint shortens the way to the recent past, and the next periodic one replaces it.
    [[nodiscard]] bool wasInterim() const { return m_wasInterim; }

  private:
    bool hasPaidOff(const trace::DataControl& control, TimeNs now);
    bool canAffordForLog(TimeNs now);
    /// Returns the cost of the last fork, and of the copies of the pages that have been written since.
    TimeNs costOfLast();
    /// The result is in ticks. `stride` is that of the lasting checkpoints, which it equals if there are no
    /// interim ones.
    [[nodiscard]] TimeNs interimStride(TimeNs stride, TimeNs tick) const;
    [[nodiscard]] bool canAffordInterim(TimeNs allWork) const;

    std::uint64_t m_event = 0;
    std::uint64_t m_logBytes = 0;
    TimeNs m_time = 0; ///< This and m_processorTime were taken at the last lasting checkpoint.
    TimeNs m_next = 0;
    TimeNs m_ticks = 0; ///< This counts the ticks of the time of day at the last decision.
    TimeNs m_nextForLog = 0;
    TimeNs m_logTicks = 0; ///< It counts like m_ticks, and is 0 until the log asks for a checkpoint.
    TimeNs m_cost = 0;
    TimeNs m_lastWait = 0;
    TimeNs m_recurringWait = 0;
    TimeNs m_processorTime = 0;
    std::int64_t m_faults = 0;
    std::int64_t m_writtenPages = 0; ///< This was the count at the last decision.
    std::int64_t m_copiedPages = 0;
    TimeNs m_costOfAllCopies = 0;
    TimeNs m_copyCost = 0;         ///< This is the cost of a copy into reused pages, or 0 if it is unknown.
    TimeNs m_interimWork = 0;      ///< This is the processor time at the last checkpoint of any kind.
    std::uint32_t m_libraries = 0; ///< This was the count at the last checkpoint.
    int m_leftForLibraries = 4;    ///< A JIT compiler can load hundreds.
    bool m_hasCopied = false;
    bool m_copiesLittle = false;
    bool m_isInterimDue = false;
    bool m_wasInterim = false;
    bool m_isOwed = false;
};

} // namespace stopline::preload
