// A session that does what a test says, so that 64 ranks cost nothing and every state can be had at once.
#pragma once

#include "replay/debugger/session/api/uses.h"
#include "replay/analyses/assembly/session.h"

#include <QMap>
#include <QStringList>

#include <map>
#include <vector>

namespace stopline::replay {

/// All that such a session answers, and what it was asked.
struct Scripted {
    LaunchSpec launch;
    std::vector<RankView> ranks;
    bool job = false;
    std::uint32_t launches = 0;
    bool launchesLater = false; ///< a launch that is asked for begins when the test says so
    void countLaunch() { launches += launchesLater ? 0 : 1; }
    QString opened; ///< openedRecording()
    Focus focus;
    RankId shown{0};
    QString operation;
    std::map<Verb, QString> whyNot;
    QVector<UserBreakpoint> breakpoints;
    QVector<mi::Frame> frames;
    std::map<RankId, std::optional<mi::Frame>> selected;
    QVector<mi::Variable> variables;
    std::map<QString, QString> values; ///< of evaluate(), by expression; others are an error
    std::map<QString, mi::ValueTree> trees;            ///< of openValue(), by expression; others are an error
    std::map<QString, QVector<mi::ValueTree>> parts;   ///< by handle
    QVector<mi::ValueChange> changes;                  ///< of the next updateValues()
    std::map<int, RankView> live;                      ///< by rank; as rank() where there is none
    std::map<int, RankView> seen;                      ///< by rank: what it is once it has been looked at
    QString refuses;                                   ///< what becomes of a new breakpoint's `refused`
    bool settled = true;                               ///< breakpointSettled()
    std::unique_ptr<Timeline> timeline = std::make_unique<Timeline>(0);
    std::optional<Point> point;
    std::optional<Line> past, future, stopline;
    QVector<HistoryEntry> history;
    std::optional<HistoryEntry> undo, redo;
    QVector<StopSummary> stops;
    std::map<int, QByteArray> output;
    QByteArray input;
    RaceAnalysis analysis;
    std::vector<Race> found; ///< foundRaces()
    QStringList deadlocks;
    std::map<int, QString> gone; ///< OpenMessage::gone, by rank
    bool racesLag = false; ///< lookForRaces() gives no answer
    QString noNextRace;                             ///< whyNotNextRace()
    std::map<CallRef, QString> held; ///< heldFor(); nothing for other calls
    QVector<ExecutionSummary> executions{{1, 0, {}, 0, true}};
    QMap<int, QVector<ExecutionDifference>> differences; ///< by number of the kept one
    QStringList calls;              ///< "continue all", "runTo a.c 12", … in order
    bool following = false;
    bool answers = true;            ///< false: handlers are never called
    std::vector<std::function<void()>> unanswered; ///< a gdb that hangs keeps its handlers
    bool finishesOperations = true; ///< go, undo, …: operationFinished(operationOk, operationText) at once
    bool operationOk = true;
    QString operationText;
};

/// Threads, checkpoints, searches and findings are those of a real session without a job.
class ScriptedSession final : public SessionEvents, public NoticeApi, public RankApi, public JobApi, public ControlApi,
                              public TravelApi, public UndoApi, public BreakpointApi, public InspectorApi,
                              public RecordingApi, public StoplineApi, public MessageApi, public ExecutionApi, public RaceApi {
  public:
    ScriptedSession();
    [[nodiscard]] UsesAll api() const { return UsesAll(m_api); }
    friend Scripted& scriptOf(const ScriptedSession& session) { return session.m_script; }

    void setLaunch(const LaunchSpec& spec) override;
    const LaunchSpec& launch() const override;
    int rankCount() const override;
    RankView rank(RankId rank) const override;
    void openRecording(const QString& file) override;
    QString openedRecording() const override;
    bool jobExists() const override;
    std::uint32_t launches() const override;
    bool allStopped() const override;
    Cut places() const override;
    void setFocus(Focus focus) override;
    Focus focus() const override;
    RankId shownRank() const override;
    void setShownRank(RankId rank) override;
    void setStopAtFirstLine() override {}
    void setStopAtStart(bool stop) override;
    void run() override;
    void continueRun() override;
    void pause() override;
    void stepOver() override;
    void stepInto() override;
    void stepOut() override;
    void stepInstruction(Verb) override { m_script.calls << QStringLiteral("stepInstruction"); }
    void runTo(const QString& file, int line) override;
    void kill() override;
    void restart() override;
    void replay() override;
    ReplayComparison comparison() const override;
    CommandRefusal refusalOf(Verb verb) const override;
    QString operation() const override;
    void cancel() override;
    void remove(int id) override;
    void setEnabled(int id, bool enabled) override;
    void setCondition(int id, const QString& condition) override { m_script.calls << QStringLiteral("setCondition %1 %2").arg(id).arg(condition); }
    void setIgnore(int id, int count) override { m_script.calls << QStringLiteral("setIgnore %1 %2").arg(id).arg(count); }
    QVector<int> hitBy(RankId) const override { return {}; }
    QString returnedValue(RankId) const override { return {}; }
    QVector<UserBreakpoint> list() const override;
    Task<QVector<mi::Frame>> stack(RankId) override;
    Task<QVector<mi::Variable>> variables(RankId, FrameId) override;
    Task<replay::EvaluatedValue> evaluate(RankId, FrameId, const QString& expression) override;
    Task<replay::EvaluatedValue> assign(RankId rank, FrameId frame, const QString& expression) override {
        return evaluate(rank, frame, expression);
    }
    Task<mi::ValueTree> openValue(RankId, FrameId, const QString& expression) override;
    Task<QVector<mi::ValueTree>> valueParts(RankId, const QString& handle, int from, int to) override;
    Task<QVector<mi::ValueChange>> updateValues(RankId) override;
    void closeValue(RankId, const QString& handle) override;
    RankView live(RankId rank) const override;
    void lookAt(RankId rank) override;
    bool settled(int) const override;
    Task<QString> gdbCommand(RankId, const QString& command) override;
    const Timeline& timeline() const override;
    std::vector<OpenMessage> openMessages() const override;
    QStringList deadlocks() const override;
    QString heldFor(CallRef call) const override;
    Task<> refreshTimeline() override;
    void setFollowing(bool on) override;
    bool following() const override;
    SourceLocation sourceOf(CallRef call) const override;
    QString callText(CallRef call) const override;
    void setPoint(std::optional<Point> point) override;
    std::optional<Point> point() const override;
    std::optional<Line> frontier(Frontier which) const override;
    void setStopline(Frontier which) override;
    void setStopline(const Line& line) override;
    std::optional<Line> stopline() const override;
    void go() override;
    void undo() override;
    void redo() override;
    void rollback() override;
    void forward() override;
    std::optional<Cut> undoTarget() const override;
    std::optional<Cut> rollbackTarget() const override;
    QVector<HistoryEntry> entries() const override;
    std::optional<HistoryEntry> nextUndo() const override;
    std::optional<HistoryEntry> nextRedo() const override;
    std::optional<Departure> departure() const override;
    const QVector<StopSummary>& stops() const override;
    QByteArray output(RankId rank) const override;
    void writeInput(const QByteArray& bytes) override;
    const RaceAnalysis& analysis() const override;
    void lookForRaces() override;
    const std::vector<Race>& foundRaces() const override;
    QString noRacesText() const override;
    QString whyNotNextRace() const override;
    bool runsToNextRace() const override;
    void stopAtNextRace() override;
    void takeInstead(CallRef call, CallRef send, MaybeCall = {}) override;
    QVector<ExecutionSummary> executions() const override;
    void showExecution(int number) override;
    QVector<ExecutionDifference> differences(int number) const override;
    int add(const BreakpointSpec& spec, const std::map<RankId, FrameId>& = {}) override;
    void selectFrame(RankId rank, const std::optional<mi::Frame>& frame) override;
    Task<QVector<mi::Variable>> modules(RankId, FrameId) override;
    Task<QJsonValue> describeArray(RankId, FrameId, const QString&) override;
    Task<QByteArray> readMemory(RankId, quint64, qsizetype) override;

    void say(Severity severity, const QString& text, const QString& remedy) override { emit message(severity, text, remedy); }
    void setAsker(Asker) override {}
    bool anyoneLives() const override { return m_script.job; }
    bool retired() const override { return false; }
    bool hasLauncher() const override { return m_script.job; }
    RankTable::External external() const override { return RankTable::External::None; }
    std::optional<RankId> alone() const override { return {}; }
    void setChecks(bool on) override { m_script.calls << QStringLiteral("checks %1").arg(on); }
    void setRewindSettings(const RewindSettings&) override {}
    void setReplayBy(ReplayBy) override {}
    void setHistoryEvents(quint64) override {}
    QString gdbPath() const override { return m_idle.api().job.gdbPath(); }
    void setReplayOptions(const AloneOptions&, const LauncherChoice&) override {}
    void openExternal(const ExternalRanks&) override { m_script.calls << QStringLiteral("attach"); }
    void closeFiles() override {}
    void goAlone() override { m_script.calls << QStringLiteral("go alone"); }
    QString whyNotAlone() const override { return m_idle.api().travel.whyNotAlone(); }
    void bring(const std::vector<std::optional<Place>>&) override { m_script.calls << QStringLiteral("bring"); }
    void goExact() override { m_script.calls << QStringLiteral("go exact"); }
    QString whyNotExact() const override { return m_idle.api().travel.whyNotExact(); }
    void present() override { m_script.calls << QStringLiteral("present"); }
    const std::deque<std::pair<RankId, mi::LoggedMessage>>& log() const override { return m_idle.api().breakpoints.log(); }
    std::optional<mi::Frame> selectedFrame(RankId rank) const override { return m_script.selected[rank]; }
    bool readable(RankId) const override { return false; }
    QStringList ownLibraries(RankId) const override { return {}; }
    Task<replay::EvaluatedValue> console(RankId rank, const QString& command) override;
    bool hasEvents() const override { return m_script.timeline->rankCount() > 0; }
    bool hasChecks() const override { return false; }
    const CommunicatorLog& communicators(RankId rank) const override { return m_idle.api().recording.communicators(rank); }
    const OrderMarks* orderMarks() const override { return nullptr; }
    QString raceText(const Race& race) const override { return QStringLiteral("race of rank %1").arg(race.call.rank.value()); }

  private:
    mutable Scripted m_script;
    Session m_idle;
    Implementations m_api;
    std::shared_ptr<TimeSteps> m_timeSteps;
    std::shared_ptr<Explainer> m_explainer;
};

/// Ranks standing at lines of one file, all stopped by Pause.
void standAt(ScriptedSession& session, const QString& file, const std::vector<int>& lines);
/// A small recording: on `ranks` ranks Init, then rank 0 sends one message to each other rank; the last one
/// is not received. Rank r > 0 is inside its receive when nothing came.
void recordMessages(ScriptedSession& session, int ranks);

/// Three ranks: 1 and then 2 send to rank 0, which receives twice from any source; the first receive raced.
void recordRace(ScriptedSession& session);

} // namespace stopline::replay
