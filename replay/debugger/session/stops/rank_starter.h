#pragma once

#include "replay/debugger/job/launch/first_ranks.h"
#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/session/core/job_scope.h"

namespace stopline::replay {

class BreakpointTable;
class CommandTracker;
struct Core;
class RankTable;
class RewindControl;

/// Decides what a new process does once its gdb has attached: run, stop at main, or wait. StopSystem owns it.
class RankStarter {

  public:
    RankStarter(Core& core, BreakpointTable& breakpoints, CommandTracker& tracker);

    void setStopAtStart(bool stop);
    void setStopAtFirstLine() { m_stopAtFirstLine = true; }
    /// Tells a Python script how early it has to wait for gdb.
    void configure(agent::RankConfig& config) const;
    void endJob() { m_job->firstToGo.reset(); }
    /// While on, ranks are paused as they connect.
    void setPauseNewRanks(bool on) { m_job->pauseComing = on; }
    /// The user resumes the job, so ranks that it spawns run too.
    void onResume() { m_job->forJourney = false; }
    void onAdded(RankProcess* rank);
    void onPhaseChanged() { m_job->firstToGo.check(); }
    void onJoined(RankProcess* rank);

  private:
    const RankTable& m_ranks;
    const RewindControl& m_rewind;
    BreakpointTable& m_breakpoints;
    CommandTracker& m_tracker;

    bool m_stopAtStart = false;
    bool m_stopAtFirstLine = false;

    struct JobState {
        JobState(const RankTable& ranks, const JobStart& how);

        FirstRanks firstToGo;
        bool pauseComing = false;
        bool forJourney; ///< The job was started for a rewind.
    };
    PerJob<JobState> m_job;
};

} // namespace stopline::replay
