#include "app/script/batch_language.h"
#include "app/script/line_spelling.h"

#include <QRegularExpression>

#include <array>
#include <limits>

namespace stopline::app {

namespace {

struct VerbInfo {
    const char* name;
    ScriptVerb verb;
    int least;     ///< words after the verb
    int most;      ///< -1: any number
    bool waits;    ///< takes "within SECONDS"
    bool inWindow; ///< only there
    const char* usage;
    const char* help;
};

constexpr std::array kVerbs{
    VerbInfo{"run", ScriptVerb::Run, 0, 0, true, false, "run",
             "start the job; waits only until all ranks have their breakpoints"},
    VerbInfo{"start", ScriptVerb::Start, 0, 0, true, false, "start",
             "start the job and wait until all ranks stop before main"},
    VerbInfo{"open", ScriptVerb::Open, 1, 1, true, false, "open FILE",
             "open a recording and wait until it is loaded"},
    VerbInfo{"continue", ScriptVerb::Continue, 0, 0, false, false, "continue",
             "continue the focused ranks; does not wait"},
    VerbInfo{"pause", ScriptVerb::Pause, 0, 0, true, false, "pause",
             "stop the focus and wait until it has stopped"},
    VerbInfo{"step", ScriptVerb::Step, 0, 1, true, false, "step [over|into|out]", "one source line; waits"},
    VerbInfo{"runto", ScriptVerb::RunTo, 1, 1, true, false, "runto FILE:LINE", "run to a line; waits"},
    VerbInfo{"kill", ScriptVerb::Kill, 0, 0, true, false, "kill", "end all ranks, or discard the checkpoints of a finished job; waits"},
    VerbInfo{"detach", ScriptVerb::Kill, 0, 0, true, false, "detach", "let the job of `stopline attach` run on alone; waits"},
    VerbInfo{"restart", ScriptVerb::Restart, 0, 0, true, false, "restart", "kill and run again, as `run`"},
    VerbInfo{"replay", ScriptVerb::Replay, 0, 0, true, false, "replay",
             "restart with the recorded message order; waits like `run`"},
    VerbInfo{"compared", ScriptVerb::Compared, 0, 0, false, false, "compared",
             "print, per rank, how far the replay matches the recording"},
    VerbInfo{"focus", ScriptVerb::Focus, 1, 1, false, false, "focus RANKS",
             "select the ranks for run control"},
    VerbInfo{"show", ScriptVerb::Show, 1, 1, false, false, "show RANK",
             "select the shown rank without changing the focus"},

    VerbInfo{"break", ScriptVerb::Break, 1, -1, true, false, "break LOCATION [rank RANKS] [ignore N] [if CONDITION]",
             "set a breakpoint and print its number; each rank skips its first N hits"},
    VerbInfo{"tbreak", ScriptVerb::Break, 1, -1, true, false, "tbreak LOCATION …", "as `break`, but stop each rank only once"},
    VerbInfo{"watch", ScriptVerb::Break, 1, -1, true, false, "watch EXPRESSION [rank RANKS] [ignore N] [if CONDITION]",
             "stop when the memory of the expression changes"},
    VerbInfo{"log", ScriptVerb::Break, 2, -1, true, false, "log LOCATION \"MESSAGE\" [rank RANKS] [ignore N] [if CONDITION]",
             "log a message without stopping; {EXPRESSION} in it stands for its value"},
    VerbInfo{"logs", ScriptVerb::Inspect, 0, 1, false, false, "logs [RANKS]", "print the messages of logpoints"},
    VerbInfo{"catch", ScriptVerb::Break, 1, -1, true, false,
             "catch throw|send|recv|message|MPI_FUNCTION [peer N] [tag N] [rank RANKS] [ignore N] [if CONDITION]",
             "stop at a C++ throw, or before an MPI call"},
    VerbInfo{"delete", ScriptVerb::Delete, 1, 1, false, false, "delete ID|all", "remove a breakpoint"},
    VerbInfo{"enable", ScriptVerb::Enable, 1, 1, true, false, "enable ID", "enable a breakpoint"},
    VerbInfo{"disable", ScriptVerb::Disable, 1, 1, false, false, "disable ID", "disable a breakpoint"},
    VerbInfo{"breakpoints", ScriptVerb::Breakpoints, 0, 0, false, false, "breakpoints", "list the breakpoints"},

    VerbInfo{"ranks", ScriptVerb::Ranks, 0, 0, false, false, "ranks", "state, place and line of every rank"},
    VerbInfo{"where", ScriptVerb::Where, 0, 1, false, false, "where [RANKS]",
             "line and function of the user's frame"},
    VerbInfo{"print", ScriptVerb::Print, 1, -1, true, false, "print EXPRESSION [rank RANKS]",
             "evaluate an expression in the program's innermost frame"},
    VerbInfo{"parts", ScriptVerb::Parts, 1, -1, true, false, "parts EXPRESSION [rank RANKS]",
             "members of a structure, elements of an array: at most 200"},
    VerbInfo{"locals", ScriptVerb::Locals, 0, 1, true, false, "locals [RANKS]",
             "arguments and local variables"},
    VerbInfo{"stack", ScriptVerb::Stack, 0, 1, true, false, "stack [RANKS]",
             "frames, innermost first; MPI's own only with --verbose"},
    VerbInfo{"stacks", ScriptVerb::Inspect, 0, 2, true, false, "stacks [RANKS] [threads]",
             "merge the stacks of all ranks, or of all their threads, into one tree"},
    VerbInfo{"across", ScriptVerb::Inspect, 1, -1, true, false, "across EXPRESSION [rank RANKS]",
             "group all ranks by the value of an expression; mark outliers and NaN"},
    VerbInfo{"array", ScriptVerb::Inspect, 1, -1, true, false, "array SLICE [rank RANKS] [csv FILE]",
             "print statistics and the first values of a, p[0:n] or u(1,:,:), or export all values"},
    VerbInfo{"modules", ScriptVerb::Inspect, 0, 1, true, false, "modules [NAME]",
             "list the Fortran modules, or the variables of one, on the shown rank"},
    VerbInfo{"threads", ScriptVerb::Inspect, 0, 1, true, false, "threads [RANKS]", "list the threads; * marks the selected one"},
    VerbInfo{"thread", ScriptVerb::Inspect, 1, 3, true, false, "thread N [rank RANKS]", "select the thread to inspect and step"},
    VerbInfo{"frame", ScriptVerb::Inspect, 0, 1, true, false, "frame [N]", "select a frame; 0 is the program's innermost one"},
    VerbInfo{"up", ScriptVerb::Inspect, 0, 1, true, false, "up [N]", "select the calling frame"},
    VerbInfo{"down", ScriptVerb::Inspect, 0, 1, true, false, "down [N]", "select the called frame"},
    VerbInfo{"group", ScriptVerb::Inspect, 2, -1, true, false, "group NAME RANKS|comm N|in FUNCTION|in FILE:LINE",
             "name a list of ranks, a communicator of the shown rank, or the ranks below a stack node"},
    VerbInfo{"groups", ScriptVerb::Inspect, 0, 0, false, false, "groups", "list the groups"},
    VerbInfo{"ungroup", ScriptVerb::Inspect, 1, 1, false, false, "ungroup NAME", "remove a group"},
    VerbInfo{"list", ScriptVerb::Inspect, 0, 1, true, false, "list [LINE|FILE:LINE|FUNCTION]",
             "print source lines, by default around the selected frame"},
    VerbInfo{"sources", ScriptVerb::Inspect, 0, 1, true, false, "sources [PATTERN]",
             "list the program's files, or its files and functions that match"},
    VerbInfo{"sourcemap", ScriptVerb::Inspect, 2, 2, false, false, "sourcemap OLD NEW",
             "find sources that were compiled below directory OLD below NEW"},
    VerbInfo{"console", ScriptVerb::Inspect, 1, -1, true, false, "console COMMAND",
             "run a gdb command on the focused ranks and merge equal answers"},
    VerbInfo{"gdb", ScriptVerb::Gdb, 2, -1, true, false, "gdb RANK COMMAND", "a command for the rank's gdb"},
    VerbInfo{"output", ScriptVerb::Output, 0, 1, false, false, "output [RANKS]",
             "print the ranks' output; `launcher` prints mpirun's own"},
    VerbInfo{"input", ScriptVerb::Input, 0, -1, false, false, "input TEXT",
             "a line for the job's standard input"},

    VerbInfo{"events", ScriptVerb::Events, 1, 3, false, false, "events RANK [FROM [TO]]",
             "the recorded events of a rank"},
    VerbInfo{"messages", ScriptVerb::Messages, 0, 1, false, false, "messages [all]",
             "list unmatched messages at the current places (\"later\": not yet replayed), or all messages"},
    VerbInfo{"findings", ScriptVerb::Inspect, 0, 1, true, false, "findings [wait|NUMBER]",
             "list the defects found, now or once the job deadlocks or ends; or set the stopline just before one"},
    VerbInfo{"suppress", ScriptVerb::Inspect, 1, -1, false, false, "suppress ID [PLACE]",
             "hide a finding, everywhere or in a FILE, FILE:LINE or function"},
    VerbInfo{"races", ScriptVerb::Races, 0, 1, false, false, "races [RANK]",
             "list racing wildcard receives and probes, each with its match and its alternatives"},
    VerbInfo{"nextrace", ScriptVerb::NextRace, 0, 0, true, false, "nextrace",
             "stop before the next race of the focused ranks, running on if none is recorded; waits"},
    VerbInfo{"take", ScriptVerb::Take, 4, 7, true, false, "take RANK EVENT SENDER EVENT [instead SENDER EVENT]",
             "replay, matching this receive with the given send; `instead` selects one receive of an\n"
             "        MPI_Startall by its recorded match; waits like `run`"},
    VerbInfo{"executions", ScriptVerb::Executions, 0, 0, false, false, "executions",
             "list the kept executions and their outcomes"},
    VerbInfo{"execution", ScriptVerb::Execution, 1, 1, true, false, "execution N",
             "end the job and switch to execution N"},
    VerbInfo{"differ", ScriptVerb::Differ, 1, 1, false, false, "differ N",
             "print each rank's first difference between execution N and the current one"},
    VerbInfo{"transfers", ScriptVerb::Transfers, 0, 0, false, false, "transfers",
             "list one-sided transfers with the calls that open and complete them"},
    VerbInfo{"times", ScriptVerb::Times, 0, 0, false, false, "times",
             "print each rank's time span and held spans in seconds, and count backward messages"},
    VerbInfo{"iterations", ScriptVerb::Inspect, 0, 1, true, false, "iterations [RANKS]",
             "list the repeating call sequences of each rank, the main loop first"},
    VerbInfo{"iteration", ScriptVerb::Inspect, 1, 5, true, false, "iteration N|differs [loop K] [rank RANKS]",
             "make iteration N of the shown rank the range, or the first one that differs on a focused rank"},
    VerbInfo{"range", ScriptVerb::Inspect, 1, 3, true, false, "range all|time FROM TO|events FROM TO",
             "select a part of the run for `calls`, `matrix` and `profile`; times are in seconds"},
    VerbInfo{"filter", ScriptVerb::Inspect, 1, 6, true, false, "filter off|[comm world|N] [tag N] [rank RANKS]",
             "restrict the diagram, `calls`, `matrix` and `profile`; replaces the last filter"},
    VerbInfo{"calls", ScriptVerb::Inspect, 0, 1, true, false, "calls [RANKS]",
             "list the calls in the range with their logical time"},
    VerbInfo{"matrix", ScriptVerb::Inspect, 0, 0, true, false, "matrix", "count the messages in the range by sender and receiver"},
    VerbInfo{"profile", ScriptVerb::Inspect, 0, 0, true, false, "profile", "sum the time in MPI in the range by call site"},
    VerbInfo{"point", ScriptVerb::Point, 3, 4, false, false, "point RANK EVENT|call N before|after",
             "set the point before or after a call"},
    VerbInfo{"frontier", ScriptVerb::Frontier, 1, 1, false, false, "frontier past|future",
             "the frontier of the point, rank by rank"},
    VerbInfo{"stopline", ScriptVerb::Stopline, 0, 1, false, false, "stopline [past|future]",
             "make a frontier the stopline; print it"},
    VerbInfo{"clear", ScriptVerb::Clear, 0, 0, false, false, "clear", "forget point and frontiers"},
    VerbInfo{"refresh", ScriptVerb::Refresh, 0, 0, true, false, "refresh",
             "update the history without stopping the ranks; waits"},
    VerbInfo{"follow", ScriptVerb::Follow, 1, 1, false, false, "follow on|off",
             "refresh twice a second while the ranks run"},

    VerbInfo{"go", ScriptVerb::Go, 0, 1, true, false, "go [alone|exact]",
             "bring all ranks to the stopline; alone: one rank to the point; exact: differing ranks to a checkpoint; waits"},
    VerbInfo{"undo", ScriptVerb::Undo, 0, 0, true, false, "undo", "return to the places before the last command; waits"},
    VerbInfo{"redo", ScriptVerb::Redo, 0, 0, true, false, "redo", "repeat the command that was undone; waits"},
    VerbInfo{"rollback", ScriptVerb::Rollback, 0, 0, true, false, "rollback",
             "move the shown rank back one call; waits"},
    VerbInfo{"forward", ScriptVerb::Forward, 0, 0, true, false, "forward",
             "move the shown rank forward one call; waits"},
    VerbInfo{"reverse-step", ScriptVerb::Inspect, 0, 0, true, false, "reverse-step",
             "move the focus back one source line, into called functions; waits"},
    VerbInfo{"reverse-next", ScriptVerb::Inspect, 0, 0, true, false, "reverse-next",
             "move the focus back one line of the current function; waits"},
    VerbInfo{"reverse-finish", ScriptVerb::Inspect, 0, 0, true, false, "reverse-finish",
             "move the focus back to the call of the current function; waits"},
    VerbInfo{"reverse-continue", ScriptVerb::Inspect, 0, 0, true, false, "reverse-continue",
             "move the focus back to the previous breakpoint or watchpoint hit; waits"},
    VerbInfo{"origin", ScriptVerb::Inspect, 1, -1, true, false, "origin EXPRESSION [rank RANK]",
             "follow a value through messages and copies to the line that assigned it; waits"},
    VerbInfo{"operand", ScriptVerb::Inspect, 0, 1, true, false, "operand [N|auto]",
             "follow operand N of that line, or the one marked *; `auto` repeats while one is marked; waits"},
    VerbInfo{"chain", ScriptVerb::Inspect, 0, 0, true, false, "chain",
             "print all links of the value that is being followed"},
    VerbInfo{"visit", ScriptVerb::Inspect, 1, 1, true, false, "visit N",
             "take the rank of link N to that link; waits"},
    VerbInfo{"payload", ScriptVerb::Inspect, 2, 5, true, false, "payload RANK EVENT [as TYPE]",
             "print the data that a call sends or receives, decoded by its datatype"},
    VerbInfo{"goto-output", ScriptVerb::Inspect, 1, 4, true, false, "goto-output \"TEXT\" [N] [rank RANKS]",
             "take a rank to where it printed the first, or Nth, line that contains TEXT; waits"},
    VerbInfo{"present", ScriptVerb::Present, 0, 0, true, false, "present", "return from the past to the live job; waits"},
    VerbInfo{"checkpoints", ScriptVerb::Checkpoints, 0, 1, true, false, "checkpoints [RANKS]",
             "the checkpoints and the data log of each rank, and whether it is in the past"},
    VerbInfo{"domino", ScriptVerb::Domino, 0, 2, true, false, "domino [RANK EVENT]",
             "with --data=domino: the share of messages kept, or the dependence set of the interval with this event"},
    VerbInfo{"cancel", ScriptVerb::Cancel, 0, 0, true, false, "cancel",
             "cancel the current operation and print the ranks' places; waits"},
    VerbInfo{"history", ScriptVerb::History, 0, 0, false, false, "history",
             "the commands that can be undone"},
    VerbInfo{"stops", ScriptVerb::Stops, 0, 0, false, false, "stops",
             "the stops so far, with every rank's place"},

    VerbInfo{"wait", ScriptVerb::Wait, 0, 3, true, false,
             "wait [stopped [RANKS]|running [RANKS]|exited [RANKS]|events RANK N]",
             "wait for a condition, by default until the focused ranks stop or exit; fails if no rank started"},
    VerbInfo{"expect", ScriptVerb::Expect, 2, -1, true, false,
             "expect [not] where RANK FILE:LINE\n"
             "  expect [not] place RANK before|after|inside N (or: before MPI_Init, not started)\n"
             "  expect [not] state RANK WORDS\n"
             "  expect [not] print EXPRESSION [rank RANKS] = VALUE\n"
             "  expect [not] VERB … contains TEXT",
             "fail unless the condition holds; `within` waits for it"},
    VerbInfo{"sleep", ScriptVerb::Sleep, 1, 1, false, false, "sleep SECONDS", "let the job run that long"},
    VerbInfo{"echo", ScriptVerb::Echo, 0, -1, false, false, "echo TEXT", "print the text"},
    VerbInfo{"help", ScriptVerb::Inspect, 0, 1, false, false, "help [VERB]", "list the verbs, or explain one"},
    VerbInfo{"quit", ScriptVerb::Quit, 0, 1, false, false, "quit [CODE]",
             "kill the job and exit with CODE (0)"},

    VerbInfo{"screenshot", ScriptVerb::Screenshot, 1, 1, false, true, "screenshot NAME",
             "save the window as NAME.png"},
    VerbInfo{"select", ScriptVerb::Select, 2, 2, false, true, "select RANK EVENT",
             "select a call in the diagram"},
    VerbInfo{"resize", ScriptVerb::Resize, 2, 2, false, true, "resize WIDTH HEIGHT",
             "size of the window in pixels"},
    VerbInfo{"axis", ScriptVerb::Axis, 1, 1, false, true, "axis time|events|logical", "axis of the diagram"},
    VerbInfo{"zoom", ScriptVerb::Inspect, 1, 1, true, true, "zoom all|recent|range|FACTOR",
             "show the whole run, the last calls or the range, or zoom around the centre"},
    VerbInfo{"picture", ScriptVerb::Inspect, 1, 1, true, true, "picture FILE", "save the diagram as .svg, .png or .pdf"},
    VerbInfo{"style", ScriptVerb::Style, 1, 1, false, true, "style light|dark", "colours"},
    VerbInfo{"dock", ScriptVerb::Dock, 1, 1, false, true, "dock NAME",
             "bring a panel to the front: variables, stack, call, output, openMessages, races, breakpoints,\n"
             "        history, executions, log, calls, matrix, profile, findings, origin, stacks, threads, across, array or console"},
};

const VerbInfo* verbInfo(const QString& name) {
    for (const VerbInfo& info : kVerbs) {
        if (name == QLatin1StringView(info.name)) {
            return &info;
        }
    }
    return nullptr;
}

/// Removes "within SECONDS" from the end of `rest`; false when the number is not one.
bool takeWithin(ScriptLine& line) {
    const qsizetype at = line.rest.lastIndexOf(QLatin1StringView("within "));
    if (at < 0 || (at > 0 && !line.rest.at(at - 1).isSpace())) {
        return true;
    }
    const QString number = line.rest.mid(at + 7).trimmed();
    if (number.contains(u' ')) {
        return true; // the words belong to the verb: `echo`-like text, a condition
    }
    bool ok = false;
    const double seconds = number.toDouble(&ok);
    if (!ok || seconds < 0 || seconds > 86400) {
        return false;
    }
    line.within = std::chrono::milliseconds(static_cast<qint64>(seconds * 1000));
    line.rest = line.rest.left(at).trimmed();
    return true;
}

} // namespace

QStringList splitWords(const QString& text) {
    QStringList words;
    QString word;
    bool inWord = false;
    bool quoted = false;
    for (const QChar c : text) {
        if (c == u'"') {
            quoted = !quoted;
            inWord = true;
        } else if (c.isSpace() && !quoted) {
            if (inWord) {
                words << word;
            }
            word.clear();
            inWord = false;
        } else {
            word += c;
            inWord = true;
        }
    }
    if (inWord) {
        words << word;
    }
    return words;
}

std::optional<ScriptLine> parseScriptLine(const QString& text, bool inWindow, QString& error) {
    ScriptLine line;
    line.text = text.trimmed();
    if (line.text.startsWith(u'-')) {
        line.mayFail = true;
        line.text = line.text.mid(1).trimmed();
    }
    const QString normal = normalizeLine(line.text);
    const QString name = line.name = normal.section(u' ', 0, 0);
    const VerbInfo* info = verbInfo(name);
    if (info == nullptr) {
        error = QStringLiteral("`%1` is not a verb; `stopline --batch --help` lists them").arg(name);
        if (const QString meant = closestWord(name, verbNames() + verbAliases()); !meant.isEmpty()) {
            error += QStringLiteral(". Did you mean `%1`?").arg(meant);
        }
        return std::nullopt;
    }
    if (info->inWindow && !inWindow) {
        error = QStringLiteral("`%1` needs the window: use --session-script instead of --batch").arg(name);
        return std::nullopt;
    }
    line.verb = info->verb;
    line.rest = normal.mid(name.size()).trimmed();
    if (info->waits && !takeWithin(line)) {
        error = QStringLiteral("`within` needs a number of seconds");
        return std::nullopt;
    }
    line.words = splitWords(line.rest);
    const qsizetype count = line.words.size();
    if (count < info->least || (info->most >= 0 && count > info->most)) {
        error = QStringLiteral("usage: %1").arg(QString::fromUtf8(info->usage));
        return std::nullopt;
    }
    return line;
}

Script parseScript(const QString& text, bool inWindow) {
    Script script;
    int number = 0;
    static const QRegularExpression lineEnd(QStringLiteral("\r\n|\r|\n"));
    for (const QString& raw : text.mid(text.startsWith(QChar::ByteOrderMark) ? 1 : 0).split(lineEnd)) {
        ++number;
        const QString trimmed = raw.trimmed();
        if (trimmed.isEmpty() || trimmed.startsWith(u'#')) {
            continue;
        }
        QString error;
        if (auto line = parseScriptLine(trimmed, inWindow, error)) {
            line->number = number;
            script.lines << *line;
        } else {
            script.errors.append({number, error});
        }
    }
    return script;
}

QString verbHelp(const QString& name) {
    const VerbInfo* info = verbInfo(normalizeLine(name).section(u' ', 0, 0));
    return info == nullptr ? QString()
                           : QStringLiteral("%1\n        %2").arg(QString::fromUtf8(info->usage), QString::fromUtf8(info->help));
}

QStringList verbNames() {
    QStringList names;
    for (const VerbInfo& info : kVerbs) {
        if (!info.inWindow) {
            names << QString::fromLatin1(info.name);
        }
    }
    return names;
}

QString scriptHelp() {
    QString text = QStringLiteral(
        "A script has one verb per line. # starts a comment. A line that starts with - may fail.\n"
        "\"within SECONDS\" at the end of a line limits its wait (default 60 s, or --wait).\n"
        "RANKS is all, 3, 0-3,7 or a group. The default is the focus.\n"
        "gdb's b, c, n, next, s, finish, p, bt, r, d, f, l, q and exit work too.\n"
        "Exit codes: 0 success, 1 a verb failed, 2 invalid script, 3 a wait timed out. `quit CODE` exits with CODE.\n"
        "A job that does not start fails the script, unless its `run` line may fail.\n"
        "Addresses are printed as 0x… and files by their base names, unless --verbose is given.\n\n");
    for (const VerbInfo& info : kVerbs) {
        text += QStringLiteral("  %1\n        %2%3\n")
                    .arg(QString::fromUtf8(info.usage), QString::fromUtf8(info.help),
                         info.inWindow ? QStringLiteral(" (only with --session-script)") : QString());
    }
    return text;
}

} // namespace stopline::app
