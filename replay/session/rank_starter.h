#pragma once

#include "replay/job/first_ranks.h"
#include "replay/job/rank_process.h"

namespace stopline::replay {

class BreakpointTable;
class CommandTracker;
class RankTable;
class RewindControl;

/// Decides what a new process does once its gdb has attached: run, stop at main, or wait.
class RankStarter {

  public:
    RankStarter(const RankTable& ranks, const RewindControl& rewind, BreakpointTable& breakpoints,
                CommandTracker& tracker);

    void setStopAtStart(bool stop);
    void beginJob(bool forRewind);
    void endJob() { m_firstToGo.reset(); }
    /// While on, ranks are paused as they connect.
    void setPauseNewRanks(bool on) { m_pauseComing = on; }
    /// The user resumes the job, so ranks that it spawns run too.
    void onResume() { m_forJourney = false; }
    void onAdded(RankProcess* rank);
    void onPhaseChanged() { m_firstToGo.check(); }
    void onJoined(RankProcess* rank);

  private:
    [[nodiscard]] FirstRanks makeFirstRanks() const;

    const RankTable& m_ranks;
    const RewindControl& m_rewind;
    BreakpointTable& m_breakpoints;
    CommandTracker& m_tracker;

    FirstRanks m_firstToGo = makeFirstRanks();
    bool m_stopAtStart = false;
    bool m_pauseComing = false;
    bool m_forJourney = false; ///< the job was started for a rewind
};

} // namespace stopline::replay
