#pragma once

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/session/core/job_scope.h"

#include <functional>
#include <set>

namespace stopline::replay {

struct Core;
class CurrentRecording;
class Notices;
class RankTable;
class RecordSystem;
class SourceLocator;

/// Finds the source line of each stop. A rank is shown as running until its line is known. StopSystem owns
/// it.
class StopLocator {

  public:
    StopLocator(Core& core, RecordSystem& record);

    /// Calls `located` when the line is known, if the process is still stopped and current.
    void locate(RankProcess* rank, const std::function<void()>& located);
    /// The stop is not settled until gdb has answered all requests so far.
    void awaitGdb(RankProcess* rank, const std::function<void()>& answered);
    [[nodiscard]] bool pending(RankId rank) const { return m_job->locating.contains(rank.value()); }
    /// Returns true if the process has stopped at a known line, ended or failed.
    [[nodiscard]] bool settled(const RankProcess* rank) const;
    /// Calls `then` when no rank is pending.
    void onceLocated(std::function<void()> then);
    void forget(RankId rank);

  private:
    /// The stop is pending until the result is called.
    [[nodiscard]] std::function<void()> settling(RankProcess* rank, const std::function<void()>& located);
    /// Finds the user's line of a stop, then calls `done`: at once, or when the stack has been unwound.
    void findLine(RankProcess* rank, std::function<void()> done);
    void warnOfMissingLines(RankProcess* rank);
    void checkLocated();

    const RankTable& m_ranks;
    Notices& m_notices;
    const CurrentRecording& m_recording;
    const SourceLocator& m_sources;

    struct JobState {
        std::set<int> locating;
        std::function<void()> whenLocated;
    };
    PerJob<JobState> m_job;
};

} // namespace stopline::replay
