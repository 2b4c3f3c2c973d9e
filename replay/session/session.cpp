#include "replay/session/session.h"

#include "replay/job/user_frames.h"
#include "replay/session/session_parts.h"

namespace stopline::replay {

Session::Session(QObject* parent) : QObject(parent), m_parts(std::make_unique<SessionParts>()) {
    const SessionEvents* events = &m_parts->events;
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
    m_parts->shutDown();
}

void Session::setLaunch(const LaunchSpec& spec) {
    m_parts->launch.setNext(spec);
    m_parts->importer.leave();
    emit m_parts->events.verbsChanged();
}

const LaunchSpec& Session::launch() const {
    return m_parts->launch.next();
}

int Session::rankCount() const {
    return m_parts->ranks.count();
}

RankView Session::rank(RankId rank) const {
    return m_parts->views.view(rank);
}

RankView Session::live(RankId rank) const {
    return m_parts->views.latest(rank);
}

void Session::lookAt(RankId rank) {
    m_parts->follower.lookAt(rank);
}

bool Session::jobExists() const {
    return m_parts->ranks.alive();
}

std::uint32_t Session::launches() const {
    return m_parts->jobControl.launches();
}

bool Session::allStopped() const {
    return m_parts->views.allStopped();
}

Cut Session::places() const {
    return m_parts->views.places();
}

void Session::setHistoryEvents(quint64 most) {
    m_parts->recording.setHistoryEvents(most);
}

void Session::setReplayBy(ReplayBy how) {
    m_parts->order.setReplayBy(how);
}

const OrderMarks* Session::orderMarks() const {
    return m_parts->order.marks();
}

void Session::openRecording(const QString& file) {
    if (!m_parts->ranks.alive()) {
        m_parts->jobControl.end(); // one that keeps its checkpoints
    }
    m_parts->importer.open(file);
}

QString Session::openedRecording() const {
    return m_parts->opener.openedPath();
}

void Session::setFocus(Focus focus) {
    m_parts->focus.set(std::move(focus));
}

Focus Session::focus() const {
    return m_parts->focus.get();
}

RankId Session::shownRank() const {
    return m_parts->focus.shown();
}

void Session::setShownRank(RankId rank) {
    m_parts->focus.setShown(rank);
}

void Session::setStopAtStart(bool stop) {
    m_parts->starter.setStopAtStart(stop);
}

void Session::run() {
    m_parts->jobCommands.run();
}

void Session::continueRun() {
    m_parts->runControl.continueRun();
}

void Session::pause() {
    m_parts->runControl.pause();
}

void Session::stepOver() {
    m_parts->runControl.stepOver();
}

void Session::stepInto() {
    m_parts->runControl.stepInto();
}

void Session::stepOut() {
    m_parts->runControl.stepOut();
}

void Session::runTo(const QString& file, int line) {
    m_parts->runControl.runTo(file, line);
}

void Session::kill() {
    m_parts->jobCommands.kill();
}

void Session::restart() {
    m_parts->jobCommands.restart();
}

void Session::replay() {
    m_parts->jobCommands.replay();
}

Session::Comparison Session::comparison() const {
    return m_parts->departures.comparison();
}

QString Session::whyNot(Verb verb) const {
    return m_parts->rules.whyNot(verb);
}

QString Session::operation() const {
    const QString reading = m_parts->opener.progress();
    return reading.isEmpty() ? m_parts->operation.progress() : reading;
}

void Session::cancel() {
    m_parts->opener.cancel();
    m_parts->operation.cancel();
}

int Session::addBreakpoint(const QString& location, const QString& condition,
                           std::optional<RankId> onlyRank) {
    return m_parts->breakpoints.add(location, condition, onlyRank);
}

void Session::removeBreakpoint(int id) {
    m_parts->breakpoints.remove(id);
}

void Session::setBreakpointEnabled(int id, bool enabled) {
    m_parts->breakpoints.setEnabled(id, enabled);
}

QVector<UserBreakpoint> Session::breakpoints() const {
    return m_parts->breakpoints.list();
}

bool Session::breakpointSettled(int id) const {
    return m_parts->breakpoints.settled(id);
}

void Session::stack(RankId rank, Handler<QVector<mi::Frame>> handler) {
    m_parts->inspector.stack(rank, std::move(handler));
}

void Session::variables(RankId rank, int frame, Handler<QVector<mi::Variable>> handler) {
    m_parts->inspector.variables(rank, frame, std::move(handler));
}

void Session::evaluate(RankId rank, int frame, const QString& expression, Handler<QString> handler) {
    m_parts->inspector.evaluate(rank, frame, expression, std::move(handler));
}

void Session::openValue(RankId rank, int frame, const QString& expression, Handler<mi::ValueTree> handler) {
    m_parts->inspector.openValue(rank, frame, expression, handler);
}

void Session::valueParts(RankId rank, const QString& handle, int from, int to,
                         Handler<QVector<mi::ValueTree>> handler) {
    m_parts->inspector.valueParts(rank, handle, from, to, handler);
}

void Session::updateValues(RankId rank, Handler<QVector<mi::ValueChange>> handler) {
    m_parts->inspector.updateValues(rank, handler);
}

void Session::closeValue(RankId rank, const QString& handle) {
    m_parts->inspector.closeValue(rank, handle);
}

void Session::gdbCommand(RankId rank, const QString& command, Handler<QString> handler) {
    m_parts->inspector.gdbCommand(rank, command, std::move(handler));
}

bool Session::isInternalFrame(const mi::Frame& frame) {
    return isLibraryFrame(frame);
}

const mi::Frame* Session::userFrame(const QVector<mi::Frame>& frames) {
    return innermostUserFrame(frames);
}

const Timeline& Session::timeline() const {
    return m_parts->recording.timeline();
}

std::vector<Session::OpenMessage> Session::openMessages() const {
    return m_parts->messages.list();
}

QStringList Session::deadlocks() const {
    return m_parts->messages.deadlocks();
}

QString Session::heldFor(CallRef call) const {
    return m_parts->executions.heldFor(call);
}

void Session::refreshTimeline(std::function<void()> done) {
    m_parts->follower.refresh(done ? std::move(done) : [] {});
}

void Session::setFollowing(bool on) {
    m_parts->follower.setOn(on);
}

bool Session::following() const {
    return m_parts->follower.on();
}

SourceLocation Session::sourceOf(CallRef call) const {
    return m_parts->sources.sourceOf(call);
}

QString Session::callText(CallRef call) const {
    return m_parts->recording.callText(call);
}

void Session::setPoint(std::optional<Point> point) {
    m_parts->selection.setPoint(point);
}

std::optional<Point> Session::point() const {
    return m_parts->selection.point();
}

std::optional<Line> Session::frontier(Frontier which) const {
    return m_parts->selection.frontier(which);
}

void Session::setStopline(Frontier which) {
    m_parts->selection.setStopline(which);
}

void Session::setStopline(const Line& line) {
    m_parts->selection.setStopline(line);
}

std::optional<Line> Session::stopline() const {
    return m_parts->selection.stopline();
}

void Session::go() {
    m_parts->travel.go();
}

void Session::undo() {
    m_parts->undoCommands.undo();
}

void Session::redo() {
    m_parts->undoCommands.redo();
}

void Session::rollback() {
    m_parts->travel.rollback();
}

void Session::forward() {
    m_parts->travel.forward();
}

std::optional<Cut> Session::undoTarget() const {
    return m_parts->undoCommands.undoTarget();
}

std::optional<Cut> Session::rollbackTarget() const {
    return m_parts->travel.rollbackTarget();
}

QVector<HistoryEntry> Session::history() const {
    return m_parts->history.entries();
}

std::optional<HistoryEntry> Session::nextUndo() const {
    return m_parts->history.nextUndo();
}

std::optional<HistoryEntry> Session::nextRedo() const {
    return m_parts->history.nextRedo();
}

std::optional<Departure> Session::departure() const {
    return m_parts->departures.departure();
}

const QVector<Session::StopSummary>& Session::stops() const {
    return m_parts->history.stops();
}

const RaceAnalysis& Session::races() const {
    return m_parts->raceFinder.analysis();
}

void Session::lookForRaces() {
    m_parts->raceFinder.findSoon();
}

const std::vector<Race>& Session::foundRaces() const {
    return m_parts->raceFinder.found();
}

void Session::stopAtNextRace() {
    m_parts->raceExplorer.stopAtNextRace();
}

QString Session::whyNotNextRace() const {
    return m_parts->raceExplorer.whyNot();
}

bool Session::runsToNextRace() const {
    return m_parts->raceExplorer.searching();
}

QString Session::noRacesText() const {
    return m_parts->raceFinder.noRacesText();
}

void Session::takeInstead(CallRef call, CallRef send, MaybeCall insteadOf) {
    m_parts->raceChooser.takeInstead(call, send, insteadOf);
}

QVector<Session::Execution> Session::executions() const {
    return m_parts->executions.list(m_parts->outcome.text());
}

void Session::showExecution(int number) {
    m_parts->undoCommands.showExecution(number);
}

QVector<Session::ExecutionDifference> Session::differences(int number) const {
    return m_parts->executions.differences(number);
}

QByteArray Session::output(RankId rank) const {
    return m_parts->io.output(rank);
}

void Session::writeInput(const QByteArray& bytes) {
    m_parts->io.writeInput(bytes);
}

QString raceText(const Session& session, const Race& race) {
    return session.parts().raceFinder.describe(race);
}

} // namespace stopline::replay

// All of Session is in this object file, so that window tests can link a scripted one with the real parts.
#include "moc_session.cpp"
