#pragma once

#include "replay/findings/stall_tracker.h"

namespace stopline::replay {

struct Core;
class CurrentRecording;
class RankTable;
class RecordSystem;
class RecordedValues;
class RecordingOpener;
class SourceLocator;

/// Gathers what the session knows of the execution on show. It remembers what each rank did at the end of the
/// recording, so that the findings stay when the ranks go back.
class ExecutionEvidence {
  public:
    ExecutionEvidence(Core& core, RecordSystem& record);

    /// Looks at the running ranks. True if some have newly become stuck or have failed.
    bool observe();
    [[nodiscard]] Evidence collect();
    void forget();
    /// Of all ranks together.
    [[nodiscard]] std::uint64_t events() const;
    /// The rank, as it is shown now, is inside this call.
    [[nodiscard]] bool isInside(CallRef call) const;
    /// The job's working directory.
    [[nodiscard]] QString directory() const;

  private:
    [[nodiscard]] Evidence::Activity activityOf(RankId rank) const;

    const RankTable& m_ranks;
    const CurrentRecording& m_recording;
    const RecordingOpener& m_opener;
    const SourceLocator& m_sources;
    const RecordedValues& m_values;

    StallTracker m_stalls;
    StallTracker m_freeStalls; ///< counts only while the debugger holds no rank
    int m_failedRanks = 0;
    std::map<RankId, std::pair<EventIndex, Evidence::Activity>> m_atEnd;
};

} // namespace stopline::replay
