#pragma once

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/rewind/rewinder.h"
#include "replay/debugger/session/core/job_scope.h"
#include "replay/debugger/session/stops/mark_builder.h"

#include <QObject>
#include <QPointer>

#include <functional>
#include <map>
#include <vector>

namespace stopline::replay {

class RankTable;
class RewindControl;

/// Remembers, for each rank, how to return to the exact position of its last stop. StopSystem owns it.
class RankTargets : public QObject {
    Q_OBJECT
  public:
    RankTargets(Core& core, const CurrentRecording& recording, const BreakpointTable& breakpoints);

    /// The targets are indexed by rank. There are none before the first stop.
    [[nodiscard]] const std::vector<Target>& all() const { return m_targets; }
    /// Notes how to come back to where this rank has just stopped.
    void remember(RankProcess* rank);
    /// Notes where a rewind has brought the rank.
    void rememberArrival(RankProcess* rank, const RankArrival& arrival);
    /// Asks the gdbs for the stack depths and values that tell visits of one address apart. Call it after a
    /// stop has been shown, because it takes time.
    void askDetails();
    /// Calls `then` once the positions of all ranks are known, including those that run, or after a timeout.
    void refresh(std::function<void()> then);
    /// Another process plays the rank from now on.
    void leaveProcess(RankId rank);
    void clear();
    void addRanks();
    /// The user has assigned to a variable at the rank's present stop. `number` is for Stop::assignment.
    void noteAssignment(RankId rank, int number, bool live);

  signals:
    void arrived(stopline::RankId rank, const stopline::replay::Target& target);

  private:
    struct Remembering {
        QPointer<RankProcess> rank;
        quint64 stop = 0; ///< Answers about other stops are dropped.
        bool asked = false;
    };
    [[nodiscard]] Target* awaitingDetails(RankId rank, quint64 stop);
    void askDetailsOf(RankProcess* process, quint64 number);
    void checkRemembered();

    const RankTable& m_ranks;
    const RewindControl& m_rewind;
    MarkBuilder m_builder;

    std::vector<Target> m_targets;
    std::vector<std::function<void()>> m_whenRemembered;

    struct JobState {
        std::map<RankId, Remembering> remembering; ///< The details of these ranks are still missing.
    };
    PerJob<JobState> m_job;
};

} // namespace stopline::replay
