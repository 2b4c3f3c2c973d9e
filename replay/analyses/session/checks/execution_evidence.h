#pragma once

#include "replay/analyses/checks/findings/hangs/stall_tracker.h"

namespace stopline::replay {

struct Core;
class CurrentRecording;
class RankTable;
class RecordSystem;
class RecordingOpener;
class SourceLocator;
class ValueLogs;

/// Gathers what the session knows of the execution on show. It remembers what each rank did at the end of the
/// recording, so that the findings stay when the ranks go back. AnalysisSystem owns it.
class ExecutionEvidence {
  public:
    ExecutionEvidence(Core& core, RecordSystem& record);

    /// Looks at the running ranks. Returns true if some have newly become stuck or have failed.
    bool observe();
    [[nodiscard]] Evidence collect();
    /// Asks gdb for the stacks of the ranks that a fatal signal has stopped. Returns true while an answer is
    /// due; `done` is called with each.
    [[nodiscard]] bool readsCrashes(const std::function<void()>& done);
    /// Does the same for one rank.
    [[nodiscard]] bool readsCrash(RankId rank, const std::function<void()>& done);
    [[nodiscard]] CallFacts factsOf(CallRef call);
    [[nodiscard]] CallStack stackAt(RankId rank, const std::vector<std::uint64_t>& addresses) const;
    void forget();
    /// Drops only what refers to the timeline, when that is replaced within one execution.
    void forgetTimeline() { m_forFacts.reset(); }
    /// Returns the number of events of all ranks together.
    [[nodiscard]] std::uint64_t events() const;
    /// Returns true if the rank, as it is shown now, is inside this call.
    [[nodiscard]] bool isInside(CallRef call) const;
    /// Returns the job's working directory.
    [[nodiscard]] QString directory() const;

  private:
    [[nodiscard]] Evidence::Activity activityOf(RankId rank);
    /// The job's lines serve where the evidence knows no module yet.
    void addLinesOfJob(Evidence& evidence) const;

    struct Crash {
        EventIndex event{0};
        int signal = 0;
        std::optional<CallStack> stack; ///< It is empty while gdb's answer is awaited.
        trace::LibraryPart faultyPart = trace::LibraryPart::None;
    };

    const RankTable& m_ranks;
    const CurrentRecording& m_recording;
    const RecordingOpener& m_opener;
    const SourceLocator& m_sources;
    const ValueLogs& m_valueLogs;

    StallTracker m_stalls;
    StallTracker m_freeStalls; ///< It counts only while the debugger holds no rank.
    int m_failedRanks = 0;
    std::map<RankId, std::pair<EventIndex, Evidence::Activity>> m_atEnd;
    QDeadlineTimer m_nextPollSearch{0};
    std::map<RankId, Crash> m_crashes;
    std::optional<Evidence> m_forFacts;
    std::map<RankId, EventIndex> m_factEvents; ///< The last events when `m_forFacts` was collected.
};

} // namespace stopline::replay
