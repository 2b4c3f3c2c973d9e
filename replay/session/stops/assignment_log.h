#pragma once

#include "replay/job/rank_process.h"
#include "replay/session/core/job_scope.h"

#include <QObject>
#include <QPointer>

#include <map>
#include <optional>
#include <vector>

namespace stopline::replay {

struct Core;
class ExecutionStore;
class Notices;
class PastProcesses;
class RankTargets;
class RecordSystem;

/// Remembers the user's assignments to the program's variables, and has gdb repeat them in each re-execution.
/// The live process is told of each one, and takes a checkpoint.
///
/// A place between two events is the list of stops since the event. Each stop was the first time after the
/// one before that the rank came to its address with its condition true, so the list identifies one round of
/// a loop.
class AssignmentLog : public QObject {
    Q_OBJECT
  public:
    AssignmentLog(Core& core, RecordSystem& record, RankTargets& targets);

    /// The expression that a gdb command evaluates; empty if there is none.
    [[nodiscard]] static QString expressionOf(const QString& command);

    /// The user has evaluated an assignment. `frame` counts only frames with line information.
    void add(const RankProcess& rank, const QString& expression, int frame);
    /// True if the rank's state at or just after `event` may depend on an assignment.
    [[nodiscard]] bool precedes(RankId rank, EventIndex event) const;

    /// Forgets the assignments of all executions.
    void clear();
    void configure(RankId rank, agent::RankConfig& config) const;
    /// Call before anything else listens to the rank.
    void watch(RankProcess* rank);
    /// The job has departed, and is now another execution.
    void onBranched();

  signals:
    /// The user has changed the live process at this stop.
    void changedLive(stopline::RankId rank, quint64 stop);

  private:
    void beginJob(bool replay);
    struct Route {
        EventIndex event{0};
        std::vector<RunOn> stops; ///< `ordinal` counts from the stop before
        bool repeatable = true;
    };
    struct Assignment {
        int number = 0;
        RankId rank;
        QString expression;
        int frame = 0;
        Route route;
        QString place;
        int madeInJob = 0;
        int appliedInJob = 0;
        quint64 stop = 0;
        bool inPast = false; ///< it was made in a past process
    };
    [[nodiscard]] const std::vector<Assignment>& shown() const;
    void noteStop(RankId rank, const Target& target, bool byRewind);
    void install(RankProcess* rank, const std::vector<Assignment>& assignments);
    void repeatInCall(RankProcess* past, quint64 stop);
    void dropPast();
    /// An empty `error` means that the assignment has been repeated.
    void report(int number, const QString& error);

    PastProcesses& m_pasts;
    Notices& m_notices;
    RankTargets& m_targets;
    const ExecutionStore& m_executions;
    const JobScope& m_scope;
    std::map<int, std::vector<Assignment>> m_byExecution{{0, {}}};
    int m_execution = 0; ///< of the present job
    int m_lastNumber = 0;

    struct JobState {
        std::map<RankId, Route> routes;
        std::map<RankId, QPointer<RankProcess>> repeatedIn; ///< see repeatInCall()
    };
    PerJob<JobState> m_job;
};

} // namespace stopline::replay
