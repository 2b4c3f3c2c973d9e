// `stopline join`: a prompt whose verbs a served run performs.
#include "app/batch/exit_codes.h"
#include "app/batch/script_files.h"
#include "app/dispatch/completion.h"
#include "app/dispatch/script_text.h"
#include "app/prompt/line_editor.h"
#include "app/prompt/progress_line.h"
#include "app/prompt/prompt.h"
#include "app/serve/client_mains.h"

#include <QCoreApplication>
#include <QPointer>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

class JoinedPrompt : public QObject {
  public:
    JoinedPrompt(const Registry& registry, RunAddress run)
        : m_registry(registry), m_run(std::move(run)),
          m_editor(promptHistoryFile(), [&registry](const QString& before) {
              return completeLine(registry, before, [](ArgumentKind) { return QStringList(); });
          }) {
        connect(&m_editor, &LineEditor::entered, this, &JoinedPrompt::enter);
        connect(&m_editor, &LineEditor::interrupted, this, &JoinedPrompt::interrupt);
        connect(&m_editor, &LineEditor::ended, this, &JoinedPrompt::leave);
        connect(&m_editor, &LineEditor::hungUp, this, &QCoreApplication::quit);
        print(stdout,
              u"`leave` or Ctrl+D leaves the run as it is, and `quit` ends it. Ctrl+C pauses the job."_s);
        new RunClient(m_run, {.kind = RunRequest::Kind::Watch}, this, [this](const RunEvent& event) {
            printText(event);
            if (event.isLast()) {
                print(stdout, u"The run has ended."_s);
                QCoreApplication::exit(event.kind == RunEvent::Kind::Done ? event.number : kScriptFailed);
            }
        });
        send({.kind = RunRequest::Kind::Status});
    }

  private:
    void print(std::FILE* stream, const QString& text) {
        m_progress.erase();
        m_editor.print([&] { m_sink.write(stream, text); });
    }

    void printText(const RunEvent& event) {
        if (event.kind == RunEvent::Kind::Text) {
            print(stdout, event.text);
        } else if (event.kind == RunEvent::Kind::Note || event.kind == RunEvent::Kind::Refused) {
            print(stderr, event.text);
        }
    }

    void readLine() { m_editor.read(m_block.isEmpty() ? u"(%1 %2) "_s.arg(m_run.name, m_focus) : u"> "_s); }

    /// Piped input agrees to nothing.
    void confirm(const QString& action, const std::function<void(bool)>& then) {
        m_progress.set({});
        if (!m_editor.onTerminal()) {
            then(false);
            return;
        }
        m_editor.ask(u"%1? (y or [n]) "_s.arg(action), [then](const QString& typed) {
            const QString word = typed.trimmed().toLower();
            then(word == u"y" || word == u"yes");
        });
    }

    void enter(const QString& typed) {
        const QString repeated = std::exchange(m_repeated, {});
        const QString text = typed.trimmed().isEmpty() ? repeated : typed.trimmed();
        if (text == u"leave") {
            leave();
            return;
        }
        if (!text.isEmpty()) {
            m_block << text;
        }
        const Script script = parseScript(m_registry, m_block.join(u'\n'), true);
        if (m_block.isEmpty() || script.inBlock) {
            readLine();
            return;
        }
        const RunRequest request{.verbs = std::exchange(m_block, {}), .attended = true};
        const ScriptLine line = script.lines.value(0);
        if (line.command && line.command->repeatable && line.command->repeatable(line.words)) {
            m_repeated = text;
        }
        if (line.name == u"quit" && m_editor.onTerminal()) {
            confirm(u"End the run for all its clients"_s,
                    [this, request](bool yes) { yes ? send(request) : readLine(); });
        } else {
            send(request);
        }
    }

    void send(const RunRequest& request) {
        m_request = new RunClient(m_run, request, this, std::bind_front(&JoinedPrompt::take, this));
    }

    void take(const RunEvent& event) {
        printText(event);
        if (event.kind == RunEvent::Kind::Accepted) {
            m_number = event.number;
        } else if (event.kind == RunEvent::Kind::Progress && !m_editor.asking()) {
            m_progress.set(event.text);
        } else if (event.kind == RunEvent::Kind::Question) {
            confirm(event.text, [this, number = m_number](bool yes) {
                new RunClient(m_run, {.kind = RunRequest::Kind::Decide, .number = number, .yes = yes}, this);
            });
        } else if (event.isLast()) {
            m_request.clear();
            m_progress.set({});
            m_focus = event.focus;
            readLine();
        }
    }

    void interrupt() {
        m_repeated.clear();
        if (m_request) {
            m_request->cancel();
        } else if (!std::exchange(m_block, {}).isEmpty()) {
            readLine();
        } else {
            new RunClient(m_run, {.verbs = {u"pause"_s}, .attended = true}, this);
        }
    }

    void leave() {
        if (findRun(m_run.name)) { // otherwise its end is about to be reported
            print(stdout, u"The run goes on. `stopline join %1` returns to it."_s.arg(m_run.name));
            QCoreApplication::quit();
        }
    }

    const Registry& m_registry;
    RunAddress m_run;
    TextSink m_sink;
    ProgressLine m_progress;
    LineEditor m_editor;
    QPointer<RunClient> m_request;
    int m_number = 0;
    QString m_focus;
    QString m_repeated;  ///< an empty line repeats a step
    QStringList m_block; ///< the lines of a `commands` that lacks its `end`
};

} // namespace

int joinRun(const Registry& registry, const CommandLine& line) {
    const Result<RunAddress> run = findRun(line.serve.name);
    if (!run) {
        return reportNoRun(run.error());
    }
    QCoreApplication::setOrganizationName(u"stopline"_s);
    JoinedPrompt prompt(registry, run.value());
    return QCoreApplication::exec();
}

} // namespace stopline::app
