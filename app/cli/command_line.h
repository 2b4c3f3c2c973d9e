// The command line of stopline, both forms: `stopline -n 4 ./app args` and `stopline mpirun -n 4 … ./app
// args`.
#pragma once

#include "replay/analyses/explain/explain_request.h"
#include "replay/debugger/session/api/uses.h"
#include "app/cli/check_options.h"
#include "app/cli/serve_options.h"
#include "replay/analyses/comparison/options.h"
#include "replay/debugger/rewind/rewind_settings.h"
#include "replay/debugger/job/launch/external_ranks.h"
#include "replay/debugger/job/recorder/flight_options.h"
#include "replay/debugger/job/launch/replay_launch.h"

#include <QString>
#include <QStringList>

#include <chrono>

namespace stopline::app {

enum class RunMode {
    Window,
    Batch,   ///< --batch: no window, no display needed
    Record,  ///< record: run a job without a debugger, into `recordFile`
    Replay,  ///< replay: run one rank of `openFile` alone, or record it again with a data log
    Verify,  ///< verify: compare the replay of each rank of `openFile` with its stored hashes
    Info,    ///< info: print what `openFile` holds
    Diff,    ///< diff: compare `openFile` with the reference of `comparison`
    Export,  ///< export: `openFile` in `exportFormat` to `exportTo`
    Doctor,  ///< doctor: check the installation and `launch`
    Check,   ///< check: run `launch` with all checks and report the findings
    Explain, ///< explain: find the cause of the failure of `launch` or `openFile`
    EachJob, ///< a launcher that the command of --each-job has started, with its words in `launch.command`
    Dap,     ///< dap: serve an editor on standard input and output
    Serve,   ///< serve: keep a run in the background
    Do,      ///< do: send verbs to a served run
    Join,    ///< join: a prompt for a served run
    Runs,    ///< runs: list the served runs
    Mcp,     ///< mcp: serve a coding assistant on standard input and output
    Print,   ///< `text` is all there is to do: help, version
    ScriptHelp, ///< --batch --help: list the verbs
    Invalid, ///< `text` says what is wrong and the remedy
    Demo,      ///< demo: build the demo that `text` names, and open it
    BuildDemo, ///< demo --build-only
    SelfTest,  ///< doctor --self-test: a job of our own, with the launcher of `launch`
};

enum class ColourStyle { System, Light, Dark };

struct CommandLine {
    RunMode mode = RunMode::Window;
    QString text;
    QStringList notes; ///< Sentences about words that may not do what the user has meant.
    replay::LaunchSpec launch; ///< empty program and command: nothing given, the window asks
    QString openFile;     ///< recording to be shown, told about or exported
    std::optional<replay::ExternalRanks> external; ///< of attach and cores
    QString recordFile;   ///< of record
    int untilFail = 0;    ///< of record: runs until one fails, at most so many; 0: one run, whatever comes of it
    int hangSeconds = 60; ///< of record: no event for so long is a failure; only with untilFail
    quint64 jitter = 0;   ///< of record: seed of delays; 0: none
    bool findRaces = false; ///< of record: --order=racing
    bool fixedAddresses = false; ///< of record: no address is chosen at random
    QString exportFormat; ///< "chrome", "otf2" or "stripped"
    QString exportTo;
    QString scriptFile;        ///< of --batch or --session-script; "-" is stdin
    QString screenshotDirectory;
    QString screenshotFile; ///< window only: save a picture of it and quit
    QString debugLog;       ///< empty: none
    QString transcript;     ///< batch: write the text here instead of to stdout
    ColourStyle style = ColourStyle::System;
    bool styleGiven = false;
    bool prompt = false; ///< of Batch: --cli, in place of a script
    bool json = false;   ///< of Batch: one JSON object per verb; of Diff: the report as JSON
    bool verbose = false;
    bool stopAtStart = false;
    bool runAtOnce = false;
    quint64 historyEvents = replay::kDefaultHistoryEvents; ///< see JobApi::setHistoryEvents()
    std::optional<quint64> historyBytes;
    replay::ReplayBy replayBy = replay::ReplayBy::Source;  ///< see JobApi::setReplayBy()
    CheckOptions check;
    ServeOptions serve;
    replay::ExplainRequest explain;
    bool consents = false;  ///< --yes
    bool secondJobs = true; ///< `explain` may start them
    compare::Options comparison;
    replay::RewindSettings rewind;
    replay::AloneOptions alone; ///< of open and replay
    replay::LauncherChoice replayLauncher; ///< of open and replay
    std::optional<replay::FlightOptions> flight; ///< of record: --last
    std::optional<replay::ExtractionOptions> extraction; ///< of replay: -o without --data
    bool recordData = false;    ///< of record and replay: --data=all
    bool eachJob = false;       ///< of check and record: `launch.command` starts the jobs
    QString chosenJob;          ///< of the debugger: the number or a text of that job of `launch.command`
    std::chrono::seconds wait{60}; ///< default bound of every wait in a script

    [[nodiscard]] bool hasProgram() const { return !launch.program.isEmpty() || !launch.command.isEmpty(); }
};

/// `arguments` without the program's own name. Never exits and prints nothing itself. Everything from the
/// first word that is not an option of Stopline's belongs to the program (or to the launcher, when that word
/// names one).
[[nodiscard]] CommandLine parseCommandLine(const QStringList& arguments);

/// `attach PID…` or `cores PROGRAM CORE…`
[[nodiscard]] Result<replay::ExternalRanks> readExternal(const QStringList& words);

/// True for the base names of MPI launchers whose own command line may be given: mpirun, mpiexec, srun, …
[[nodiscard]] bool isLauncherName(const QString& word);

} // namespace stopline::app
