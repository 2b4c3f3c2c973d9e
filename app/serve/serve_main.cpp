#include "app/serve/serve_main.h"

#include "app/batch/exit_codes.h"
#include "app/batch/script_files.h"
#include "app/cli/quit_on_signal.h"
#include "app/cli/session_setup.h"
#include "app/script/program_path.h"
#include "app/serve/client_mains.h"
#include "app/serve/run_server.h"
#include "app/serve/run_state.h"
#include "replay/debugger/session/api/partial_load_api.h"

#include <QCoreApplication>
#include <QFile>

#include <unistd.h>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

/// Ends a run that has had neither a client nor a live job for some time.
class IdleLimit : public QObject {
  public:
    IdleLimit(RunServer& server, std::chrono::seconds limit) : m_server(server), m_limit(limit) {
        m_timer.callOnTimeout(this, &IdleLimit::check);
        if (limit.count() > 0) {
            m_timer.start(std::chrono::seconds(1));
        }
    }

  private:
    using Clock = std::chrono::steady_clock;

    void check() {
        if (!m_server.isUnused() || holdsLiveJob(m_server.dispatcher())) {
            m_lastUse = Clock::now();
        } else if (Clock::now() - std::max(m_lastUse, m_server.lastRequestTime()) > m_limit) {
            TextSink().write(stderr, u"stopline: quitting after %1 s without a client or a live job"_s.arg(
                                         m_limit.count()));
            m_server.perform({m_server.dispatcher().line(u"quit"_s)});
        }
    }

    RunServer& m_server;
    std::chrono::seconds m_limit;
    QTimer m_timer;
    Clock::time_point m_lastUse = Clock::now();
};

ServedRequest& beginOpening(RunServer& server, const CommandLine& line) {
    const Dispatcher& dispatcher = server.dispatcher();
    QVector<ScriptLine> lines;
    if (!line.openFile.isEmpty()) {
        lines << dispatcher.line(u"open"_s, line.openFile);
        lines.last().words = QStringList{line.openFile};
    } else if (line.external) {
        dispatcher.session().job().openExternal(*line.external);
        lines << dispatcher.line(u"wait"_s, u"stopped"_s);
    } else if (line.runAtOnce) {
        lines << dispatcher.line(u"run"_s);
    }
    return server.perform(lines);
}

void announceRun(const RunAddress& address, const ServeOptions& options) {
    QString text = u"Serving the run `%1` until `stopline do --name %1 quit`"_s.arg(address.name);
    if (options.idle.count() > 0) {
        text += u", or until it has had no live job and no client for %1 s"_s.arg(options.idle.count());
    }
    TextSink().write(stdout, text + u'.');
}

void reportOpeningHere(RunServer& server, const RunAddress& address, const CommandLine& line,
                       const RunEvent& event) {
    if (event.kind == RunEvent::Kind::Text || event.kind == RunEvent::Kind::Note) {
        TextSink().write(stderr, event.text);
    } else if (event.isLast() && event.number == kScriptOk) {
        announceRun(address, line.serve);
    } else if (event.isLast()) {
        server.perform({server.dispatcher().line(u"quit"_s, QString::number(event.number))});
    }
}

} // namespace

Result<ServeRole> splitOffServer(const CommandLine& line) {
    const QString subject = line.openFile.isEmpty() ? programPath(line.launch) : line.openFile;
    const auto claim = RunClaim::take(line.serve.name.isEmpty() ? unusedRunName(subject) : line.serve.name);
    if (!claim) {
        return claim.error();
    }
    const RunAddress address = claim.value()->address();
    if (line.serve.foreground) {
        return ServeRole{address, claim.value()};
    }
    QFile nothing(u"/dev/null"_s);
    QFile log(address.log());
    if (!nothing.open(QIODevice::ReadOnly) || !log.open(QIODevice::WriteOnly)) {
        return failure(u"cannot write %1: %2"_s.arg(address.log(), log.errorString()));
    }
    const pid_t child = ::fork();
    if (child < 0) {
        return failure(u"cannot start the server: "_s + qt_error_string());
    }
    if (child > 0) {
        return ServeRole{address, nullptr};
    }
    ::setsid();
    ::dup2(nothing.handle(), STDIN_FILENO);
    ::dup2(log.handle(), STDOUT_FILENO);
    ::dup2(log.handle(), STDERR_FILENO);
    return ServeRole{address, claim.value()};
}

int serveRun(UsesAll session, const Registry& registry, const CommandLine& line,
             const std::shared_ptr<RunClaim>& claim) {
    session.job().setLaunch(line.launch);
    applySessionOptions(session, line);
    session.recording().partialLoad()->allow();
    quitOnSignals(session);
    rescueOnHangUp(session);
    rescueOnTermination();
    RunServer server(session, registry, {.verbose = line.verbose}, claim);
    setUsersAsker(session, [&server](const Question& question, const NoticeApi::Answer& answer) {
        ServedRequest* request = server.performer().current();
        if (request != nullptr && question.onlyForPeople && !request->asked.attended) {
            QTimer::singleShot(0, &server, [answer] { answer(true); });
        } else if (request != nullptr) {
            request->ask(question.text, question.acceptLabel, answer);
        } else {
            server.dispatcher().options().warn(u"warning: Declined, because no client could be asked: "_s +
                                               question.text);
            QTimer::singleShot(0, &server, [answer] { answer(false); });
        }
    });
    IdleLimit idle(server, line.serve.idle);
    ServedRequest& opening = beginOpening(server, line);
    if (line.serve.foreground) {
        QTimer::singleShot(0, &server, [&] {
            opening.follow(&server, [&](const RunEvent& event) {
                reportOpeningHere(server, claim->address(), line, event);
            });
        });
    }
    const int code = QCoreApplication::exec();
    setUsersAsker(session, {});
    return code;
}

int awaitServer(const RunAddress& address, const CommandLine& line) {
    const int seconds = std::min(int(line.wait.count()), kMostWaitSeconds);
    const int code = printAnswer(
        address, {.kind = RunRequest::Kind::Follow, .number = kOpeningRequest, .seconds = seconds});
    if (code == kScriptOk || code == kScriptTimedOut) {
        announceRun(address, line.serve);
    } else {
        printAnswer(address, {.verbs = {u"quit"_s}, .seconds = seconds});
    }
    return code;
}

} // namespace stopline::app
