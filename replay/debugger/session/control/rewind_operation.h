#pragma once

#include <QObject>
#include <QString>

#ifndef Q_MOC_RUN // moc cannot parse <concepts>
#include "gdbmi/base/tasks/task_group.h"
#endif
#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/job/rank_view.h"
#include "replay/debugger/rewind/rewinder.h"
#include "replay/debugger/session/jobs/recording_importer.h"
#include "replay/debugger/session/record/undo_stack.h"

#include <functional>
#include <vector>

namespace stopline::replay {

class ArrivalHandler;
class CommandTracker;
struct Core;
class CurrentRecording;
class CutPlanner;
class DepartureMonitor;
class HistoryPast;
class JobControl;
class JobSystem;
class LaunchFiles;
class Notices;
class PartialLoader;
class RankTargets;
class RecordSystem;
class ReplayOrder;
class RestartGuard;
class RewindControl;
class SessionEvents;
class StopSystem;

/// Takes a rewind through its states as one operation that the user can watch and cancel. ControlSystem owns
/// it.
class RewindOperation : public QObject {
    Q_OBJECT
  public:
    RewindOperation(Core& core, RecordSystem& record, StopSystem& stops, JobSystem& jobs,
                    RestartGuard& guard);

    /// Every rewind and replay starts here. Calls `then` once the ranks' places are known, unless it is
    /// refused or cancelled.
    void survey(std::function<void()> then, StartCause cause = StartCause::Move);
    /// Works as survey() does, and then loads earlier events until `isDecided` holds or all are there.
    void surveyAndLoad(Verb verb, const std::function<bool()>& isDecided, const std::function<void()>& then);
    /// Works as survey() does, and then loads all events.
    void surveyAndLoadAll(Verb verb, const std::function<void()>& then, StartCause cause = StartCause::Move);
    /// Calls `then` unless the user prefers to keep the live job; see RestartGuard::askForCommand().
    void confirmEndOfJob(const QString& command, const std::function<void()>& then);
    /// Calls confirmEndOfJob(), and then survey().
    void surveyToEndJob(const QString& command, const std::function<void()>& then,
                        StartCause cause = StartCause::Move);
    /// survey() for a move that leaves the live job behind: to the time before the launch, or else to another
    /// execution. The user is asked first, and the move is refused if the mode protects the job.
    void surveyToLeaveJob(Verb verb, bool beforeLaunch, const std::function<void()>& then);
    void cancelSurvey(const QString& why);
    /// Brings the ranks to the closure of `to`. `done` learns whether they arrived, before the user does.
    void start(Verb verb, std::vector<Target> to, std::function<void(bool)> done);
    /// Like start(), for targets that the processes or the images of the open file reach as they are.
    void startAtOnce(Verb verb, std::vector<Target> to, std::function<void(bool)> done);
    /// Like start(), with a rewinder that RewindControl follows. It adds no step to the history of commands.
    void startWith(Rewinder& rewinder, Verb verb, std::vector<Target> to, std::function<void(bool)> done);

    void setHistory(HistoryPast& history) { m_past = &history; }
    /// It is null unless a long history is open.
    [[nodiscard]] HistoryPast* history() const;
    /// Runs steps that belong to a larger operation, so their end is not announced. They keep other commands
    /// out, and a cancel fails them.
    void runSteps(Verb verb, Task<> steps, std::function<void(const Status&)> then);
    [[nodiscard]] bool hasSteps() const { return m_afterSteps != nullptr; }
    /// One of those steps. Without a rewinder, RewindControl chooses one.
    Future<Status> moveAsStep(Rewinder* rewinder, std::vector<Target> to);
    void setStepProgress(const QString& text);
    /// Drops the steps without a result.
    void abandonSteps();

    /// Returns true if the last rewind has failed and left no trace, not even in the history of commands.
    [[nodiscard]] bool refused() const { return m_refused; }
    /// Runs when the ranks have arrived, and calls its argument to let the move end.
    using Review = std::function<void(const std::function<void()>&)>;
    void setReview(Review review) { m_review = std::move(review); }
    void cancel();
    /// Drops the rewind without a result, because the job is being replaced.
    void abandon();
    /// The text for progress() while a survey searches the past.
    void setSearchProgress(const QString& text);
    /// The text for progress() between the searches of a series. Empty when the series is over.
    void setSeriesProgress(const QString& text);
    /// Empty if nothing is under way.
    [[nodiscard]] QString progress() const;

  signals:
    void aboutToMove();
    /// cancel() was called. A move that is arriving still succeeds, but nothing may follow it.
    void cancelling();

  private:
    /// Refuses a move that would end a protected job.
    bool keepsJob(const QString& move);
    Task<> loadUntil(std::function<bool()> isDecided);
    /// Runs a load of events as a step of the operation. If that fails, `failed` is called instead of `then`.
    void loadAsStep(Verb verb, Task<> load, std::function<void()> then, std::function<void(bool)> failed);
    void moveTo(std::vector<Target> to);
    void onMoved(const RewindOutcome& outcome);
    void offerRestart(const QString& reason);
    void finish(bool ok, const QString& text, Verb verb);
    void endMoveOfStep(bool ok, const QString& text);
    void endSteps(const Status& status);
    void failBeforeMove(const Error& error, const std::function<void(bool)>& done);
    void cancelBeforeLaunch();
    void notStarted();

    SessionEvents& m_events;
    RewindControl& m_rewind;
    Notices& m_notices;
    LaunchFiles& m_launchFiles;
    RankTargets& m_targets;
    UndoStack& m_history;
    ReplayOrder& m_order;
    DepartureMonitor& m_departures;
    const CutPlanner& m_planner;
    CommandTracker& m_tracker;
    JobControl& m_jobControl;
    ArrivalHandler& m_arrivals;
    RestartGuard& m_guard;
    const CurrentRecording& m_recording;
    PartialLoader& m_loader;

    Verb m_verb = Verb::Go;
    std::vector<Target> m_goal;
    bool m_refused = false;
    std::vector<Command> m_doneBefore; ///< These two are the stacks of commands at the time of the survey.
    std::vector<Command> m_undoneBefore;
    QString m_search;
    QString m_series;
    QString m_note; ///< It says why the first attempt was repeated.
    std::function<void(bool)> m_done;
    Review m_review;
    HistoryPast* m_past = nullptr;
    std::function<void(const Status&)> m_afterSteps;
    std::function<void(const Status&)> m_afterMoveOfStep;
    std::function<void()> m_hold; ///< It keeps the state Surveying between the moves of the steps.
    QString m_stepText;
    bool m_stepsHaveMoved = false;
    bool m_stepsAreCancelled = false;
    TaskGroup m_steps;
};

} // namespace stopline::replay
