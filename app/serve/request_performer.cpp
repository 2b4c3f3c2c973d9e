#include "app/serve/request_performer.h"

#include "app/batch/exit_codes.h"
#include "app/batch/json_lines.h"
#include "app/batch/next_step.h"
#include "app/batch/undo_guard.h"
#include "app/serve/kept_places.h"
#include "app/serve/run_state.h"
#include "app/serve/verb_rules.h"
#include "gdbmi/gdb/effect_ban.h"
#include "replay/analyses/session/api/finding_api.h"
#include "replay/debugger/session/api/partial_load_api.h"
#include "replay/debugger/session/api/past_values_api.h"
#include "replay/debugger/session/api/scan_api.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

void reportInvalid(ServedRequest& request, const Script& script) {
    for (const ScriptError& error : script.errors) {
        if (request.asked.json) {
            request.add({RunEvent::Kind::Json, invalidJsonLine(error.line, error.text)});
        }
        request.add({RunEvent::Kind::Note, error.text});
    }
}

void reportReply(UsesAll session, ServedRequest& request, const ScriptLine& line, const Reply& reply) {
    if (request.asked.json) {
        request.add({RunEvent::Kind::Json, replyJsonLine(line, reply)});
    }
    if (reply.error) {
        request.add({RunEvent::Kind::Note, u"%1: %2"_s.arg(line.text, reply.error->text)});
    }
    const QString advice = reply.error ? nextStepAfterRefusal(session, line.name, *reply.error)
                                       : nextStepAfterEmptyRead(session, line.name);
    if (!advice.isEmpty()) {
        request.add({RunEvent::Kind::Note, advice});
    }
}

} // namespace

RequestPerformer::RequestPerformer(Dispatcher& dispatcher)
    : m_dispatcher(dispatcher), m_session(dispatcher.session()),
      m_actor(dispatcher, std::bind_front(&RequestPerformer::acted, this), [] {}) {}

RequestPerformer::~RequestPerformer() {
    m_requests.deleteAll(); // their frames use the members
}

void RequestPerformer::start(ServedRequest& request, const Script& script) {
    const Command::Handler handler = [this, &request, script](Context& c) {
        return perform(c, request, script);
    };
    const auto command =
        std::make_shared<const Command>(Command{.usage = u"request", .help = {}, .handler = handler});
    auto* invocation = new Invocation(m_dispatcher, makeScriptLine(command), this);
    m_requests.add(invocation);
    connect(invocation, &Invocation::finished, invocation, &QObject::deleteLater);
    connect(invocation, &QObject::destroyed, this, &RequestPerformer::turnsChanged);
    invocation->start();
}

void RequestPerformer::showDisplays() {
    const auto runs = [this](RankId rank) {
        return m_session.ranks().brief(rank).phase == RankPhase::Running;
    };
    const bool isReadOnly = current() != nullptr && current()->asked.readOnly;
    if (!isReadOnly && std::ranges::none_of(focusRanks(m_session), runs)) {
        m_actor.showDisplays();
    }
}

Task<> RequestPerformer::perform(Context& c, ServedRequest& request, Script script) {
    c.wakeOn(this, &RequestPerformer::turnsChanged);
    c.wakeOn(&request, &ServedRequest::stateChanged);
    QJsonObject trust;
    int code = kScriptWrong;
    if (script.errors.isEmpty() && request.asked.readOnly) {
        code = co_await performInPlace(c, request, script, trust);
    } else if (script.errors.isEmpty()) {
        code = co_await performLines(c, request, script, trust);
    }
    if (code == kScriptOk && request.asked.pausesDeadlock && !request.asked.readOnly &&
        m_session.findings().deadlock() != nullptr && m_session.control().whyNot(Verb::Pause).isEmpty()) {
        const Script pause{{m_dispatcher.line(u"pause"_s)}, {}};
        code = co_await performLines(c, request, pause, trust);
    }
    reportInvalid(request, script);
    giveUpTurn(request);
    request.add(closingEvent(m_dispatcher, RunEvent::Kind::Done, code, trust));
    co_return Unit{};
}

Task<int> RequestPerformer::performInPlace(Context& c, ServedRequest& request, const Script& script,
                                           QJsonObject& trust) {
    if (!script.lines.isEmpty()) {
        co_await awaitTurn(c, request, script.lines.first());
    }
    const bool hasTurn = current() == &request;
    const KeptPlaces places(m_session);
    const int code = co_await performLines(c, request, script, trust);
    if (hasTurn && current() == &request && !m_quitting) {
        co_await places.restore(c);
    }
    co_return code;
}

Task<int> RequestPerformer::performLines(Context& c, ServedRequest& request, const Script& script,
                                         QJsonObject& trust) {
    for (const ScriptLine& line : script.lines) {
        co_await awaitTurn(c, request, line);
        const Reply reply = co_await performLine(c, request, line);
        trust = worseTrust(trust, reply.data().value(u"trust").toObject());
        reportReply(m_session, request, line, reply);
        if (reply.exitCode) {
            co_await endRun(c, *reply.exitCode);
            co_return *reply.exitCode;
        }
        if (reply.error && (!line.mayFail || isAbandoned(request))) {
            co_return reply.error->code == ErrorCode::TimedOut ? kScriptTimedOut : kScriptFailed;
        }
        if (!request.asked.readOnly) {
            showDisplays();
            co_await c.until([&] { return !m_actor.busy() || isAbandoned(request); });
        }
    }
    co_return kScriptOk;
}

Task<> RequestPerformer::awaitTurn(Context& c, ServedRequest& request, const ScriptLine& line) {
    const Turn turn = turnOf(line);
    if (turn != Turn::Overtakes && !m_turns.contains(&request)) {
        m_turns << &request;
        // An operation can outlast its verb, or come from the window.
        co_await c.until([&] {
            const QString obstacle =
                current() == &request ? m_session.control().operation() : current()->summary();
            if (!obstacle.isEmpty()) {
                request.setProgress(u"waiting for "_s + obstacle);
            }
            return obstacle.isEmpty() || isAbandoned(request);
        });
    }
    if (turn == Turn::Yields) {
        giveUpTurn(request);
    }
    m_actor.setSuspended(line.name == u"pause" || line.name == u"kill" || line.name == u"quit");
    co_await c.until([&] { return !m_actor.busy() || isAbandoned(request); });
    co_return Unit{};
}

void RequestPerformer::giveUpTurn(ServedRequest& request) {
    m_turns.removeOne(&request);
    emit turnsChanged();
}

QString RequestPerformer::whyRefused(const ServedRequest& request, const ScriptLine& line) {
    if (isAbandoned(request)) {
        return u"cancelled"_s;
    }
    return request.asked.readOnly ? whyNotReadOnly(m_session, line)
                                  : m_dispatcher.state<UndoGuard>().whyNot(line);
}

Task<Reply> RequestPerformer::performLine(Context& c, ServedRequest& request, const ScriptLine& line) {
    std::optional<mi::EffectBan> ban;
    if (request.asked.readOnly && current() == &request) {
        ban.emplace();
    }
    if (request.asked.echo) {
        request.add({RunEvent::Kind::Text, u"> "_s + line.text});
    }
    request.setProgress(line.text);
    emit verbStarted(line.text);

    bool searched = !readsShownRanks(line);
    Invocation verb(m_dispatcher, line);
    connect(m_session.events(), &SessionEvents::operationChanged, &verb,
            [&] { searched = searched || m_session.searches().searching(); });
    connect(&verb, &Invocation::progressed, &request, [&request, text = line.text](const QString& now) {
        request.setProgress(now.isEmpty() ? text : now);
    });
    c.wakeOn(&verb, &Invocation::finished);
    if (const QString why = whyRefused(request, line); !why.isEmpty()) {
        verb.cancel(why);
    }
    qsizetype sent = 0;
    const auto sendText = [&] {
        const QStringList& text = verb.reply().text;
        if (!request.asked.json && sent < text.size()) {
            request.add({RunEvent::Kind::Text, text.mid(std::exchange(sent, text.size())).join(u'\n')});
        }
    };
    connect(&verb, &Invocation::published, &verb, sendText);
    const std::uint32_t launches = m_session.job().launches();
    verb.start();

    // The ban must last until gdb has answered. So a read-only verb is not abandoned; only its search is
    // ended.
    co_await c.until([&] {
        return verb.isFinished() ||
               (isAbandoned(request) && (!ban || !m_session.control().operation().isEmpty() ||
                                         !m_session.pastValues().scans().progress().isEmpty()));
    });
    if (!verb.isFinished()) {
        request.decide(false);
        ban ? m_session.control().cancel() : verb.cancel();
        co_await c.until([&] { return verb.isFinished(); });
    }
    sendText();

    Reply reply = verb.reply();
    if (!reply.error && current() == &request) {
        reply.error = co_await awaitConsequences(c, request, line, launches);
    }
    request.decide(false);
    if (request.takeRefusal() && !request.asked.attended) {
        reply.error = failure(u"this needs the user's consent, which `stopline do --yes` gives"_s);
    }
    if (reply.error) {
        m_dispatcher.state<UndoGuard>().noteFailure(line);
    }
    reply.set(u"trust", trustOfReply(m_dispatcher, reply, searched));
    co_return reply;
}

/// `run` and `replay` return before their question is answered, and before a rank has started.
Task<std::optional<Error>> RequestPerformer::awaitConsequences(Context& c, const ServedRequest& request,
                                                               const ScriptLine& line,
                                                               std::uint32_t launchesBefore) {
    const RunTracker& tracker = c.tracker();
    const auto hasLaunched = [&] { return m_session.job().launches() != launchesBefore; };
    const auto isSettled = [&] {
        const bool isStarting =
            tracker.launching() || (hasLaunched() && !tracker.hasBegun() && !tracker.neverBegan());
        return !request.isAsking() && !(startsJob(line) && isStarting);
    };
    co_await c.until([&] { return isSettled() || isAbandoned(request); });
    std::optional<Error> error;
    if (!isSettled()) {
        error = Error{ErrorCode::Cancelled, u"cancelled; `kill` ends a job that is starting"_s};
    } else if (startsJob(line) && (!hasLaunched() || tracker.neverBegan())) {
        error = failure(u"no rank has been started"_s);
    }
    co_return error;
}

Task<> RequestPerformer::endRun(Context& c, int code) {
    constexpr std::chrono::seconds kPatience(20);
    m_quitting = true;
    emit turnsChanged(); // the other requests now answer their clients
    co_await c.untilAtMost([this] { return m_requests.size() == 1; }, std::chrono::seconds(1));
    // After the ranks have exited, a launcher waits for the program's background processes.
    const RankApi& ranks = m_session.ranks();
    co_await c.untilAtMost([&] { return !ranks.jobExists() || ranks.anyoneLives(); }, kPatience);
    if (!jobIsGone(m_session)) {
        if (PartialLoadApi* loader = m_session.recording().partialLoad()) {
            loader->leaveEvents();
        }
        m_session.control().kill();
        const bool ended = co_await c.untilAtMost([this] { return jobIsGone(m_session); }, kPatience);
        if (!ended) {
            c.warn(u"warning: the job did not end within 20 s"_s);
        }
    }
    m_session.job().closeFiles(); // the client's next command may read them
    emit quit(code);
    co_return Unit{};
}

} // namespace stopline::app
