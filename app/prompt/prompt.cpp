#include "app/prompt/prompt.h"

#include "app/batch/script_runner.h"
#include "app/cli/program_memory.h"
#include "app/cli/quit_on_signal.h"
#include "app/cli/rescued_runs.h"
#include "app/cli/session_setup.h"
#include "app/dispatch/completion.h"
#include "app/dispatch/gdb_words.h"
#include "app/prompt/habit_notes.h"
#include "app/prompt/job_reporter.h"
#include "app/prompt/line_editor.h"
#include "app/prompt/pdb_words.h"
#include "app/prompt/progress_line.h"
#include "app/script/program_path.h"
#include "app/script/selected_frame.h"
#include "app/script/text.h"
#include "app/verbs/state/source_library.h"
#include "replay/debugger/session/inspect/source_index.h"

#include <QCoreApplication>
#include <QDir>
#include <QFileInfo>
#include <QSettings>
#include <QTimer>

#include <stopline_version.h>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

QString promptHistoryFile() {
    const QDir folder = QFileInfo(QSettings().fileName()).dir();
    folder.mkpath(u"."_s);
    return folder.filePath(u"history"_s);
}

namespace {

class Prompt : public QObject {
  public:
    Prompt(replay::UsesAll session, const Registry& registry, const CommandLine& line, TextSink& sink)
        : m_session(session), m_sink(sink),
          m_editor(promptHistoryFile(), [this](const QString& before) { return completions(before); }),
          m_reporter(session), m_runner(session, registry, options(line)), m_memory(session, nullptr) {
        connect(&m_editor, &LineEditor::entered, this, &Prompt::perform);
        connect(&m_editor, &LineEditor::ended, this, [this] {
            m_block.clear();
            perform(u"quit"_s);
        });
        connect(&m_editor, &LineEditor::interrupted, this, &Prompt::interrupt);
        connect(&m_editor, &LineEditor::hungUp, this, &noteHangUp);
        connect(&m_reporter, &JobReporter::text, this, [this](const QString& text) { print(stdout, text); });
        connect(&m_reporter, &JobReporter::shownRankStopped, this, &Prompt::showStop);
        connect(&m_reporter, &JobReporter::stopsReported, this, [this] { m_runner.showDisplays(); });
        m_reporter.setHeld([this] { return m_leavingLoop || m_runner.dispatcher().tracker().acting(); });
        if (m_editor.onTerminal()) { // piped input is a script
            setUsersAsker(session, std::bind_front(&Prompt::ask, this));
        }
        QTimer::singleShot(0, this, [this, line] { start(line); });
    }
    ~Prompt() override { setUsersAsker(m_session, {}); }

  private:
    void ask(const Question& question, const NoticeApi::Answer& answer) {
        m_progress.set({});
        print(stdout, QString(question.text).replace(u"\n\n"_s, u"\n"_s));
        m_runner.dispatcher().tracker().setAsking(true);
        m_editor.ask(u"%1? (y or [n]) "_s.arg(question.acceptLabel), [this, answer](const QString& typed) {
            m_runner.dispatcher().tracker().setAsking(false);
            const QString word = typed.trimmed().toLower();
            answer(word == u"y" || word == u"yes");
        });
    }

    ScriptOptions options(const CommandLine& line) {
        ScriptOptions result;
        result.verbose = line.verbose;
        result.interactive = true;
        result.canAsk = m_editor.onTerminal();
        result.wait = line.wait;
        result.out = [this](const QString& text) { print(stdout, text); };
        result.err = [this](const QString& text) { print(stderr, text); };
        result.announceStops = [this] { m_reporter.flush(); };
        result.progress = [this](const QString& text) {
            m_progress.set(m_editor.asking() ? QString() : text);
        };
        return result;
    }

    void print(std::FILE* stream, const QString& text) {
        m_progress.erase();
        m_editor.print([&] { m_sink.write(stream, text); });
    }

    void offerRescuedRuns() {
        for (const RescuedRun& run : takeRescuedRuns()) {
            print(stdout, run.text);
            if (!run.file.isEmpty()) {
                print(stdout, u"To go back into it, type: open "_s +
                                  (run.file.contains(u' ') ? u"\"%1\""_s.arg(run.file) : run.file));
            }
        }
    }

    void start(const CommandLine& line) {
        print(stdout, u"Stopline " STOPLINE_VERSION ". `help` lists the verbs. Ctrl+C pauses the job."_s);
        if (m_editor.onTerminal()) {
            rescueOnHangUp(m_session);
            offerRescuedRuns();
        }
        if ((!line.openFile.isEmpty() && !m_runner.openRecording(line.openFile)) ||
            (line.external && !m_runner.openExternal(*line.external))) {
            QCoreApplication::exit(kScriptFailed);
            return;
        }
        const QString program = programPath(m_session.job().launch());
        m_runsPython = program.endsWith(u".py") || QFileInfo(program).fileName().startsWith(u"python");
        m_index = std::make_unique<SourceIndex>(m_session, program);
        if (const int restored = m_memory.setProgram(program)) {
            print(stdout, u"Breakpoints restored from the last session: %1. `delete all` removes them."_s.arg(
                              restored));
        }
        const QString startVerb = line.stopAtStart ? u"start"_s : u"run"_s;
        perform(line.runAtOnce ? startVerb : QString());
    }

    [[nodiscard]] bool isStoppedInPython() const {
        return &selectedLanguage(m_session) == &pythonLanguage() &&
               m_session.inspector().readable(m_session.ranks().shownRank());
    }

    [[nodiscard]] bool isForPdb(const QString& text) const {
        const bool stopped = m_session.inspector().readable(m_session.ranks().shownRank());
        return isStoppedInPython() || isPythonBreakpoint(text) ||
               (m_runsPython && !stopped && isFramelessPdbLine(text));
    }

    void noteHabit(const QString& text) {
        const RankView view = m_session.ranks().rank(m_session.ranks().shownRank());
        const auto frame = m_session.inspector().selectedFrame(view.rank);
        const bool inCaller = frame && FrameId(*frame).number() > std::max(view.userFrame, 0);
        if (const QString note = m_notes.take(text, {isStoppedInPython(), inCaller}); !note.isEmpty()) {
            print(stderr, note);
        }
    }

    void explainErrors(const Script& script, const QString& text) {
        for (const ScriptError& error : script.errors) {
            print(stderr, error.text);
        }
        if (const QString advice = adviceForRefusedLine(text); !advice.isEmpty()) {
            print(stderr, advice);
        } else if (script.errors.first().code == ErrorCode::UnknownVerb &&
                   m_session.control().whyNot(Verb::Pause).isEmpty()) {
            print(stderr,
                  u"note: `input TEXT` sends a line to the running job, and `end-input` ends its input."_s);
        }
    }

    /// An empty line repeats a step, and a second `list` goes on.
    QString takeMeantLine(const QString& typed) {
        const QString repeated = std::exchange(m_repeated, {});
        const bool listsOn = m_editor.onTerminal() && m_listedRank == m_session.ranks().shownRank() &&
                             (typed == u"l" || typed == u"list");
        if (listsOn) {
            return u"list +"_s;
        }
        return typed.isEmpty() ? repeated : typed;
    }

    void perform(QString typed) {
        for (bool more = true; more;) {
            const qsizetype end = isForPdb(typed) ? findPdbSeparator(typed) : -1;
            m_interrupted = false;
            if (const auto code = performLine(takeMeantLine(typed.left(end).trimmed()))) {
                QCoreApplication::exit(*code);
                return;
            }
            typed = end < 0 ? QString() : typed.mid(end + 2).trimmed();
            more = !typed.isEmpty() && !m_interrupted;
        }
        m_block.isEmpty() ? readLine() : m_editor.read(u"> "_s);
    }

    /// Returns the exit code if the line ends the session.
    std::optional<int> performLine(QString text) {
        const bool inPython = isForPdb(text);
        if (inPython && (m_block.isEmpty() || (text != u"end" && text != u"silent"))) {
            const Result<QString> verb = translatePdbLine(m_runner.dispatcher().registry(), text);
            if (!verb) {
                print(stderr, verb.error().text);
            }
            text = verb ? verb.value() : QString();
        } else if (text.startsWith(u'!')) { // only here: in an editor's console it negates
            text.replace(0, 1, u"shell "_s);
        }
        text.prepend(std::exchange(m_block, {}));
        Script script = m_runner.parse(text, VerbHelp::HelpVerb);
        if (script.inBlock) {
            m_block = text + u'\n';
            return std::nullopt;
        }
        if (!script.errors.isEmpty()) {
            script.lines.clear();
            explainErrors(script, text);
        } else if (m_editor.onTerminal() && m_session.ranks().rankCount() > 0) {
            noteHabit(text);
        }
        for (const ScriptLine& line : script.lines) {
            m_leavingLoop = line.name == u"until";
            if (const auto code = m_runner.runLine(line)) {
                return code;
            }
            const bool selects = line.name == u"up" || line.name == u"down" || line.name == u"frame";
            if (selects && m_editor.onTerminal() &&
                m_session.inspector().readable(m_session.ranks().shownRank())) {
                showStop();
            }
            m_repeated = line.command->repeatable && line.command->repeatable(line.words) ? text : QString();
            if (line.name == u"list" && line.rest != u"-") {
                m_repeated = u"list +"_s;
                const bool listedObject = inPython && !line.rest.isEmpty() && line.rest.front().isLetter();
                m_listedRank = listedObject ? std::nullopt : std::optional(m_session.ranks().shownRank());
            }
        }
        m_leavingLoop = false;
        if (!m_runner.dispatcher().tracker().acting()) {
            m_reporter.flush();
        }
        return std::nullopt;
    }

    void readLine() { m_editor.read(u"(stopline %1) "_s.arg(focusText(m_session.ranks().focus()))); }

    void interrupt() {
        m_interrupted = true;
        m_repeated.clear();
        if (!std::exchange(m_block, {}).isEmpty()) {
            readLine();
            return;
        }
        const bool operating = !m_session.control().operation().isEmpty();
        m_runner.abort();
        // The job may also be moving on behalf of an earlier line.
        if (operating) {
            m_session.control().cancel();
        } else if (m_session.control().whyNot(Verb::Pause).isEmpty()) {
            m_session.control().pause();
        }
    }

    void showStop() {
        m_listedRank.reset();
        auto& sources = m_runner.dispatcher().state<SourceLibrary>();
        for (const SourceLibrary::Line& line : sources.excerpt(selectedLocation(m_session), 0)) {
            print(stdout, line.numbered());
        }
        m_requests.start(m_session.inspector().variables(m_session.ranks().shownRank(), {}),
                         [this](const Result<QVector<mi::Variable>>& found) {
                             if (found) {
                                 m_variables = found.value();
                             }
                         });
    }

    /// Readline completes file names when there is no word.
    [[nodiscard]] QStringList completions(const QString& before) {
        return completeLine(m_runner.dispatcher().registry(), before,
                            std::bind_front(&Prompt::knownWords, this));
    }

    [[nodiscard]] QStringList knownWords(ArgumentKind kind) const {
        QStringList words;
        if (kind == arg::Ranks) {
            words << m_session.groups().all().keys() << u"all"_s;
        } else if (kind == arg::Location || kind == arg::FileLine) {
            for (const SourceLocation& entry : m_index->entries()) {
                words << (entry.known() ? entry.function.section(u'(', 0, 0) : entry.file.section(u'/', -1));
            }
        } else if (kind == arg::Expression) {
            for (const mi::Variable& variable : m_variables) {
                words << variable.name;
            }
        }
        return words;
    }

    replay::UsesAll m_session;
    TextSink& m_sink;
    ProgressLine m_progress;
    LineEditor m_editor;
    JobReporter m_reporter;
    ScriptRunner m_runner;
    ProgramMemory m_memory;
    HabitNotes m_notes;
    std::optional<RankId> m_listedRank; ///< the shown rank at the last `list`, until it stops again
    std::unique_ptr<SourceIndex> m_index;
    QVector<mi::Variable> m_variables;
    TaskGroup m_requests;
    QString m_repeated;         ///< an empty line repeats a step
    QString m_block;            ///< the lines of a `commands` that lacks its `end`
    bool m_leavingLoop = false; ///< the steps of `until` are not reported
    bool m_interrupted = false; ///< Ctrl+C drops the commands after a `;;`
    bool m_runsPython = false;
};

} // namespace

int runPrompt(UsesAll session, const Registry& registry, const CommandLine& line, TextSink& sink) {
    QCoreApplication::setOrganizationName(u"stopline"_s);
    Prompt prompt(session, registry, line, sink);
    return QCoreApplication::exec();
}

} // namespace stopline::app
