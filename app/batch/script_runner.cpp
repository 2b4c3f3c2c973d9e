#include "app/batch/script_runner.h"

#include "app/batch/json_lines.h"
#include "app/batch/next_step.h"
#include "app/batch/undo_guard.h"
#include "app/dispatch/front_end_state.h"
#include "app/dispatch/gdb_words.h"
#include "replay/debugger/session/api/partial_load_api.h"

#include <QAbstractEventDispatcher>
#include <QEventLoop>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace std::chrono_literals;

namespace {

void processEventsWhile(const std::function<bool()>& condition) {
    // The prompt performs a line inside a posted event. Qt's dispatcher for GLib would hold back the events
    // that are queued behind that one, such as the next request to gdb, until another is posted.
    QAbstractEventDispatcher::instance()->wakeUp();
    for (QEventLoop loop; condition();) {
        loop.processEvents(QEventLoop::WaitForMoreEvents);
    }
}

} // namespace

void runToEnd(Invocation& invocation) {
    invocation.start();
    processEventsWhile([&invocation] { return !invocation.isFinished(); });
}

ScriptRunner::ScriptRunner(replay::UsesAll session, const Registry& registry, ScriptOptions options)
    : m_options(std::move(options)), m_dispatcher(session, registry,
                                                  {.verbose = m_options.verbose,
                                                   .interactive = m_options.interactive,
                                                   .longLists = m_options.json,
                                                   .actsAtStops = true,
                                                   .wait = m_options.wait,
                                                   .warn = m_options.err,
                                                   .window = m_options.window,
                                                   .frontEnd = m_options.frontEnd}),
      m_actor(m_dispatcher, std::bind_front(&ScriptRunner::reportAction, this), [this] {
          if (m_options.announceStops) {
              m_options.announceStops();
          }
      }) {
    m_dispatcher.frontEnd().rememberSources(session);
}

Script ScriptRunner::parse(const QString& text, VerbHelp help) const {
    return parseScript(m_dispatcher.registry(), text, m_options.window != nullptr, help);
}

bool ScriptRunner::openRecording(const QString& file) {
    ScriptLine line = m_dispatcher.line(u"open"_s);
    line.words = {file};
    const std::optional<Error> error = perform(line, Output::Hidden).error;
    if (error) {
        printJson(failureJsonLine(*error));
        if (error->code == ErrorCode::TimedOut) { // the session reports other failures itself
            m_options.err(error->text);
        }
    }
    return !error;
}

bool ScriptRunner::openExternal(const replay::ExternalRanks& job) {
    m_dispatcher.session().job().openExternal(job);
    std::optional<Error> error = perform(m_dispatcher.line(u"wait"_s, u"stopped"_s), Output::Hidden).error;
    if (error) {
        error->text.prepend(u"the ranks could not be opened: ");
        printJson(failureJsonLine(*error));
        m_options.err(u"error: "_s + error->text);
    }
    return !error;
}

int ScriptRunner::run(const QString& text) {
    const Script script = parse(text);
    for (const ScriptError& error : script.errors) {
        printJson(invalidJsonLine(error.line, error.text));
        m_options.err(u"line %1: %2"_s.arg(error.line).arg(error.text));
    }
    if (!script.errors.isEmpty()) {
        return kScriptWrong;
    }
    const int code = runLines(script.lines);
    endJob();
    return code;
}

int ScriptRunner::runLines(const QVector<ScriptLine>& lines) {
    for (const ScriptLine& line : lines) {
        if (m_options.echoLines && !m_options.json) {
            m_options.out(u"> "_s + line.text);
        }
        const Reply reply = perform(line, Output::Shown);
        if (reply.exitCode && !line.words.isEmpty()) {
            return *reply.exitCode;
        }
        if (reply.exitCode) {
            break;
        }
        if (reply.error) {
            reportFailure(line, *reply.error);
        }
        if (!line.mayFail) {
            printNextStep(line, reply);
        }
        if (reply.error && !line.mayFail) {
            return reply.error->code == ErrorCode::TimedOut ? kScriptTimedOut : kScriptFailed;
        }
        if (m_aborted) {
            return kScriptFailed;
        }
    }
    if (m_dispatcher.tracker().launchRequired() && m_dispatcher.tracker().neverBegan()) {
        const Error error = failure(u"no rank has been started"_s);
        printJson(failureJsonLine(error));
        m_options.err(u"error: "_s + error.text);
        return kScriptFailed;
    }
    return kScriptOk;
}

std::optional<int> ScriptRunner::runLine(const ScriptLine& line) {
    m_aborted = false;
    const GdbDifference& difference = line.command->unlikeGdb;
    if (!difference.text.isEmpty() && (difference.applies == nullptr || difference.applies(line)) &&
        m_explained.insert(line.command.get()).second) {
        m_options.err(u"note: Unlike in gdb, "_s + difference.text.toString());
    }
    const Reply reply = perform(line, Output::Shown);
    if (reply.exitCode) {
        endJob();
    } else if (reply.error && !m_aborted) {
        m_options.err(u"%1: %2"_s.arg(line.name, reply.error->text));
        if (const QString advice = adviceForRefusedLine(line.text); !advice.isEmpty()) {
            m_options.err(advice);
        }
    }
    if (!reply.exitCode && !m_aborted) {
        printNextStep(line, reply);
    }
    return reply.exitCode;
}

void ScriptRunner::abort() {
    m_aborted = true;
    m_actor.setSuspended(true);
    if (m_current != nullptr) {
        m_current->cancel(u"the script was ended"_s);
    }
}

Reply ScriptRunner::perform(const ScriptLine& line, Output output) {
    m_actor.setSuspended(line.name == u"pause" || line.name == u"kill");
    finishActions();
    Invocation invocation(m_dispatcher, line);
    qsizetype printed = 0;
    const auto printText = [&] {
        while (printed < invocation.reply().text.size()) {
            m_options.out(invocation.reply().text[printed++]);
        }
    };
    if (output == Output::Shown && !m_options.json) {
        connect(&invocation, &Invocation::published, this, printText);
        connect(&invocation, &Invocation::finished, this, printText);
    }
    if (m_options.progress) {
        connect(&invocation, &Invocation::progressed, this, m_options.progress);
        connect(&invocation, &Invocation::finished, this, [this] { m_options.progress({}); });
    }
    m_current = &invocation;
    if (m_aborted) {
        abort();
    }
    auto& guard = m_dispatcher.state<UndoGuard>();
    if (const QString why = m_options.canAsk ? QString() : guard.whyNot(line); !why.isEmpty()) {
        invocation.cancel(why);
    }
    runToEnd(invocation);
    m_current = nullptr;
    if (invocation.reply().error) {
        guard.noteFailure(line);
    }
    if (output == Output::Shown && m_options.json) {
        m_options.out(replyJsonLine(line, invocation.reply()));
    }
    finishActions();
    // A script shows them once for the whole focus, so that its output does not depend on timing.
    const auto runs = [this](RankId rank) {
        return m_dispatcher.session().ranks().brief(rank).phase == replay::RankPhase::Running;
    };
    if (output == Output::Shown && std::ranges::none_of(focusRanks(m_dispatcher.session()), runs)) {
        m_actor.showDisplays();
        finishActions();
    }
    return invocation.reply();
}

void ScriptRunner::finishActions() {
    processEventsWhile([this] { return m_actor.busy(); });
}

void ScriptRunner::reportAction(const ScriptLine& line, const Reply& reply) {
    for (const QString& text : m_options.json ? QStringList{replyJsonLine(line, reply)} : reply.text) {
        m_options.out(text);
    }
    if (reply.error) {
        m_options.err(u"%1: %2"_s.arg(line.text, reply.error->text));
    }
}

void ScriptRunner::reportFailure(const ScriptLine& line, const Error& error) {
    m_options.err(u"line %1: %2: %3"_s.arg(line.number).arg(line.text, error.text));
    if (error.code == ErrorCode::TimedOut && m_dispatcher.session().ranks().rankCount() > 0) {
        const Reply ranks = perform(m_dispatcher.line(u"ranks"_s), Output::Hidden);
        for (const QString& text : ranks.text) {
            m_options.err(text);
        }
    }
}

void ScriptRunner::printNextStep(const ScriptLine& line, const Reply& reply) const {
    const QString note = reply.error ? nextStepAfterRefusal(m_dispatcher.session(), line.name, *reply.error)
                                     : nextStepAfterEmptyRead(m_dispatcher.session(), line.name);
    if (!note.isEmpty()) {
        m_options.err(note);
    }
}

void ScriptRunner::printJson(const QString& object) const {
    if (m_options.json) {
        m_options.out(object);
    }
}

void ScriptRunner::endJob() {
    m_aborted = false;
    // After the ranks have exited, a launcher waits for the program's background processes.
    const replay::RankApi& ranks = m_dispatcher.session().ranks();
    processEventsWhile([&] { return ranks.jobExists() && !ranks.anyoneLives() && !m_aborted; });
    if (jobIsGone(m_dispatcher.session())) {
        return;
    }
    m_aborted = false;
    if (replay::PartialLoadApi* loader = m_dispatcher.session().recording().partialLoad()) {
        loader->leaveEvents();
    }
    ScriptLine kill = m_dispatcher.line(u"kill"_s);
    kill.within = 20s;
    if (perform(kill, Output::Hidden).error) {
        m_options.err(u"warning: the job did not end within 20 s"_s);
    }
}

} // namespace stopline::app
