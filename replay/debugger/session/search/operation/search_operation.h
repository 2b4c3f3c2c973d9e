#pragma once

#ifndef Q_MOC_RUN // moc cannot parse <concepts>
#include "gdbmi/base/tasks/task_group.h"
#include "replay/debugger/job/clients/seek_client.h"
#include "replay/debugger/job/history/past_need.h"
#include "replay/debugger/session/api/command_refusal.h"
#endif

namespace stopline::replay {

class CommandTracker;
class ControlSystem;
struct Core;
class CurrentRecording;
class CutPlanner;
class HistoryPast;
class JobScope;
class PastProcesses;
class RankFocus;
class RankTable;
class RankTargets;
class SavedRankApi;
class RecordSystem;
class RewindControl;
class RewindOperation;
class SessionEvents;
class StopSystem;
class TraceFollower;
class TravelCommands;
class VerbRules;
class WaitingQueries;

/// Where a search leads. The other ranks stay where they are.
using Destinations = std::map<RankId, Target>;

/// Runs a search of the past and the move to its result, as one operation that can be cancelled and undone.
/// SearchSystem owns it. No rank moves during the search.
class SearchOperation : public QObject {
    Q_OBJECT
  public:
    /// The error of a query to a rank that is not replayed.
    static constexpr const char* kNoProcess = "has no process; replay the whole job to search it";

    SearchOperation(Core& core, RecordSystem& record, StopSystem& stops, ControlSystem& control);

    [[nodiscard]] CommandRefusal refusal() const;
    /// Why the past cannot be searched now; empty if it can.
    [[nodiscard]] QString whyNot() const { return refusal().text; }
    /// Like refusal(), for reading the data logs, which needs no seeker.
    [[nodiscard]] CommandRefusal refusalOfLogs() const;
    /// Returns true if the ranks replay the logs of a recording, without a job.
    [[nodiscard]] bool replaysAlone() const;
    /// Runs the search, and moves to its destinations. If the job has ended without checkpoints, it is
    /// first re-executed up to its last calls. The rank `whole` then runs to its exit, if another one can
    /// keep the job alive.
    Status begin(Verb verb, Task<Destinations> task, std::optional<RankId> whole = {});
    /// Like begin(), for places that are known. A history then restores no rank before the move.
    Status beginMove(Destinations targets);
    [[nodiscard]] bool active() const { return m_stage != Stage::Idle; }
    /// Cancels the search under way, and fails the operation.
    void abort(const QString& problem);
    /// The result of the last operation.
    [[nodiscard]] const Status& result() const { return m_result; }

    // Returns the mark of a stopped process, for a query. A live process can be asked while its rank is in
    // the past. The functions from here on are the steps of searches.
    Future<Result<Mark>> markOf(RankProcess* process) const;
    /// Like markOf(), for the process that the rank shows. An error ends the task.
    Task<Mark> currentMark(RankId rank) const;
    /// Makes a result of the seeker a stop that a rewind can go to.
    [[nodiscard]] Target targetOf(const seek::Spot& spot, StopWhy why) const;
    /// The stop of the rank's live process, if it is at this line. No search finds that visit.
    [[nodiscard]] std::optional<Target> liveStopAt(RankId rank, const QString& file, int line) const;
    Future<seek::Answer> ask(RankId rank, const seek::Query& query) const;
    /// `partial` gets the answers before the last one, for as long as that is awaited.
    Future<seek::Answer> ask(RankId rank, const seek::Query& query, const SeekClient::Handler& partial) const;
    /// As ask(), after the rank has got a span of the long history that serves the need.
    Future<seek::Answer> askWithin(const PastNeed& need, const seek::Query& query) const;
    /// As ask(), but the rank keeps the span that it has.
    Future<seek::Answer> askInSpan(RankId rank, const seek::Query& query) const;
    /// It is null unless a long history is open.
    [[nodiscard]] HistoryPast* history() const;
    /// Runs steps of that history within the search. No query may be under way.
    Future<Status> runSteps(Task<> steps) const;
    /// As ask(), but the answer's error ends the task.
    Task<seek::Answer> require(RankId rank, const seek::Query& query) const;
    [[nodiscard]] Target stopOf(RankId rank) const;
    /// Brings the timeline up to date.
    Future<> refreshTrace() const;
    /// The last lines of ranks that have exited, where gdb can look at them.
    Task<Destinations> lastLines(const QVector<RankId>& ranks) const;

    /// Moves ranks to the start of the search, in the same step of the history. The task of begin() calls it.
    Future<> moveFirst(const Destinations& targets);
    /// Replaces the verb's name in the progress of the present search.
    void setTitle(const QString& title);
    /// While the text is not empty, the searches and the pauses between them count as one operation.
    void setSeriesProgress(const QString& text);
    /// Reports a series as cancelled between two of its searches.
    void endCancelled();
    [[nodiscard]] const SavedRankApi& savedRanks() const { return m_savedRanks; }

  signals:
    void finished(bool ok);
    /// The user has asked to cancel. A search that is already arriving still succeeds.
    void cancelling();

  private:
    Status beginTask(Verb verb, Task<Destinations> task, std::optional<RankId> whole, bool asksRanks);
    enum class Stage { Idle, Surveying, Reviving, Searching, Moving };
    void revive(const std::function<void()>& work, std::optional<RankId> whole);
    void moveAndSearch(const std::vector<Target>& to, const std::function<void()>& work);
    /// Restores the first of these saved ranks and as many others as fit, and goes on with the search.
    void restoreAndSearch(const QVector<RankId>& ranks, const std::function<void()>& work);
    Future<seek::Answer> send(RankId rank, const seek::Query& query, const SeekClient::Handler& partial,
                              const std::optional<PastNeed>& need) const;
    void serveAndSearch(const QVector<RankId>& ranks, const std::function<void()>& work);
    /// `then` is not called if the search has ended meanwhile.
    void searchAfterSteps(Task<> steps, const std::function<void(const Status&)>& then);
    void searchAfterMove(bool arrived, const std::function<void()>& work);
    [[nodiscard]] std::vector<Target> presentWith(const Destinations& targets) const;
    /// One of these becomes the shown rank.
    void moveTo(const Destinations& targets);
    /// Ends the operation without a move. An empty `problem` means success.
    void end(const QString& problem);
    void search(const std::function<void()>& work);
    void showProgress(const QString& text);
    void cancelQueries();
    void onOperationFinished(bool ok, const QString& text);

    SessionEvents& m_events;
    const RankTable& m_ranks;
    RewindControl& m_rewind;
    const PastProcesses& m_pasts;
    const JobScope& m_scope;
    const RankTargets& m_targets;
    RankFocus& m_focus;
    const CurrentRecording& m_recording;
    TraceFollower& m_follower;
    const CutPlanner& m_planner;
    CommandTracker& m_tracker;
    const VerbRules& m_rules;
    RewindOperation& m_operation;
    TravelCommands& m_travel;
    SavedRankApi& m_savedRanks;
    WaitingQueries* m_waiting; ///< A child, so that it outlives the tasks.
    bool m_inHistory = false;  ///< The operation has moved ranks before its search.
    bool m_cancelled = false;
    mutable std::map<RankId, PastNeed> m_needs; ///< The waiting queries have these.
    std::map<RankId, QString> m_unserved;       ///< It says why a rank has not got the span for its query.
    std::optional<QString> m_lateEnd;           ///< The operation ends with this when its steps are over.
    Stage m_stage = Stage::Idle;
    Verb m_verb = Verb::ReverseStep;
    QString m_title;
    std::function<void()> m_survey; ///< While it exists, other commands are kept out.
    Status m_result = Unit{};
    TaskGroup m_tasks;
};

} // namespace stopline::replay
