#include "app/serve/client_mains.h"

#include "app/batch/exit_codes.h"
#include "app/batch/json_lines.h"
#include "app/batch/script_files.h"
#include "app/cli/rescued_runs.h"
#include "app/prompt/progress_line.h"
#include "app/remote/answer_pager.h"

#include <QEventLoop>
#include <QSocketNotifier>

#include <csignal>
#include <sys/signalfd.h>
#include <unistd.h>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

/// Passes the first Ctrl+C to the event loop. The second one ends the process.
class FirstInterrupt {
  public:
    explicit FirstInterrupt(const std::function<void()>& handler) {
        sigemptyset(&m_signals);
        sigaddset(&m_signals, SIGINT);
        struct sigaction action {};
        ::sigaction(SIGINT, nullptr, &action);
        if (action.sa_handler != SIG_IGN) { // as it is in a script's background
            m_descriptor = ::signalfd(-1, &m_signals, SFD_CLOEXEC);
        }
        if (m_descriptor < 0) {
            return;
        }
        ::sigprocmask(SIG_BLOCK, &m_signals, nullptr);
        m_notifier.setSocket(m_descriptor);
        m_notifier.setEnabled(true);
        QObject::connect(&m_notifier, &QSocketNotifier::activated, [this, handler] {
            if (signalfd_siginfo received{}; ::read(m_descriptor, &received, sizeof received) > 0) {
                ::sigprocmask(SIG_UNBLOCK, &m_signals, nullptr);
                handler();
            }
        });
    }
    ~FirstInterrupt() {
        if (m_descriptor >= 0) {
            m_notifier.setEnabled(false);
            ::close(m_descriptor);
            ::sigprocmask(SIG_UNBLOCK, &m_signals, nullptr);
        }
    }
    Q_DISABLE_COPY_MOVE(FirstInterrupt)

  private:
    sigset_t m_signals{};
    int m_descriptor = -1;
    QSocketNotifier m_notifier{QSocketNotifier::Read};
};

class AnswerPrinter {
  public:
    AnswerPrinter(const RunAddress& run, const RunRequest& request, int page)
        : m_command(u"stopline do --name "_s + run.name), m_request(request), m_pager(page) {}

    /// Returns the exit code at the last event.
    std::optional<int> take(const RunEvent& event) {
        m_progressLine.erase();
        switch (event.kind) {
        case RunEvent::Kind::Accepted:
            m_number = QString::number(event.number);
            break;
        case RunEvent::Kind::Text:
            if (const QString shown = m_pager.take(event.text); !shown.isEmpty()) {
                m_sink.write(stdout, shown.chopped(1));
            }
            break;
        case RunEvent::Kind::Json:
            m_sink.write(stdout, event.text);
            break;
        case RunEvent::Kind::Note:
            m_sink.write(stderr, event.text);
            break;
        case RunEvent::Kind::Progress:
        case RunEvent::Kind::Question:
            m_progress = event.text;
            m_progressLine.set(event.text);
            break;
        case RunEvent::Kind::Done:
            printTotal();
            if (m_pager.lacksPage()) {
                return kScriptWrong;
            }
            return m_request.kind == RunRequest::Kind::Cancel ? kScriptOk : event.number;
        case RunEvent::Kind::Pending:
            printTotal();
            printFailure(timeout(
                u"request %1 is still under way (%2). `%3 --answer %1` waits for it, and `--cancel %1` ends it."_s
                    .arg(m_number, m_progress, m_command)));
            return kScriptTimedOut;
        case RunEvent::Kind::Refused:
            printFailure(failure(event.text));
            return kScriptWrong;
        }
        return std::nullopt;
    }

  private:
    void printTotal() {
        if (!m_pager.isCut()) {
            return;
        }
        QString text = m_pager.totalText();
        if (m_pager.nextPage() > 0) {
            text += u" `%1 --answer %2 --page %3` prints the next page, and `--all` all of them."_s.arg(
                m_command, m_number, QString::number(m_pager.nextPage()));
        }
        m_sink.write(stderr, text);
    }

    void printFailure(const Error& error) {
        if (m_request.json) {
            m_sink.write(stdout, failureJsonLine(error, m_number.toInt()));
        }
        m_sink.write(stderr, u"stopline: "_s + error.text);
    }

    QString m_command;
    const RunRequest& m_request;
    AnswerPager m_pager;
    TextSink m_sink;
    ProgressLine m_progressLine;
    QString m_number;
    QString m_progress;
};

} // namespace

int reportNoRun(const Error& error) {
    TextSink().write(stderr, u"stopline: "_s + error.text);
    return kScriptWrong;
}

int printAnswer(const RunAddress& run, const RunRequest& request, int page) {
    AnswerPrinter printer(run, request, page);
    QEventLoop loop;
    auto* client = new RunClient(run, request, &loop, [&](const RunEvent& event) {
        if (const std::optional<int> code = printer.take(event)) {
            loop.exit(*code);
        }
    });
    FirstInterrupt interrupt([client] { client->cancel(); });
    return loop.exec();
}

int runDo(const CommandLine& line) {
    const ServeOptions& options = line.serve;
    const Result<RunAddress> run = findRun(options.name);
    if (!run) {
        if (line.json) {
            TextSink().write(stdout, failureJsonLine(run.error()));
        }
        return reportNoRun(run.error());
    }
    RunRequest request{.verbs = options.verbs,
                       .number = options.request,
                       .seconds = int(line.wait.count()),
                       .json = line.json,
                       .echo = options.verbs.size() > 1 && !line.json,
                       .yes = options.yes};
    if (options.request > 0) {
        request.kind = options.cancels ? RunRequest::Kind::Cancel : RunRequest::Kind::Follow;
    }
    return printAnswer(run.value(), request, options.page);
}

int listRuns(const CommandLine& line) {
    const RunRequest status{.kind = RunRequest::Kind::Status, .seconds = 1};
    if (!line.serve.name.isEmpty()) {
        const Result<RunAddress> run = findRun(line.serve.name);
        return run ? printAnswer(run.value(), status) : reportNoRun(run.error());
    }
    const Result<QList<RunAddress>> runs = servedRuns();
    if (!runs) {
        return reportNoRun(runs.error());
    }
    if (runs.value().isEmpty()) {
        TextSink().write(stderr, u"No run is served on this host."_s);
    }
    for (const RescuedRun& run : takeRescuedRuns()) {
        TextSink().write(stderr, run.file.isEmpty() ? run.text
                                                    : u"%1 To serve it again: stopline serve '%2'"_s.arg(
                                                          run.text, run.file));
    }
    int code = kScriptOk;
    for (const RunAddress& run : runs.value()) {
        code = std::max(code, printAnswer(run, status));
    }
    return code;
}

} // namespace stopline::app
