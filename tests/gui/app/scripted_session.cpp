#include "tests/gui/app/scripted_session.h"

#include "replay/session/session_parts.h"

#include <QCoreApplication>

#include <utility>

namespace stopline::replay {

namespace {

std::map<const Session*, Scripted>& scripts() {
    static std::map<const Session*, Scripted> all;
    return all;
}

QString focusName(const Scripted& s) {
    QStringList names;
    for (const RankId rank : s.focus.group) {
        names << QString::number(rank.value());
    }
    return s.focus.rank ? QString::number(s.focus.rank->value()) : names.isEmpty() ? QStringLiteral("all") : names.join(u'+');
}

template <typename T>
void answer(const Scripted& s, const std::function<void(Result<T>)>& handler, Result<T> result) {
    if (s.answers) {
        // From the event loop, as the real one does.
        QMetaObject::invokeMethod(
            qApp, [handler, result] { handler(result); }, Qt::QueuedConnection);
    }
}

} // namespace

Scripted& scriptOf(const Session& session) {
    return scripts().at(&session);
}

Session::Session(QObject* parent) : QObject(parent), m_parts(std::make_unique<SessionParts>()) {
    scripts().try_emplace(this);
}

Session::~Session() {
    scripts().erase(this);
}

void Session::setLaunch(const LaunchSpec& spec) {
    scriptOf(*this).launch = spec;
}
const LaunchSpec& Session::launch() const {
    return scriptOf(*this).launch;
}
int Session::rankCount() const {
    return static_cast<int>(scriptOf(*this).ranks.size());
}

RankView Session::rank(RankId rank) const {
    const bool known = rank.value() >= 0 && rank.value() < rankCount();
    RankView view = known ? scriptOf(*this).ranks[static_cast<std::size_t>(rank.value())] : RankView{};
    view.rank = rank;
    return view;
}

void Session::openRecording(const QString& file) {
    scriptOf(*this).calls << QStringLiteral("open ") + file;
    scriptOf(*this).opened = file;
    emit timelineReplaced();
    emit operationFinished(scriptOf(*this).operationOk, scriptOf(*this).operationText);
}
QString Session::openedRecording() const {
    return scriptOf(*this).opened;
}
bool Session::jobExists() const {
    return scriptOf(*this).job;
}

std::uint32_t Session::launches() const {
    return scriptOf(*this).launches;
}

bool Session::allStopped() const {
    for (const RankView& view : scriptOf(*this).ranks) {
        if (view.phase == RankPhase::Running) {
            return false;
        }
    }
    return true;
}

Cut Session::places() const {
    Cut cut;
    for (const RankView& view : scriptOf(*this).ranks) {
        cut.push_back(view.place);
    }
    return cut;
}

void Session::setFocus(Focus focus) {
    scriptOf(*this).focus = focus;
    if (focus.rank) {
        scriptOf(*this).shown = *focus.rank;
    }
    emit focusChanged();
}

Focus Session::focus() const {
    return scriptOf(*this).focus;
}
RankId Session::shownRank() const {
    return scriptOf(*this).shown;
}

void Session::setShownRank(RankId rank) {
    scriptOf(*this).shown = rank;
    emit focusChanged();
}

void Session::setStopAtStart(bool stop) {
    scriptOf(*this).calls << QStringLiteral("stopAtStart %1").arg(stop);
}
void Session::run() {
    scriptOf(*this).calls << QStringLiteral("run");
    scriptOf(*this).countLaunch();
}
void Session::continueRun() {
    scriptOf(*this).calls << QStringLiteral("continue ") + focusName(scriptOf(*this));
}
void Session::pause() {
    scriptOf(*this).calls << QStringLiteral("pause ") + focusName(scriptOf(*this));
}
void Session::stepOver() {
    scriptOf(*this).calls << QStringLiteral("stepOver ") + focusName(scriptOf(*this));
}
void Session::stepInto() {
    scriptOf(*this).calls << QStringLiteral("stepInto ") + focusName(scriptOf(*this));
}
void Session::stepOut() {
    scriptOf(*this).calls << QStringLiteral("stepOut ") + focusName(scriptOf(*this));
}
void Session::runTo(const QString& file, int line) {
    scriptOf(*this).calls << QStringLiteral("runTo %1 %2").arg(file.section(u'/', -1)).arg(line);
}

void Session::kill() {
    scriptOf(*this).calls << QStringLiteral("kill");
    scriptOf(*this).job = false;
    emit jobEnded(QStringLiteral("killed"));
}

void Session::restart() {
    scriptOf(*this).calls << QStringLiteral("restart");
    scriptOf(*this).countLaunch();
}

void Session::replay() {
    scriptOf(*this).calls << QStringLiteral("replay");
    scriptOf(*this).countLaunch();
}

Session::Comparison Session::comparison() const {
    return {};
}

QString Session::whyNot(Verb verb) const {
    const auto found = scriptOf(*this).whyNot.find(verb);
    return found == scriptOf(*this).whyNot.end() ? QString() : found->second;
}

QString Session::operation() const {
    return scriptOf(*this).operation;
}
void Session::cancel() {
    scriptOf(*this).calls << QStringLiteral("cancel");
}

int Session::addBreakpoint(const QString& location, const QString& condition,
                           std::optional<RankId> onlyRank) {
    UserBreakpoint b;
    b.id = scriptOf(*this).breakpoints.isEmpty() ? 1 : scriptOf(*this).breakpoints.last().id + 1;
    b.location = location;
    b.condition = condition;
    b.onlyRank = onlyRank;
    b.refused = scriptOf(*this).refuses;
    scriptOf(*this).breakpoints << b;
    emit breakpointsChanged();
    return b.id;
}

void Session::removeBreakpoint(int id) {
    scriptOf(*this).breakpoints.removeIf([id](const UserBreakpoint& b) { return b.id == id; });
    emit breakpointsChanged();
}

void Session::setBreakpointEnabled(int id, bool enabled) {
    for (UserBreakpoint& b : scriptOf(*this).breakpoints) {
        if (b.id == id) {
            b.enabled = enabled;
        }
    }
    emit breakpointsChanged();
}

QVector<UserBreakpoint> Session::breakpoints() const {
    return scriptOf(*this).breakpoints;
}

void Session::stack(RankId, Handler<QVector<mi::Frame>> handler) {
    answer<QVector<mi::Frame>>(scriptOf(*this), handler, scriptOf(*this).frames);
}

void Session::variables(RankId, int, Handler<QVector<mi::Variable>> handler) {
    answer<QVector<mi::Variable>>(scriptOf(*this), handler, scriptOf(*this).variables);
}

void Session::evaluate(RankId, int, const QString& expression, Handler<QString> handler) {
    const auto found = scriptOf(*this).values.find(expression);
    if (found == scriptOf(*this).values.end()) {
        answer<QString>(scriptOf(*this), handler,
                        Error{ErrorCode::GdbError,
                              QStringLiteral("No symbol \"%1\" in current context.").arg(expression)});
    } else {
        answer<QString>(scriptOf(*this), handler, found->second);
    }
}

void Session::openValue(RankId, int, const QString& expression, Handler<mi::ValueTree> handler) {
    const auto found = scriptOf(*this).trees.find(expression);
    scriptOf(*this).calls << QStringLiteral("openValue ") + expression;
    if (found == scriptOf(*this).trees.end()) {
        answer<mi::ValueTree>(scriptOf(*this), handler, Error{ErrorCode::GdbError, QStringLiteral("unable to open")});
    } else {
        answer<mi::ValueTree>(scriptOf(*this), handler, found->second);
    }
}

void Session::valueParts(RankId, const QString& handle, int from, int to,
                         Handler<QVector<mi::ValueTree>> handler) {
    scriptOf(*this).calls << QStringLiteral("valueParts %1 %2 %3").arg(handle).arg(from).arg(to);
    answer<QVector<mi::ValueTree>>(scriptOf(*this), handler, scriptOf(*this).parts[handle].mid(from, to - from));
}

void Session::updateValues(RankId, Handler<QVector<mi::ValueChange>> handler) {
    answer<QVector<mi::ValueChange>>(scriptOf(*this), handler, std::exchange(scriptOf(*this).changes, {}));
}

void Session::closeValue(RankId, const QString& handle) {
    scriptOf(*this).calls << QStringLiteral("closeValue ") + handle;
}

RankView Session::live(RankId rank) const {
    const auto found = scriptOf(*this).live.find(rank.value());
    return found == scriptOf(*this).live.end() ? this->rank(rank) : found->second;
}

void Session::lookAt(RankId rank) {
    scriptOf(*this).calls << QStringLiteral("lookAt %1").arg(rank.value());
    if (const auto found = scriptOf(*this).seen.find(rank.value()); found != scriptOf(*this).seen.end()) {
        const auto see = [this, rank, view = found->second] {
            scriptOf(*this).ranks[static_cast<std::size_t>(rank.value())] = view;
            emit rankChanged(rank);
        };
        QMetaObject::invokeMethod(this, see, Qt::QueuedConnection);
    }
}

bool Session::breakpointSettled(int) const {
    return scriptOf(*this).settled;
}

void Session::gdbCommand(RankId, const QString& command, Handler<QString> handler) {
    answer<QString>(scriptOf(*this), handler, command + QStringLiteral(" done\n"));
}

bool Session::isInternalFrame(const mi::Frame& frame) {
    return frame.from.contains(QStringLiteral("libmpi"));
}

} // namespace stopline::replay
