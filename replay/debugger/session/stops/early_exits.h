#pragma once

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/session/core/job_scope.h"

#include <QObject>

#include <set>

namespace stopline::replay {

struct Core;
class Notices;
class RankTable;
class RankViews;

/// Tracks and reports ranks that exit without MPI_Finalize. StopSystem owns it.
class EarlyExits : public QObject {

  public:
    EarlyExits(Core& core, const RankViews& views);

    /// Whether this stop ends the job, so that the other ranks should be paused. False for an early exit
    /// after the user has let another one proceed.
    [[nodiscard]] bool bringsDown(const RankProcess* rank) const;
    void onLeaving(const RankProcess* rank);
    void onLeft(const RankProcess* rank);
    [[nodiscard]] bool any() const { return !m_job->leaving.empty(); }

  private:
    void sayLeft();

    const RankTable& m_ranks;
    Notices& m_notices;
    const RankViews& m_views;

    struct JobState {
        std::set<int> leaving; ///< These ranks are stopped on their way out.
        std::set<int> leftNow; ///< These have exited, and are not reported yet.
    };
    PerJob<JobState> m_job;
};

} // namespace stopline::replay
