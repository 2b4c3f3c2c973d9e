#include "replay/debugger/session/session.h"

#include "replay/debugger/job/frames/user_frames.h"
#include "replay/debugger/session/language/value_doubt.h"
#include "replay/debugger/session/subsystems.h"

namespace stopline::replay {

Session::Session(QObject* parent) : QObject(parent), m_systems(std::make_unique<Subsystems>()) {
    const SessionEvents* events = &api().events;
    connect(events, &SessionEvents::ranksChanged, this, &Session::ranksChanged);
    connect(events, &SessionEvents::rankChanged, this, &Session::rankChanged);
    connect(events, &SessionEvents::focusChanged, this, &Session::focusChanged);
    connect(events, &SessionEvents::verbsChanged, this, &Session::verbsChanged);
    connect(events, &SessionEvents::operationChanged, this, &Session::operationChanged);
    connect(events, &SessionEvents::operationFinished, this, &Session::operationFinished);
    connect(events, &SessionEvents::stopped, this, &Session::stopped);
    connect(events, &SessionEvents::timelineChanged, this, &Session::timelineChanged);
    connect(events, &SessionEvents::timelineReplaced, this, &Session::timelineReplaced);
    connect(events, &SessionEvents::stoplineChanged, this, &Session::stoplineChanged);
    connect(events, &SessionEvents::racesChanged, this, &Session::racesChanged);
    connect(events, &SessionEvents::raceReached, this, &Session::raceReached);
    connect(events, &SessionEvents::executionsChanged, this, &Session::executionsChanged);
    connect(events, &SessionEvents::historyChanged, this, &Session::historyChanged);
    connect(events, &SessionEvents::breakpointsChanged, this, &Session::breakpointsChanged);
    connect(events, &SessionEvents::outputAdded, this, &Session::outputAdded);
    connect(events, &SessionEvents::outputCleared, this, &Session::outputCleared);
    connect(events, &SessionEvents::departed, this, &Session::departed);
    connect(events, &SessionEvents::message, this, &Session::message);
    connect(events, &SessionEvents::messageGone, this, &Session::messageGone);
    connect(events, &SessionEvents::jobEnded, this, &Session::jobEnded);
}

Session::~Session() {
    m_systems->shutDown();
}

const Implementations& Session::api() const {
    return m_systems->api;
}

void Session::setLaunch(const LaunchSpec& spec) {
    api().job.setLaunch(spec);
}

const LaunchSpec& Session::launch() const {
    return api().job.launch();
}

int Session::rankCount() const {
    return api().ranks.rankCount();
}

RankView Session::rank(RankId rank) const {
    return api().ranks.rank(rank);
}

RankView Session::live(RankId rank) const {
    return api().ranks.live(rank);
}

void Session::lookAt(RankId rank) {
    api().ranks.lookAt(rank);
}

bool Session::jobExists() const {
    return api().ranks.jobExists();
}

std::uint32_t Session::launches() const {
    return api().job.launches();
}

bool Session::allStopped() const {
    return api().ranks.allStopped();
}

Cut Session::places() const {
    return api().ranks.places();
}

void Session::setHistoryEvents(quint64 most) {
    api().job.setHistoryEvents(most);
}

void Session::setReplayBy(ReplayBy how) {
    api().job.setReplayBy(how);
}

const OrderMarks* Session::orderMarks() const {
    return api().recording.orderMarks();
}

void Session::openRecording(const QString& file) {
    api().job.openRecording(file);
}

QString Session::openedRecording() const {
    return api().recording.openedRecording();
}

void Session::setFocus(Focus focus) {
    api().ranks.setFocus(std::move(focus));
}

Focus Session::focus() const {
    return api().ranks.focus();
}

RankId Session::shownRank() const {
    return api().ranks.shownRank();
}

void Session::setShownRank(RankId rank) {
    api().ranks.setShownRank(rank);
}

void Session::setStopAtStart(bool stop) {
    api().job.setStopAtStart(stop);
}

void Session::run() {
    api().control.run();
}

void Session::continueRun() {
    api().control.continueRun();
}

void Session::pause() {
    api().control.pause();
}

void Session::stepOver() {
    api().control.stepOver();
}

void Session::stepInto() {
    api().control.stepInto();
}

void Session::stepOut() {
    api().control.stepOut();
}

void Session::runTo(const QString& file, int line) {
    api().control.runTo(file, line);
}

void Session::kill() {
    api().control.kill();
}

void Session::restart() {
    api().control.restart();
}

void Session::replay() {
    api().control.replay();
}

Session::Comparison Session::comparison() const {
    return api().executions.comparison();
}

CommandRefusal Session::refusalOf(Verb verb) const {
    return api().control.refusalOf(verb);
}

QString Session::whyNot(Verb verb) const {
    return api().control.whyNot(verb);
}

QString Session::operation() const {
    return api().control.operation();
}

void Session::cancel() {
    api().control.cancel();
}

int Session::addBreakpoint(const QString& location, const QString& condition,
                           std::optional<RankId> onlyRank) {
    return api().breakpoints.addAt(location, condition, onlyRank);
}

void Session::removeBreakpoint(int id) {
    api().breakpoints.remove(id);
}

void Session::setBreakpointEnabled(int id, bool enabled) {
    api().breakpoints.setEnabled(id, enabled);
}

QVector<UserBreakpoint> Session::breakpoints() const {
    return api().breakpoints.list();
}

bool Session::breakpointSettled(int id) const {
    return api().breakpoints.settled(id);
}

void Session::stack(RankId rank, Handler<QVector<mi::Frame>> handler) {
    api().inspector.stack(rank, [handler](Result<QVector<mi::Frame>> frames) {
        for (qsizetype i = 0; frames && i < frames.value().size(); ++i) {
            frames.value()[i].level = FrameId(frames.value()[i]).number();
        }
        handler(frames);
    });
}

void Session::variables(RankId rank, int frame, Handler<QVector<mi::Variable>> handler) {
    api().inspector.variables(rank, FrameId::fromNumber(frame), withoutDoubts(handler));
}

void Session::evaluate(RankId rank, int frame, const QString& expression, Handler<QString> handler) {
    api().inspector.print(rank, FrameId::fromNumber(frame), expression, withoutDoubts(handler));
}

void Session::openValue(RankId rank, int frame, const QString& expression, Handler<mi::ValueTree> handler) {
    api().inspector.openValue(rank, FrameId::fromNumber(frame), expression, withoutDoubts(handler));
}

void Session::valueParts(RankId rank, const QString& handle, int from, int to,
                         Handler<QVector<mi::ValueTree>> handler) {
    api().inspector.valueParts(rank, handle, from, to, withoutDoubts(handler));
}

void Session::updateValues(RankId rank, Handler<QVector<mi::ValueChange>> handler) {
    api().inspector.updateValues(rank, withoutDoubts(handler));
}

void Session::closeValue(RankId rank, const QString& handle) {
    api().inspector.closeValue(rank, handle);
}

void Session::gdbCommand(RankId rank, const QString& command, Handler<QString> handler) {
    api().inspector.gdbCommand(rank, command, std::move(handler));
}

bool Session::isInternalFrame(const mi::Frame& frame) {
    return isLibraryFrame(frame);
}

const mi::Frame* Session::userFrame(const QVector<mi::Frame>& frames) {
    return innermostUserFrame(frames);
}

const Timeline& Session::timeline() const {
    return api().recording.timeline();
}

std::vector<Session::OpenMessage> Session::openMessages() const {
    return api().messages.openMessages();
}

QStringList Session::deadlocks() const {
    return api().messages.deadlocks();
}

QString Session::heldFor(CallRef call) const {
    return api().messages.heldFor(call);
}

void Session::refreshTimeline(std::function<void()> done) {
    api().recording.refreshTimeline(std::move(done));
}

void Session::setFollowing(bool on) {
    api().recording.setFollowing(on);
}

bool Session::following() const {
    return api().recording.following();
}

SourceLocation Session::sourceOf(CallRef call) const {
    return api().recording.sourceOf(call);
}

QString Session::callText(CallRef call) const {
    return api().recording.callText(call);
}

void Session::setPoint(std::optional<Point> point) {
    api().stoplines.setPoint(point);
}

std::optional<Point> Session::point() const {
    return api().stoplines.point();
}

std::optional<Line> Session::frontier(Frontier which) const {
    return api().stoplines.frontier(which);
}

void Session::setStopline(Frontier which) {
    api().stoplines.setStopline(which);
}

void Session::setStopline(const Line& line) {
    api().stoplines.setStopline(line);
}

std::optional<Line> Session::stopline() const {
    return api().stoplines.stopline();
}

void Session::go() {
    api().travel.go();
}

void Session::undo() {
    api().travel.undo();
}

void Session::redo() {
    api().travel.redo();
}

void Session::rollback() {
    api().travel.rollback();
}

void Session::forward() {
    api().travel.forward();
}

std::optional<Cut> Session::undoTarget() const {
    return api().travel.undoTarget();
}

std::optional<Cut> Session::rollbackTarget() const {
    return api().travel.rollbackTarget();
}

QVector<HistoryEntry> Session::history() const {
    return api().history.entries();
}

std::optional<HistoryEntry> Session::nextUndo() const {
    return api().history.nextUndo();
}

std::optional<HistoryEntry> Session::nextRedo() const {
    return api().history.nextRedo();
}

std::optional<Departure> Session::departure() const {
    return api().executions.departure();
}

const QVector<Session::StopSummary>& Session::stops() const {
    return api().history.stops();
}

const RaceAnalysis& Session::races() const {
    return api().races.analysis();
}

void Session::lookForRaces() {
    api().races.lookForRaces();
}

const std::vector<Race>& Session::foundRaces() const {
    return api().races.foundRaces();
}

void Session::stopAtNextRace() {
    api().races.stopAtNextRace();
}

QString Session::whyNotNextRace() const {
    return api().races.whyNotNextRace();
}

bool Session::runsToNextRace() const {
    return api().races.runsToNextRace();
}

QString Session::noRacesText() const {
    return api().races.noRacesText();
}

void Session::takeInstead(CallRef call, CallRef send, MaybeCall insteadOf) {
    api().races.takeInstead(call, send, insteadOf);
}

QVector<Session::Execution> Session::executions() const {
    return api().executions.executions();
}

void Session::showExecution(int number) {
    api().travel.showExecution(number);
}

QVector<Session::ExecutionDifference> Session::differences(int number) const {
    return api().executions.differences(number);
}

QByteArray Session::output(RankId rank) const {
    return api().job.output(rank);
}

void Session::writeInput(const QByteArray& bytes) {
    if (!bytes.isEmpty()) {
        api().job.writeInput(bytes);
    }
}

QString raceText(const Session& session, const Race& race) {
    return session.api().races.raceText(race);
}

} // namespace stopline::replay
