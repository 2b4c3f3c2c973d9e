#pragma once

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/session/core/job_scope.h"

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
/// The live process is told of each one, and takes a checkpoint. StopSystem owns it.
class AssignmentLog : public QObject {
  public:
    AssignmentLog(Core& core, RecordSystem& record, RankTargets& targets);

    /// The expression that a gdb command evaluates; empty if there is none.
    [[nodiscard]] static QString expressionOf(const QString& command);
    /// gdb's `call` counts as an assignment, because it is used for its side effects.
    [[nodiscard]] static bool isCall(const QString& command);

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

  private:
    void beginJob(bool replay);
    struct Assignment {
        int number = 0;
        RankId rank;
        QString expression;
        int frame = 0;
        EventIndex event{0};
        Mark mark;
        QString place;
        int madeInJob = 0;
        int appliedInJob = 0;
        bool inPast = false; ///< It was made in a past process.
    };
    [[nodiscard]] const std::vector<Assignment>& shown() const;
    void install(RankProcess* rank, const std::vector<Assignment>& assignments);
    void repeatInCall(RankId rank, const Target& target);
    void dropPast();
    /// An empty `error` means that the assignment has been repeated.
    void report(int number, const QString& error);

    PastProcesses& m_pasts;
    Notices& m_notices;
    RankTargets& m_targets;
    const ExecutionStore& m_executions;
    const JobScope& m_scope;
    std::map<int, std::vector<Assignment>> m_byExecution{{0, {}}};
    int m_execution = 0; ///< This is the execution of the present job.
    int m_lastNumber = 0;

    struct JobState {
        std::map<RankId, QPointer<RankProcess>> repeatedIn; ///< See repeatInCall().
    };
    PerJob<JobState> m_job;
};

} // namespace stopline::replay
