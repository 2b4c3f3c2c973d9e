#pragma once

#include "app/batch/exit_codes.h"
#include "app/batch/notice_printer.h"
#include "app/batch/script.h"
#include "app/batch/stop_actor.h"
#include "app/dispatch/invocation.h"
#include "replay/debugger/job/launch/external_ranks.h"
#include "replay/debugger/session/api/uses.h"

namespace stopline::app {

/// The settings of a ScriptRunner, and the callbacks that receive its output.
struct ScriptOptions {
    bool verbose = false;
    bool interactive = false;
    bool echoLines = true; ///< Print "> verb …" before each verb.
    bool json = false;     ///< Print one object per verb instead of the echo and the text.
    std::chrono::milliseconds wait{60000};
    bool canAsk = false; ///< It is true if a user at a terminal answers the session's questions.
    std::function<void(const QString& line)> out;      ///< This gets the results.
    std::function<void(const QString& line)> err;      ///< This gets warnings, errors and failures.
    std::function<void(const QString& text)> progress; ///< It is optional. An empty text ends the display.
    std::function<void()> announceStops; ///< It is optional, and is called before the actions of a stop.
    WindowLink* window = nullptr;
    std::shared_ptr<FrontEndState> frontEnd; ///< As in DispatchOptions.
};

/// Starts a command and runs the event loop until it has finished. No handler may call this.
void runToEnd(Invocation& invocation);

/// Performs script lines one after the other, and prints their replies. The prompt or a main function owns
/// it, and the session must outlive it.
class ScriptRunner : public QObject {
  public:
    ScriptRunner(replay::UsesAll session, const Registry& registry, ScriptOptions options);

    [[nodiscard]] Dispatcher& dispatcher() { return m_dispatcher; }
    [[nodiscard]] Script parse(const QString& text, VerbHelp help = VerbHelp::BatchOption) const;

    /// These two prepare the session for the script. They report a failure and return false.
    bool openRecording(const QString& file);
    bool openExternal(const replay::ExternalRanks& job);
    /// Performs the script, kills the job and returns the exit code.
    int run(const QString& text);
    /// Performs one line and reports its failure. Returns the exit code if the line was `quit`.
    std::optional<int> runLine(const ScriptLine& line);
    /// Cancels the current line, and makes run() fail.
    void abort();
    /// Prints the displays for a stop that has happened between two lines.
    void showDisplays() { m_actor.showDisplays(); }

  private:
    enum class Output { Shown, Hidden };
    Reply perform(const ScriptLine& line, Output output);
    int runLines(const QVector<ScriptLine>& lines);
    void reportFailure(const ScriptLine& line, const Error& error);
    void printNextStep(const ScriptLine& line, const Reply& reply) const;
    void reportAction(const ScriptLine& line, const Reply& reply);
    void finishActions();
    void printJson(const QString& object) const;
    void endJob();

    ScriptOptions m_options;
    Dispatcher m_dispatcher;
    NoticePrinter m_notices{m_dispatcher};
    StopActor m_actor;
    std::set<const Command*> m_explained; ///< The commands whose difference from gdb has been mentioned.
    Invocation* m_current = nullptr;
    bool m_aborted = false;
};

} // namespace stopline::app
