#include "app/cli/command_table.h"

#include "app/cli/check_options.h"
#include "app/cli/consent_option.h"
#include "app/cli/debug_log_option.h"
#include "app/cli/debugger_options.h"
#include "app/cli/diff_options.h"
#include "app/cli/each_job_options.h"
#include "app/cli/explain_options.h"
#include "app/cli/flight_options.h"
#include "app/cli/guide_commands.h"
#include "app/cli/history_options.h"
#include "app/cli/launch_options.h"
#include "app/cli/rewind_options.h"
#include "app/cli/serve_command_line.h"

#include <algorithm>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

using OptionList = QList<QCommandLineOption>;

QCommandLineOption helpOption() {
    return QCommandLineOption({u"h"_s, u"help"_s}, u"Show this text."_s);
}

OptionGroup generalGroup(const OptionList& more = {}) {
    return {u"General"_s, more + OptionList{helpOption()}};
}

OptionGroup launchGroup(const OptionList& more = {}) {
    return {u"Starting the job"_s, LaunchOptions().ofJob() + more};
}

OptionGroup traceGroup(const OptionList& more = {}) {
    return {u"Recording"_s, more + LaunchOptions().ofTrace()};
}

OptionGroup comparisonGroup(const OptionList& more) {
    return {u"Comparing with a good run"_s, more + diffOptions()};
}

OptionGroup replayLauncherGroup(const OptionList& more = {}) {
    const LaunchOptions launch;
    return {u"Replaying the whole job"_s, more + OptionList{launch.launcher, launch.launcherArgs}};
}

/// The groups that all forms of the debugger have come around its own.
QList<OptionGroup> debuggerGroups(const QList<OptionGroup>& first, const QList<OptionGroup>& last = {},
                                  const OptionList& general = {}) {
    const DebuggerOptions options;
    return first +
           QList<OptionGroup>{{u"Prompt and scripts"_s, options.ofScripts()},
                              {u"Window"_s, options.ofWindow() + OptionList{servedWindowOption()}}} +
           last + QList{generalGroup(OptionList{consentOption(), debugLogOption()} + general)};
}

QList<OptionGroup> historyGroups() {
    const DebuggerOptions options;
    return {{u"Going back"_s, rewindOptions() + OptionList{options.replayBy}},
            {u"Memory and disk limits"_s,
             budgetOptions() + OptionList{options.historyEvents, options.historySize}},
            comparisonGroup({referenceOption(), noSecondJobsOption()})};
}

QCommandLineOption outputOption(const QString& text, const QString& otherwise = {}) {
    return {{u"o"_s, u"output"_s}, text, u"file"_s, otherwise};
}

QCommandLineOption dataOption() {
    return {u"data"_s,
            u"With all, store the contents of all messages, so that one rank can run alone and runs can be "
            u"compared."_s,
            u"none|all"_s, u"none"_s};
}

Subcommand explainEntry() {
    return {.name = u"explain"_s,
            .task = u"Find a bug automatically"_s,
            .operands = u"JOB|FILE"_s,
            .summary = u"find the cause of a hang, crash or wrong number"_s,
            .paragraphs =
                {u"Runs a job or replays a recording, and finds the cause of its hang, crash, NaN or "
                 u"wrong result."_s,
                 u"The exit code is 0 without a symptom, 1 with one, and 2 if the search could not run, "
                 u"could not decide or was interrupted."_s},
            .examples = {u"-n 4 ./app args"_s, u"run.stopline"_s, u"--reference good.stopline -n 4 ./app"_s,
                         u"--number 'energy =' -n 4 ./app"_s},
            .groups = {{u"Search and report"_s, ExplainOptions::ofSearch()},
                       comparisonGroup(ExplainOptions::ofReference()),
                       launchGroup(),
                       traceGroup(),
                       {u"Memory and disk limits"_s, budgetOptions()},
                       generalGroup({consentOption(), debugLogOption()})}};
}

Subcommand checkEntry() {
    return {
        .name = u"check"_s,
        .task = u"Find a bug automatically"_s,
        .operands = u"JOB"_s,
        .summary = u"report deadlocks, misuse of MPI and memory errors"_s,
        .paragraphs = {u"Runs a job and reports deadlocks, mismatches, misused buffers, leaks and harmful "
                       u"races."_s,
                       u"The exit code is 0 for a clean run, 1 for errors or warnings, and 2 if the check "
                       u"could not run."_s},
        .examples = {u"-n 4 ./app args"_s, u"--memory -n 4 ./app"_s,
                     u"--timeout 600 --html report.html mpirun -n 16 ./app"_s, u"--each-job ctest -j 4"_s},
        .groups = {{u"Checks"_s, CheckOptions::ofChecks() + OptionList{debugBuildOption()}},
                   {u"Report"_s, CheckOptions::ofReport()},
                   launchGroup({eachJobOption()}),
                   traceGroup(),
                   {u"Limits of --memory and --threads"_s, budgetOptions()},
                   generalGroup({consentOption(), debugLogOption()})}};
}

Subcommand diffEntry() {
    return {
        .name = u"diff"_s,
        .task = u"Find a bug automatically"_s,
        .operands = u"GOOD BAD"_s,
        .summary = u"find the first difference between two runs"_s,
        .paragraphs = {u"Finds the causally first call or value in which a bad run differs from a good one. "
                       u"GOOD and BAD are recordings made with `stopline record --data=all`."_s,
                       u"The exit code is 0 if the runs agree, 1 if they differ, and 2 if they could not be "
                       u"compared."_s},
        .examples = {u"good.stopline bad.stopline"_s, u"--rtol 1e-9 good.stopline bad.stopline"_s},
        .groups = {{u"Comparison"_s, diffOptions()},
                   generalGroup({{u"json"_s, u"Print the result as one JSON object."_s}})}};
}

Subcommand attachEntry() {
    return {
        .name = u"attach"_s,
        .task = u"Inspect a job that was started without Stopline"_s,
        .operands = u"PID…|JOB.STEP"_s,
        .summary = u"attach to a launcher's ranks or a Slurm step"_s,
        .paragraphs = {u"Attaches to a running job. Give the pid of mpirun or mpiexec for its ranks on this "
                       u"host, or a Slurm step for its ranks on all hosts."_s,
                       u"An attached job has stacks and variables, but no message history, so it cannot "
                       u"go back. Quitting detaches, and the job continues."_s},
        .examples = {u"12345"_s, u"--cli 4711.0"_s},
        .groups = debuggerGroups({})};
}

Subcommand coresEntry() {
    return {.name = u"cores"_s,
            .task = u"Inspect a job that was started without Stopline"_s,
            .operands = u"PROGRAM CORE…"_s,
            .summary = u"open core files as ranks"_s,
            .paragraphs = {u"Opens the core files of a job as its ranks. They have stacks and variables, but "
                           u"no message history."_s},
            .examples = {u"./app core.*"_s, u"--cli ./app core.*"_s},
            .groups = debuggerGroups({})};
}

OptionList rareFailureOptions() {
    return {{u"until-fail"_s,
             u"Repeat the job up to this many times, until a rank fails or hangs. Keep the recording of that "
             u"run."_s,
             u"runs"_s},
            {u"hang"_s,
             u"With --until-fail, treat this time without an MPI call as a hang (default 60). With --last or "
             u"--history, save such a job and end it."_s,
             u"seconds"_s, u"60"_s},
            {u"jitter"_s,
             u"Delay one call in eight by 1 µs to 4 ms (half a millisecond on average) to provoke rare "
             u"message orders. Each further run uses the next seed."_s,
             u"seed|random"_s}};
}

Subcommand recordEntry() {
    const OptionList contents{
        outputOption(u"File to write (default run.stopline)."_s, u"run.stopline"_s),
        dataOption(),
        {u"order"_s,
         u"Wildcard matches that replay enforces: all (default), or only those found to race during the run. "
         u"racing needs all ranks on one host."_s,
         u"all|racing"_s, u"all"_s},
        {u"fixed-addresses"_s,
         u"Disable address randomisation, as a replay does. Use this if the program's behaviour depends on "
         u"addresses. --data=all, --last and --history imply it."_s}};
    return {
        .name = u"record"_s,
        .task = u"Record a job, and debug it later"_s,
        .operands = u"JOB"_s,
        .summary = u"run a job without gdb, and save its recording"_s,
        .paragraphs = {u"Runs a job without gdb and records the MPI calls of all ranks in one file. Input, "
                       u"output and exit code are the job's."_s,
                       u"Ctrl+C ends the job and writes the file."_s},
        .examples = {u"-o run.stopline mpirun -n 16 ./app args"_s,
                     u"--until-fail 500 --jitter random -n 4 ./app"_s, u"--last 60s srun ./app"_s,
                     u"--history 2T srun ./app"_s, u"--each-job ./job.sh"_s},
        .groups = {launchGroup({eachJobOption()}),
                   traceGroup(contents),
                   {u"Catching a rare failure"_s, rareFailureOptions()},
                   {u"Keeping the end of a long job (flight recorder)"_s, flightOptions()},
                   {u"Keeping all of a long job"_s, historyOptions()},
                   generalGroup({debugLogOption()})}};
}

Subcommand openEntry() {
    return {.name = u"open"_s,
            .task = u"Record a job, and debug it later"_s,
            .operands = u"FILE"_s,
            .summary = u"view a recording, and replay it in the debugger"_s,
            .paragraphs = {u"Shows a recording in the debugger. A replay runs the recorded command again and "
                           u"reproduces the order of its messages."_s},
            .examples = {u"run.stopline"_s, u"--cli run.stopline"_s, u"run.stopline --rank 3"_s},
            .groups = debuggerGroups({replayLauncherGroup({DebuggerOptions().stopAtStart}),
                                      {u"Flight recordings"_s, {fromSaveOption()}},
                                      {u"Replaying one rank"_s, aloneOptions()}},
                                     historyGroups())};
}

Subcommand replayEntry() {
    const QCommandLineOption under(u"under"_s, u"With --rank, run the program under this tool."_s,
                                   u"command"_s);
    return {.name = u"replay"_s,
            .task = u"Record a job, and debug it later"_s,
            .operands = u"FILE"_s,
            .summary = u"extract a part of a history, run one rank alone, or add a data log"_s,
            .paragraphs =
                {u"Replays a part of the history that `stopline record --history` has kept, and writes a "
                 u"flight recording of some ranks."_s,
                 u"Or runs one rank of a recording alone, from the data log that `stopline record "
                 u"--data=all` has stored. Or replays the whole job to add such a log."_s},
            .examples = {u"run.stopline --at 3h10m --last 60s --save 13 -o part.stopline"_s,
                         u"run.stopline --launcher srun -o part.stopline"_s, u"run.stopline --rank 3"_s,
                         u"run.stopline --rank 3 --under 'valgrind -q'"_s,
                         u"run.stopline --data=all -o full.stopline"_s},
            .groups = {{u"Extracting a part of a history"_s, extractionOptions()},
                       {u"Replaying one rank"_s, aloneOptions() + OptionList{under}},
                       replayLauncherGroup({dataOption(), outputOption(u"The new recording."_s)}),
                       generalGroup({consentOption(), debugLogOption()})}};
}

Subcommand verifyEntry() {
    OptionList options = aloneOptions();
    options.last().setFlags(QCommandLineOption::HiddenFromHelp); // a verification always ignores the sends
    return {
        .name = u"verify"_s,
        .task = u"Record a job, and debug it later"_s,
        .operands = u"FILE"_s,
        .summary = u"check that the ranks replay exactly"_s,
        .paragraphs =
            {u"Runs each rank of a recording alone, and compares its memory at MPI_Finalize with "
             u"the hashes that `stopline record --data=all` has stored. Sent data, output and files are compared too."_s,
             u"The exit code is 1 unless all ranks are verified."_s},
        .examples = {u"run.stopline"_s, u"run.stopline --rank 3"_s},
        .groups = {{u"Verifying one rank"_s, options}, generalGroup({consentOption(), debugLogOption()})}};
}

Subcommand infoEntry() {
    const QCommandLineOption events(
        u"history-events"_s,
        u"Number of most recent events to search for unmatched messages and races (default %1; 0 searches "
        u"all)."_s.arg(kInfoEvents),
        u"number"_s);
    return {.name = u"info"_s,
            .task = u"Record a job, and debug it later"_s,
            .operands = u"FILE"_s,
            .summary = u"summarise a recording"_s,
            .paragraphs = {u"Prints a summary of a recording. It runs no code from the file."_s},
            .examples = {u"run.stopline"_s},
            .groups = {generalGroup({events})}};
}

Subcommand exportEntry() {
    const QCommandLineOption format(
        u"format"_s,
        u"chrome: JSON for ui.perfetto.dev and chrome://tracing. otf2: an archive for tools such as Vampir "
        u"and "
        u"Scalasca. stripped: the recording without standard input, values of environment variables, file "
        u"contents and data logs."_s,
        u"chrome|otf2|stripped"_s);
    return {
        .name = u"export"_s,
        .task = u"Record a job, and debug it later"_s,
        .operands = u"FILE"_s,
        .summary = u"convert a recording for other tools"_s,
        .paragraphs = {u"Writes a recording in the format of another tool, or a copy for sharing. It "
                       u"needs --format and -o."_s},
        .examples = {u"--format chrome -o run.json run.stopline"_s},
        .groups = {{u"Output"_s, {format, outputOption(u"File to write, or directory to make (otf2)."_s)}},
                   generalGroup()}};
}

Subcommand serveEntry() {
    const DebuggerOptions options;
    const QCommandLineOption wait(
        u"wait"_s, u"Exit with code 3 if the run is not ready after this time (default 60). It goes on."_s,
        u"seconds"_s);
    return {
        .name = u"serve"_s,
        .task = u"Keep a run, and question it many times"_s,
        .operands = u"JOB|FILE"_s,
        .summary = u"start a debugging run in the background"_s,
        .paragraphs =
            {u"Starts a debugging run that outlives the terminal, and returns when it is ready for `stopline do`, `stopline join` and `stopline mcp`. It also takes `attach` and `cores` with their operands."_s,
             u"The run listens on a Unix socket that only you can use."_s},
        .examples = {u"-n 4 ./app args"_s, u"--name night run.stopline"_s},
        .groups = QList<OptionGroup>{{u"The run"_s, optionsOfServe() + OptionList{wait, options.verbose}},
                                     launchGroup({options.run}),
                                     traceGroup(),
                                     {u"Flight recordings"_s, {fromSaveOption()}},
                                     {u"Replaying one rank"_s, aloneOptions()}} +
                  historyGroups() + QList{generalGroup({consentOption(), debugLogOption()})}};
}

Subcommand doEntry() {
    return {
        .name = u"do"_s,
        .task = u"Keep a run, and question it many times"_s,
        .operands = u"VERB…"_s,
        .summary = u"perform verbs in a served run"_s,
        .paragraphs =
            {u"Performs each argument as a line of a script, and prints the answers. Ctrl+C cancels them. Put -- before verbs that begin with a minus sign."_s,
             u"The exit code is 0 after success, 1 if a verb failed, 2 for an invalid verb or a run that cannot be reached, and 3 if a wait timed out."_s},
        .examples = {u"run 'findings wait'"_s, u"--json 'origin u[3] rank 1'"_s, u"--answer 7 --page 2"_s,
                     u"quit"_s},
        .groups = {generalGroup(optionsOfDo())}};
}

Subcommand joinEntry() {
    return {
        .name = u"join"_s,
        .task = u"Keep a run, and question it many times"_s,
        .operands = u"[NAME]"_s,
        .summary = u"open a prompt for a served run"_s,
        .paragraphs =
            {u"Opens a prompt for a served run. After `leave`, Ctrl+D or a lost connection, the run goes on."_s},
        .examples = {},
        .groups = {generalGroup()}};
}

Subcommand runsEntry() {
    return {
        .name = u"runs"_s,
        .task = u"Keep a run, and question it many times"_s,
        .operands = u"[NAME]"_s,
        .summary = u"list the served runs"_s,
        .paragraphs = {u"Lists your served runs on this host, with their ranks and their latest requests."_s},
        .examples = {},
        .groups = {generalGroup()}};
}

Subcommand mcpEntry() {
    return {
        .name = u"mcp"_s,
        .task = u"Keep a run, and question it many times"_s,
        .operands = {},
        .summary = u"offer the served runs to a coding assistant"_s,
        .paragraphs =
            {u"Serves the Model Context Protocol on standard input and output. The assistant's client starts this command. Stopline itself calls no model."_s},
        .examples = {},
        .groups = {generalGroup()}};
}

Subcommand doctorEntry() {
    const QCommandLineOption selfTest(
        u"self-test"_s,
        u"In place of the checks, record, crash, restore and replay a small job of Stopline's own, with -n and the launcher."_s);
    return {
        .name = u"doctor"_s,
        .task = u"Setup and help"_s,
        .operands = u"[JOB]"_s,
        .summary = u"check the installation and the job"_s,
        .paragraphs = {u"Checks gdb, the launcher, the MPI library and its module, debug information, ptrace "
                       u"permission, slots, shared memory and the display. The program is not started."_s,
                       u"The exit code is 1 if there is a problem."_s},
        .examples = {QString(), u"mpirun -n 16 ./app"_s, u"--self-test -n 8 --launcher srun"_s},
        .groups = {launchGroup(), traceGroup(), generalGroup({selfTest})}};
}

Subcommand dapEntry() {
    return {
        .name = u"dap"_s,
        .task = u"Setup and help"_s,
        .operands = {},
        .summary = u"serve an editor, such as VS Code"_s,
        .paragraphs = {u"Serves the Debug Adapter Protocol on standard input and output. An editor starts "
                       u"this command, and its launch configuration names the program."_s},
        .examples = {},
        .groups = {generalGroup({debugLogOption()})}};
}

} // namespace

QString Subcommand::command() const {
    return u"stopline %1"_s.arg(name).trimmed();
}

QList<QCommandLineOption> Subcommand::options() const {
    OptionList all;
    for (const OptionGroup& group : groups) {
        all += group.options;
    }
    return all;
}

bool Subcommand::takesJob() const {
    return std::ranges::any_of(options(),
                               [](const QCommandLineOption& one) { return one.names().contains(u"n"); });
}

const Subcommand& debuggerCommand() {
    static const DebuggerOptions options;
    static const Subcommand debugger{
        .name = {},
        .task = {},
        .operands = u"[JOB]"_s,
        .summary = u"debug an MPI program and go back to any of its messages"_s,
        .paragraphs = {u"Stopline is a debugger for MPI programs that can go back to any message. It opens a "
                       u"window, unless you give --cli or --batch. Compile the program with -g; it needs no "
                       u"relinking."_s},
        .examples = {u"-n 4 ./app args"_s, u"mpirun -n 4 ./app args"_s, u"--cli -n 4 ./app"_s,
                     u"--batch script -n 4 ./app"_s, u"--job 1 ./job.sh"_s},
        .groups = debuggerGroups({launchGroup({chosenJobOption(), options.run, options.stopAtStart})},
                                 QList{traceGroup()} + historyGroups(), {options.version})};
    return debugger;
}

const QList<Subcommand>& subcommandTable() {
    static const QList<Subcommand> table{explainEntry(), checkEntry(),  diffEntry(),   recordEntry(),
                                         openEntry(),    replayEntry(), verifyEntry(), infoEntry(),
                                         exportEntry(),  attachEntry(), coresEntry(),  serveEntry(),
                                         doEntry(),      joinEntry(),   runsEntry(),   mcpEntry(),
                                         demoEntry(),    doctorEntry(), dapEntry(),    helpEntry()};
    return table;
}

const Subcommand* findSubcommand(const QString& name) {
    const auto found = std::ranges::find(subcommandTable(), name, &Subcommand::name);
    return found != subcommandTable().end() ? &*found : nullptr;
}

} // namespace stopline::app
