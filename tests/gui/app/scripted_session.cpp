#include "tests/gui/app/scripted_session.h"
#include "replay/analyses/explain/explainer.h"
#include "replay/debugger/session/steps/time_steps.h"

#include <QCoreApplication>

#include <utility>

namespace stopline::replay {

namespace {

QString focusName(const Scripted& s) {
    QStringList names;
    for (const RankId rank : s.focus.group) {
        names << QString::number(rank.value());
    }
    return s.focus.rank ? QString::number(s.focus.rank->value()) : names.isEmpty() ? QStringLiteral("all") : names.join(u'+');
}

template <typename T>
Task<T> answer(Scripted& s, Result<T> result) {
    return fromCallback<T>([&s, result](const ResultHandler<T>& handler) {
        const auto give = [handler, result] { handler(result); };
        if (s.answers) {
            QMetaObject::invokeMethod(qApp, give, Qt::QueuedConnection); // from the event loop, as the real one does
        } else {
            s.unanswered.push_back(give);
        }
    });
}

} // namespace

ScriptedSession::ScriptedSession()
    : m_api{*this, *this, *this, m_idle.api().groups, *this, *this, *this, *this, *this, *this, m_idle.api().threads,
            *this, *this, *this, *this, m_idle.api().checkpoints, m_idle.api().searches, m_idle.api().origin, *this,
            m_idle.api().pastValues,
            m_idle.api().queries, m_idle.api().run, m_idle.api().saving,
            m_idle.api().findings, m_idle.api().comparison, m_idle.api().memory} {
    m_api.timeSteps = [this]() -> TimeSteps& {
        if (!m_timeSteps) {
            m_timeSteps = std::make_shared<TimeSteps>(StepSearch::Access(m_api));
        }
        return *m_timeSteps;
    };
    m_api.explainer = [this]() -> Explainer& {
        if (!m_explainer) {
            m_explainer = std::make_shared<Explainer>(m_api);
        }
        return *m_explainer;
    };
}

void ScriptedSession::setLaunch(const LaunchSpec& spec) {
    m_script.launch = spec;
}
const LaunchSpec& ScriptedSession::launch() const {
    return m_script.launch;
}
int ScriptedSession::rankCount() const {
    return static_cast<int>(m_script.ranks.size());
}

RankView ScriptedSession::rank(RankId rank) const {
    const bool known = rank.value() >= 0 && rank.value() < rankCount();
    RankView view = known ? m_script.ranks[static_cast<std::size_t>(rank.value())] : RankView{};
    view.rank = rank;
    return view;
}

void ScriptedSession::openRecording(const QString& file) {
    m_script.calls << QStringLiteral("open ") + file;
    m_script.opened = file;
    emit timelineReplaced();
    emit operationFinished(m_script.operationOk, m_script.operationText);
}
QString ScriptedSession::openedRecording() const {
    return m_script.opened;
}
bool ScriptedSession::jobExists() const {
    return m_script.job;
}

std::uint32_t ScriptedSession::launches() const {
    return m_script.launches;
}

bool ScriptedSession::allStopped() const {
    for (const RankView& view : m_script.ranks) {
        if (view.phase == RankPhase::Running) {
            return false;
        }
    }
    return true;
}

Cut ScriptedSession::places() const {
    Cut cut;
    for (const RankView& view : m_script.ranks) {
        cut.push_back(view.place);
    }
    return cut;
}

void ScriptedSession::setFocus(Focus focus) {
    m_script.focus = focus;
    if (focus.rank) {
        m_script.shown = *focus.rank;
    }
    emit focusChanged();
}

Focus ScriptedSession::focus() const {
    return m_script.focus;
}
RankId ScriptedSession::shownRank() const {
    return m_script.shown;
}

void ScriptedSession::setShownRank(RankId rank) {
    m_script.shown = rank;
    emit focusChanged();
}

void ScriptedSession::setStopAtStart(bool stop) {
    m_script.calls << QStringLiteral("stopAtStart %1").arg(stop);
}
void ScriptedSession::run() {
    m_script.calls << QStringLiteral("run");
    m_script.countLaunch();
}
void ScriptedSession::continueRun() {
    m_script.calls << QStringLiteral("continue ") + focusName(m_script);
}
void ScriptedSession::pause() {
    m_script.calls << QStringLiteral("pause ") + focusName(m_script);
}
void ScriptedSession::stepOver() {
    m_script.calls << QStringLiteral("stepOver ") + focusName(m_script);
}
void ScriptedSession::stepInto() {
    m_script.calls << QStringLiteral("stepInto ") + focusName(m_script);
}
void ScriptedSession::stepOut() {
    m_script.calls << QStringLiteral("stepOut ") + focusName(m_script);
}
void ScriptedSession::runTo(const QString& file, int line) {
    m_script.calls << QStringLiteral("runTo %1 %2").arg(file.section(u'/', -1)).arg(line);
}

void ScriptedSession::kill() {
    m_script.calls << QStringLiteral("kill");
    m_script.job = false;
    emit jobEnded(QStringLiteral("killed"));
}

void ScriptedSession::restart() {
    m_script.calls << QStringLiteral("restart");
    m_script.countLaunch();
}

void ScriptedSession::replay() {
    m_script.calls << QStringLiteral("replay");
    m_script.countLaunch();
}

ReplayComparison ScriptedSession::comparison() const {
    return {};
}

CommandRefusal ScriptedSession::refusalOf(Verb verb) const {
    const auto found = m_script.whyNot.find(verb);
    return found == m_script.whyNot.end() || found->second.isEmpty() ? CommandRefusal()
                                                                     : CommandRefusal{CommandRefusal::Reason::RankState, found->second};
}

QString ScriptedSession::operation() const {
    return m_script.operation;
}
void ScriptedSession::cancel() {
    m_script.calls << QStringLiteral("cancel");
}

void ScriptedSession::remove(int id) {
    m_script.breakpoints.removeIf([id](const UserBreakpoint& b) { return b.id == id; });
    emit breakpointsChanged();
}

void ScriptedSession::setEnabled(int id, bool enabled) {
    for (UserBreakpoint& b : m_script.breakpoints) {
        if (b.id == id) {
            b.enabled = enabled;
        }
    }
    emit breakpointsChanged();
}

QVector<UserBreakpoint> ScriptedSession::list() const {
    return m_script.breakpoints;
}

Task<QVector<mi::Frame>> ScriptedSession::stack(RankId) {
    return answer<QVector<mi::Frame>>(m_script, m_script.frames);
}

Task<QVector<mi::Variable>> ScriptedSession::variables(RankId, FrameId) {
    return answer<QVector<mi::Variable>>(m_script, m_script.variables);
}

namespace {

Task<replay::EvaluatedValue> withoutDoubt(Task<QString> request) {
    const QString text = co_await request;
    co_return replay::EvaluatedValue{.text = text};
}

} // namespace

Task<replay::EvaluatedValue> ScriptedSession::console(RankId rank, const QString& command) {
    return withoutDoubt(gdbCommand(rank, command));
}

Task<replay::EvaluatedValue> ScriptedSession::evaluate(RankId, FrameId, const QString& expression) {
    const auto found = m_script.values.find(expression);
    if (found == m_script.values.end()) {
        return answer<replay::EvaluatedValue>(m_script,
                        Error{ErrorCode::GdbError,
                              QStringLiteral("No symbol \"%1\" in current context.").arg(expression)});
    } else {
        return answer<replay::EvaluatedValue>(m_script, replay::EvaluatedValue{.text = found->second});
    }
}

Task<mi::ValueTree> ScriptedSession::openValue(RankId, FrameId, const QString& expression) {
    const auto found = m_script.trees.find(expression);
    m_script.calls << QStringLiteral("openValue ") + expression;
    if (found == m_script.trees.end()) {
        return answer<mi::ValueTree>(m_script, Error{ErrorCode::GdbError, QStringLiteral("unable to open")});
    } else {
        return answer<mi::ValueTree>(m_script, found->second);
    }
}

Task<QVector<mi::ValueTree>> ScriptedSession::valueParts(RankId, const QString& handle, int from, int to) {
    m_script.calls << QStringLiteral("valueParts %1 %2 %3").arg(handle).arg(from).arg(to);
    return answer<QVector<mi::ValueTree>>(m_script, m_script.parts[handle].mid(from, to - from));
}

Task<QVector<mi::ValueChange>> ScriptedSession::updateValues(RankId) {
    return answer<QVector<mi::ValueChange>>(m_script, std::exchange(m_script.changes, {}));
}

void ScriptedSession::closeValue(RankId, const QString& handle) {
    m_script.calls << QStringLiteral("closeValue ") + handle;
}

RankView ScriptedSession::live(RankId rank) const {
    const auto found = m_script.live.find(rank.value());
    return found == m_script.live.end() ? this->rank(rank) : found->second;
}

void ScriptedSession::lookAt(RankId rank) {
    m_script.calls << QStringLiteral("lookAt %1").arg(rank.value());
    if (const auto found = m_script.seen.find(rank.value()); found != m_script.seen.end()) {
        const auto see = [this, rank, view = found->second] {
            m_script.ranks[static_cast<std::size_t>(rank.value())] = view;
            emit rankChanged(rank);
        };
        QMetaObject::invokeMethod(this, see, Qt::QueuedConnection);
    }
}

bool ScriptedSession::settled(int) const {
    return m_script.settled;
}

Task<QString> ScriptedSession::gdbCommand(RankId, const QString& command) {
    return answer<QString>(m_script, command + QStringLiteral(" done\n"));
}


const Timeline& ScriptedSession::timeline() const {
    return *m_script.timeline;
}
std::vector<OpenMessage> ScriptedSession::openMessages() const {
    std::vector<OpenMessage> open;
    for (const MessageIndex index : m_script.timeline->openMessages()) {
        const Message& message = m_script.timeline->messages()[index.value()];
        const auto gone = m_script.gone.find((message.send ? message.receiver : message.sender).value());
        open.push_back({message, true, {}, gone != m_script.gone.end() ? gone->second : QString()});
    }
    return open;
}
QStringList ScriptedSession::deadlocks() const {
    return m_script.deadlocks;
}
QString ScriptedSession::heldFor(CallRef call) const {
    const auto held = m_script.held.find(call);
    return held == m_script.held.end() ? QString() : held->second;
}
Task<> ScriptedSession::refreshTimeline() {
    m_script.calls << QStringLiteral("refresh");
    co_return Unit{};
}
void ScriptedSession::setFollowing(bool on) {
    if (on != m_script.following) {
        m_script.calls << (on ? QStringLiteral("follow") : QStringLiteral("follow no more"));
    }
    m_script.following = on;
}
bool ScriptedSession::following() const {
    return m_script.following;
}

SourceLocation ScriptedSession::sourceOf(CallRef call) const {
    return {QStringLiteral("/src/ring.c"), 30 + static_cast<int>(call.call.value()), QStringLiteral("main"), {}};
}

QString ScriptedSession::callText(CallRef call) const {
    const Call& data = m_script.timeline->call(call);
    const auto name = trace::functionName(m_script.timeline->details(call.rank, data.beginDetails).function);
    return QString::fromUtf8(name.data(), static_cast<qsizetype>(name.size()));
}

void ScriptedSession::setPoint(std::optional<Point> point) {
    m_script.point = point;
    m_script.past = point ? std::optional(m_script.timeline->pastFrontier(*point)) : std::nullopt;
    m_script.future = point ? std::optional(m_script.timeline->futureFrontier(*point)) : std::nullopt;
    emit stoplineChanged();
    emit verbsChanged();
}

std::optional<Point> ScriptedSession::point() const {
    return m_script.point;
}
std::optional<Line> ScriptedSession::frontier(Frontier which) const {
    return which == Frontier::Past ? m_script.past : m_script.future;
}

void ScriptedSession::setStopline(Frontier which) {
    m_script.calls << (which == Frontier::Past ? QStringLiteral("stopline past")
                                              : QStringLiteral("stopline future"));
    m_script.stopline = frontier(which);
    emit stoplineChanged();
}

void ScriptedSession::setStopline(const Line& line) {
    m_script.stopline = line;
    emit stoplineChanged();
}

std::optional<Line> ScriptedSession::stopline() const {
    return m_script.stopline;
}

void ScriptedSession::go() {
    m_script.calls << QStringLiteral("go");
    if (m_script.finishesOperations) {
        emit operationFinished(m_script.operationOk, m_script.operationText);
    }
}

void ScriptedSession::undo() {
    m_script.calls << QStringLiteral("undo");
    if (m_script.finishesOperations) {
        emit operationFinished(m_script.operationOk, m_script.operationText);
    }
}

void ScriptedSession::redo() {
    m_script.calls << QStringLiteral("redo");
}
void ScriptedSession::rollback() {
    m_script.calls << QStringLiteral("rollback");
}
void ScriptedSession::forward() {
    m_script.calls << QStringLiteral("forward");
}
std::optional<Cut> ScriptedSession::undoTarget() const {
    return m_script.undo ? std::optional(m_script.undo->before) : std::nullopt;
}
std::optional<Cut> ScriptedSession::rollbackTarget() const {
    return std::nullopt;
}
QVector<HistoryEntry> ScriptedSession::entries() const {
    return m_script.history;
}
std::optional<HistoryEntry> ScriptedSession::nextUndo() const {
    return m_script.undo;
}
std::optional<HistoryEntry> ScriptedSession::nextRedo() const {
    return m_script.redo;
}
std::optional<Departure> ScriptedSession::departure() const {
    return std::nullopt;
}
const QVector<StopSummary>& ScriptedSession::stops() const {
    return m_script.stops;
}

QByteArray ScriptedSession::output(RankId rank) const {
    const auto found = m_script.output.find(rank.value());
    return found == m_script.output.end() ? QByteArray() : found->second;
}

void ScriptedSession::writeInput(const QByteArray& bytes) {
    m_script.input += bytes;
}


const RaceAnalysis& ScriptedSession::analysis() const {
    m_script.analysis.update(*m_script.timeline);
    return m_script.analysis;
}

void ScriptedSession::lookForRaces() {
    if (!m_script.racesLag) {
        emit racesChanged();
    }
}

const std::vector<Race>& ScriptedSession::foundRaces() const {
    m_script.found = analysis().races();
    return m_script.found;
}

QString ScriptedSession::noRacesText() const {
    return QStringLiteral("nothing raced");
}

QString ScriptedSession::whyNotNextRace() const {
    return m_script.noNextRace;
}

bool ScriptedSession::runsToNextRace() const {
    return false;
}

void ScriptedSession::stopAtNextRace() {
    m_script.calls << QStringLiteral("next race");
    const std::vector<Race> all = analysis().races();
    if (!all.empty()) {
        emit raceReached(all.front().call);
    }
}

void ScriptedSession::takeInstead(CallRef call, CallRef send, MaybeCall) {
    m_script.calls << QStringLiteral("take %1.%2 %3.%4")
                         .arg(call.rank.value())
                         .arg(call.call.value())
                         .arg(send.rank.value())
                         .arg(send.call.value());
    m_script.countLaunch();
}

QVector<ExecutionSummary> ScriptedSession::executions() const {
    return m_script.executions;
}

void ScriptedSession::showExecution(int number) {
    m_script.calls << QStringLiteral("execution %1").arg(number);
    emit operationFinished(true, {});
}

QVector<ExecutionDifference> ScriptedSession::differences(int number) const {
    return m_script.differences.value(number);
}

int ScriptedSession::add(const BreakpointSpec& spec, const std::map<RankId, FrameId>&) {
    UserBreakpoint b;
    static_cast<BreakpointSpec&>(b) = spec;
    b.id = m_script.breakpoints.isEmpty() ? 1 : m_script.breakpoints.last().id + 1;
    if (spec.ranks.size() == 1) {
        b.onlyRank = spec.ranks.first();
    }
    b.refused = m_script.refuses;
    m_script.breakpoints << b;
    emit breakpointsChanged();
    return b.id;
}

void ScriptedSession::selectFrame(RankId rank, const std::optional<mi::Frame>& frame) {
    m_script.selected[rank] = frame;
    if (frame) {
        emit frameSelected(rank, *frame);
    }
}

Task<QVector<mi::Variable>> ScriptedSession::modules(RankId, FrameId) {
    return answer<QVector<mi::Variable>>(m_script, QVector<mi::Variable>());
}

Task<QJsonValue> ScriptedSession::describeArray(RankId, FrameId, const QString&) {
    return answer<QJsonValue>(m_script, Error{ErrorCode::GdbError, QStringLiteral("not an array")});
}

Task<QByteArray> ScriptedSession::readMemory(RankId, quint64, qsizetype) {
    return answer<QByteArray>(m_script, Error{ErrorCode::GdbError, QStringLiteral("no memory")});
}

} // namespace stopline::replay
