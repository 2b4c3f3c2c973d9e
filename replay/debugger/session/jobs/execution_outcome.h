#pragma once

#include "tracelib/format/types.h"

#include <QStringList>

namespace stopline::replay {

struct Core;
class DepartureMonitor;
class ExecutionStore;
class RankTable;
class RankViews;
class RecordSystem;
class StopSystem;

/// Describes how the execution on show stands or has ended. JobSystem owns it.
class ExecutionOutcome {

  public:
    ExecutionOutcome(Core& core, RecordSystem& record, StopSystem& stops);

    /// An execution that has ended keeps that outcome while it is replayed.
    [[nodiscard]] QString text() const;
    /// How the ranks stand, or have ended.
    [[nodiscard]] QString ofRanks() const;
    /// Returns a text such as "rank 1 killed by SIGKILL (Killed)" for a rank that has ended badly, or before
    /// others. It is empty for any other rank.
    [[nodiscard]] QString goneText(RankId rank) const;
    /// Call when the job is gone.
    void noteEnd();
    /// Call before the user ends the job.
    void noteKill();

  private:
    struct Standing {
        QStringList parts;
        bool othersRun = false; ///< Some ranks run that `parts` does not mention.
    };
    [[nodiscard]] Standing standing() const;

    const RankTable& m_ranks;
    const RankViews& m_views;
    const DepartureMonitor& m_departures;
    ExecutionStore& m_executions;
};

} // namespace stopline::replay
