#include "app/dap/lifecycle.h"

#include "app/cli/session_setup.h"
#include "app/dap/rank_threads.h"
#include "replay/analyses/session/api/finding_api.h"

#include <QCoreApplication>
#include <QScopeGuard>

namespace stopline::app::dap {

using namespace Qt::StringLiterals;
using namespace std::chrono_literals;
using namespace replay;
using enum Field::Type;

namespace {

constexpr auto kKillLimit = 20s;

QJsonArray exceptionFilters() {
    return {QJsonObject{{u"filter"_s, u"deadlock"_s}, {u"label"_s, u"Deadlocks"_s}, {u"default"_s, true}},
            QJsonObject{{u"filter"_s, u"throw"_s}, {u"label"_s, u"C++ exceptions"_s}},
            QJsonObject{{u"filter"_s, u"mpi"_s},
                        {u"label"_s, u"MPI calls"_s},
                        {u"description"_s, u"Stop before each send and receive, or before the calls that the "
                                           u"condition names."_s},
                        {u"supportsCondition"_s, true},
                        {u"conditionDescription"_s, u"For example: MPI_Send peer 3 tag 7 rank 0"_s}},
            QJsonObject{{u"filter"_s, u"raise"_s},
                        {u"label"_s, u"Raised Python exceptions"_s},
                        {u"supportsCondition"_s, true},
                        {u"conditionDescription"_s, u"A class, for example: KeyError"_s}}};
}

/// That of the first rank that failed, as a shell reports it.
int exitCodeOf(Uses<RankApi> session) {
    for (const RankId rank : threadRanks(session)) {
        const RankView view = session.ranks().rank(rank);
        const int code = view.exitSignal != 0 ? 128 + view.exitSignal : view.exitCode;
        if (code != 0) {
            return code < 0 ? 1 : code;
        }
    }
    return 0;
}

/// Collects the session's warnings and errors, which explain why a start has failed.
class Complaints : public QObject {
  public:
    explicit Complaints(const SessionEvents* events) {
        connect(events, &SessionEvents::message, this,
                [this](Severity severity, const QString& text, const QString& remedy) {
                    if (severity > m_worst) {
                        m_worst = severity;
                        m_text = QString(text + u' ' + remedy).trimmed();
                    }
                });
    }
    [[nodiscard]] Error worstOr(const QString& otherwise) const {
        return failure(m_text.isEmpty() ? otherwise : m_text);
    }

  private:
    Severity m_worst = Severity::Info;
    QString m_text;
};

} // namespace

Lifecycle::Lifecycle(Adapter& adapter, StopReporter& stops)
    : m_adapter(adapter), m_session(adapter.session), m_stops(stops) {
    RequestRunner& requests = adapter.requests;
    requests.add({.name = u"initialize", .handler = std::bind_front(&Lifecycle::initialize, this)});
    for (const StartKind kind : {StartKind::Launch, StartKind::Attach}) {
        requests.add({.name = kind == StartKind::Launch ? u"launch" : u"attach",
                      .prominentErrors = true,
                      .handler = std::bind_front(&Lifecycle::start, this, kind)});
    }
    requests.add(
        {.name = u"configurationDone", .handler = std::bind_front(&Lifecycle::configurationDone, this)});
    requests.add({.name = u"restart",
                  .fields = {{u"arguments", Object}},
                  .prominentErrors = true,
                  .handler = std::bind_front(&Lifecycle::restart, this)});
    requests.add({.name = u"terminate", .handler = std::bind_front(&Lifecycle::terminate, this)});
    requests.add({.name = u"disconnect", .handler = std::bind_front(&Lifecycle::disconnectClient, this)});
    connect(&stops, &StopReporter::jobFinished, this, &Lifecycle::onJobFinished);
    connect(&adapter.client, &Client::gone, this, &Lifecycle::leave);
}

Task<> Lifecycle::initialize(Context& c, Request& request) {
    if (request[u"pathFormat"].toString() == u"uri") {
        co_return failure(u"Stopline names sources by path. Set the client's `pathFormat` to \"path\"."_s);
    }
    m_adapter.client.setFeatures(request.arguments);
    for (const QStringView feature :
         {u"ConfigurationDoneRequest", u"FunctionBreakpoints", u"ConditionalBreakpoints",
          u"HitConditionalBreakpoints", u"LogPoints", u"DataBreakpoints", u"ExceptionFilterOptions",
          u"ExceptionInfoRequest", u"EvaluateForHovers", u"ClipboardContext", u"SetVariable",
          u"SetExpression", u"CompletionsRequest", u"StepBack", u"RestartRequest", u"TerminateRequest",
          u"CancelRequest"}) {
        c.reply.set(QString(u"supports"_s + feature.toString()), true);
    }
    c.reply.set(u"exceptionBreakpointFilters", exceptionFilters());
    request.afterResponse = [this] { m_adapter.client.notify(u"initialized"_s); };
    co_return Unit{};
}

Task<> Lifecycle::configurationDone(Context& /*c*/, Request& /*request*/) {
    m_clientReady = true;
    emit startUnblocked();
    co_return Unit{};
}

void Lifecycle::configure(const LaunchConfig& config) {
    m_adapter.config = config;
    for (const QString& note : config.line.notes) {
        m_adapter.client.print(note, u"important"_s);
    }
    m_adapter.sources.configure(config);
    m_session.origin().setSourceFinder(std::bind_front(&SourceFinder::find, m_adapter.sources.finder()));
    m_session.job().setLaunch(config.line.launch);
    applySessionOptions(m_session, config.line);
    emit configured();
}

Task<> Lifecycle::start(StartKind kind, Context& c, Request& request) {
    if (m_started || m_ending) {
        co_return failure(u"This session already has a job. Restart it, or start another session."_s);
    }
    const LaunchConfig config = co_await readLaunchConfig(request.arguments, kind);
    m_started = true;
    auto allowAnother = qScopeGuard([this] { m_started = !jobIsGone(m_session); });
    configure(config);
    c.wakeOn(this, &Lifecycle::startUnblocked);
    co_await c.untilAtMost([this] { return m_clientReady || m_ending; }, std::nullopt);
    if (m_ending) {
        co_return Error{ErrorCode::Cancelled, u"The session has ended."_s};
    }
    if (config.line.hasProgram() && !config.line.external) {
        co_await launchJob(c, u"run"_s);
    } else {
        const Complaints complaints(m_session.events());
        ScriptLine line = m_adapter.dispatcher.line(u"wait"_s, u"stopped"_s);
        if (config.line.external) {
            m_session.job().openExternal(*config.line.external);
        } else {
            line = m_adapter.dispatcher.line(u"open"_s);
            line.words = {config.line.openFile};
        }
        const Reply reply = co_await performNested(c, line);
        if (reply.error) {
            co_return complaints.worstOr(reply.error->text);
        }
        if (!reply.text.isEmpty()) {
            m_adapter.client.print(reply.text.join(u'\n') + u"\nContinue replays the recording."_s);
        }
    }
    allowAnother.dismiss();
    request.afterResponse = [this] { m_stops.setHeld(false); };
    co_return Unit{};
}

Task<> Lifecycle::launchJob(Context& c, QString verb) {
    const ScriptLine line = m_adapter.dispatcher.line(verb);
    const QString why = m_ending ? u"The session has ended."_s : m_adapter.dispatcher.whyNot(line);
    co_await failureIfAny(why);
    const Complaints complaints(m_session.events());

    // A breakpoint that cannot be set fails the verb. The job is then held at its start, which is a stop.
    co_await performNested(c, line);
    c.onCancel([this] { m_session.control().kill(); });
    c.progress(u"Starting the ranks"_s);
    const RunTracker& tracker = c.tracker();
    co_await c.untilAtMost([&] { return tracker.hasBegun() || tracker.neverBegan(); }, std::nullopt);
    if (tracker.neverBegan()) {
        co_await c.untilAtMost([this] { return !m_session.ranks().jobExists(); }, 2s);
        co_return complaints.worstOr(u"No rank has started. The debug console has the launcher's output."_s);
    }
    co_return Unit{};
}

Task<> Lifecycle::restart(Context& c, Request& request) {
    if (!m_started || m_ending) {
        co_return failure(u"There is no job to restart."_s);
    }
    LaunchConfig config = m_adapter.config;
    if (config.line.external) {
        co_return failure(u"Stopline has not started this job, so it cannot restart it."_s);
    }
    if (const QJsonObject changed = request[u"arguments"].toObject();
        !changed.isEmpty() && config.line.openFile.isEmpty()) {
        config = co_await readLaunchConfig(changed, StartKind::Launch);
    }
    m_stops.setHeld(true);
    const auto release = qScopeGuard([this] { m_stops.setHeld(m_ending); });
    co_await killJob(c); // first, because breakpoints may name ranks that only the new job has
    const bool replays = !config.line.openFile.isEmpty();
    if (!replays) {
        configure(config);
    }
    const QString verb = replays ? u"replay"_s : u"run"_s;
    co_await launchJob(c, verb);
    co_return Unit{};
}

bool Lifecycle::jobHasFinished() const {
    const QVector<RankId> ranks = threadRanks(m_session);
    return !m_session.ranks().jobExists() && m_session.recording().openedRecording().isEmpty() &&
           !ranks.isEmpty() && std::ranges::all_of(ranks, [this](RankId rank) {
               return hasEnded(m_session.ranks().rank(rank).phase);
           });
}

void Lifecycle::onJobFinished() {
    if (!jobHasFinished()) {
        return;
    }
    if (!m_adapter.config.stopOnExit) {
        finish();
    } else {
        m_adapter.client.print(
            u"The job has ended with code %1. You can still go back. Continue or Stop ends "
            u"the session."_s.arg(exitCodeOf(m_session)));
    }
}

void Lifecycle::beginEnding() {
    m_ending = true;
    m_stops.setHeld(true);
    emit startUnblocked();
}

void Lifecycle::finish() {
    if (m_ending) {
        return;
    }
    beginEnding();
    const auto end = [this] {
        if (jobHasFinished() && !m_session.ranks().isExternal()) {
            m_adapter.client.notify(u"exited"_s, {{u"exitCode"_s, exitCodeOf(m_session)}});
        }
        m_adapter.requests.startVerb(u"kill"_s, [this](const Reply&) { sendTerminated(); });
    };
    if (m_session.findings().upToDate() || !jobHasFinished()) {
        end();
    } else {
        m_adapter.requests.startVerb(u"findings"_s, [end](const Reply&) { end(); });
    }
}

void Lifecycle::sendTerminated() {
    if (!std::exchange(m_terminated, true)) {
        m_adapter.client.notify(u"terminated"_s);
    }
}

/// An attached job is left running.
Task<> Lifecycle::killJob(Context& c) {
    if (!jobIsGone(m_session)) {
        ScriptLine kill = m_adapter.dispatcher.line(u"kill"_s);
        kill.within = kKillLimit;
        co_await performNested(c, kill);
    }
    co_return Unit{};
}

Task<> Lifecycle::endJob(Context& c) {
    beginEnding();
    return killJob(c);
}

Task<> Lifecycle::terminate(Context& c, Request& request) {
    co_await endJob(c);
    request.afterResponse = [this] { sendTerminated(); };
    co_return Unit{};
}

Task<> Lifecycle::disconnectClient(Context& c, Request& request) {
    co_await endJob(c);
    request.afterResponse = [] { QCoreApplication::exit(0); };
    co_return Unit{};
}

void Lifecycle::leave() {
    beginEnding();
    m_adapter.requests.abandonAll();
    m_adapter.requests.startVerb(u"kill"_s, [](const Reply&) { QCoreApplication::exit(0); });
    QTimer::singleShot(kKillLimit, this, [] { QCoreApplication::exit(1); });
}

} // namespace stopline::app::dap
