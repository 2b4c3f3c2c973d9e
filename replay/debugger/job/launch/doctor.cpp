#include "replay/debugger/job/launch/doctor.h"

#include "gdbmi/base/processor/processor.h"
#include "gdbmi/gdb/gdb_process.h"
#include "replay/debugger/job/launch/launch_plan.h"
#include "replay/debugger/job/launch/seeker_presence.h"
#include "replay/debugger/launcher/launcher_check.h"
#include "replay/debugger/launcher/launcher_start.h"
#include "replay/model/describe/signals.h"
#include "replay/model/describe/words.h"
#include "replay/protocol/host/agent_mapping.h"
#include "replay/protocol/host/container.h"
#include "replay/protocol/host/preload_plan.h"
#include "replay/protocol/launcher_variables.h"
#include "tracelib/format/control/verbs_fork.h"
#include "tracelib/format/each_job.h"
#include "tracelib/format/logs/check_log.h"
#include "tracelib/machine/machine.h"

#include <QDir>
#include <QFileInfo>
#include <QProcess>
#include <QRegularExpression>
#include <QStorageInfo>

#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

namespace stopline::replay {
namespace {

using namespace Qt::StringLiterals;

class Doctor {
  public:
    Doctor(const Installation& installation, const std::function<void(const Diagnosis&)>& report)
        : m_installation(installation), m_report(report) {}

    void examine(LaunchSpec spec) {
        const bool hasProgram = !spec.command.isEmpty() || !spec.program.isEmpty();
        if (!hasProgram) {
            spec.program = u"true"_s;
            spec.ranks = 1;
        }
        const LaunchCheck launch = checkLaunch(spec, m_installation);
        for (const agent::Obstacle& obstacle : launch.obstacles) {
            const QString subject =
                obstacle.code == u"root" ? u"launcher"_s : obstacle.code.section(u'-', 0, 0);
            say(Level::Problem, subject, obstacle.text, obstacle.remedy);
        }
        if (passed(u"gdb")) {
            checkGdb();
        }
        if (passed(u"gdb") && passed(u"ptrace")) {
            checkAttach();
        }
        if (passed(u"gdb") && passed(u"ptrace")) {
            checkCall();
            checkHardwareBreakpoint();
        }
        if (!launch.command) {
            say(Level::Problem, u"launcher"_s, launch.command.error().text,
                u"Correct the job's command line."_s);
        } else if (passed(u"launcher")) {
            checkLauncher(launch.command.value());
        }
        if (launch.command && hasProgram) {
            for (const agent::AppContext& context : launch.command.value().contexts) {
                checkCommand(context.program);
            }
        } else {
            say(Level::Skipped, u"program"_s,
                u"Add the job's command to check it: stopline doctor -n 4 ./app"_s);
            checkMpi({});
        }
        checkSharedMemory(launch.command ? std::max(launch.command.value().ranks(), 1) : 1);
        checkForking();
        checkSeeker();
        checkProcessor();
    }

  private:
    using Level = Diagnosis::Level;
    static constexpr int kPatienceSeconds = 30;

    struct Trial {
        int code = -1;
        QString output;
        bool killed = false; ///< `code` is then a signal
    };

    /// An empty `input` is a pipe that stays open.
    static Trial attempt(QProcess& process, const QString& program, const QStringList& arguments,
                         const QString& input = QProcess::nullDevice()) {
        process.setProcessChannelMode(QProcess::MergedChannels);
        process.setStandardInputFile(input);
        agent::startLauncher(process, program, arguments);
        if (!process.waitForStarted()) {
            return {-1, process.errorString()};
        }
        if (!process.waitForFinished(kPatienceSeconds * 1000)) {
            process.terminate();
            process.waitForFinished(3000);
            return {-1, u"no answer within %1 s"_s.arg(kPatienceSeconds)};
        }
        return {.code = process.exitCode(),
                .output = QString::fromLocal8Bit(process.readAll()).trimmed(),
                .killed = process.exitStatus() == QProcess::CrashExit};
    }

    [[nodiscard]] Trial gdb(const QStringList& arguments) const {
        QProcess process;
        return attempt(process, m_installation.gdb,
                       mi::GdbProcess::prepare(process, m_installation.gdb) +
                           QStringList{u"-nx"_s, u"-batch"_s, u"-iex"_s, u"set auto-solib-add off"_s,
                                       u"-iex"_s, u"set auto-load no"_s} +
                           arguments);
    }

    void say(Level level, const QString& subject, const QString& text, const QString& remedy = {}) {
        if (level == Level::Problem) {
            m_failed << subject;
        }
        m_report({level, subject, text, remedy});
    }

    void say(const QString& subject, const agent::FaultText& fault) {
        say(Level::Problem, subject, QString::fromStdString(fault.text),
            QString::fromStdString(fault.remedy));
    }

    [[nodiscard]] bool passed(QStringView subject) const { return !m_failed.contains(subject); }

    void checkGdb() {
        constexpr int kFirstWithMi3 = 9;
        const Trial trial = gdb({u"-ex"_s, u"show version"_s, u"-ex"_s, u"python import gdb.printing"_s});
        const auto version = QRegularExpression(uR"(GNU gdb (?:\(.*\))?\D*(\d+)\..*)"_s).match(trial.output);
        const QString remedy =
            u"Install a current gdb (Debian or conda-forge: gdb), or name one in STOPLINE_GDB."_s;
        if (!version.hasMatch()) {
            say(Level::Problem, u"gdb"_s,
                u"\"%1\" does not run as gdb. %2"_s.arg(m_installation.gdb, trial.output), remedy);
        } else if (version.captured(1).toInt() < kFirstWithMi3) {
            say(Level::Problem, u"gdb"_s,
                u"%1 is too old: it lacks GDB/MI version 3."_s.arg(version.captured()), remedy);
        } else if (trial.code != 0) {
            say(Level::Warning, u"gdb"_s,
                u"%1 has no working Python, so C++ containers print raw."_s.arg(version.captured()), remedy);
        } else {
            say(Level::Ok, u"gdb"_s, version.captured());
        }
    }

    /// The test process is gdb's sibling, as a rank is.
    [[nodiscard]] Trial attachedGdb(const QStringList& arguments) const {
        QProcess target;
        target.setChildProcessModifier([] { ::prctl(PR_SET_PTRACER, ::getppid(), 0, 0, 0); });
        target.start(u"/bin/sh"_s, {u"-c"_s, u"echo; read line"_s});
        target.waitForReadyRead();
        Trial trial = gdb(QStringList{u"-ex"_s, u"attach %1"_s.arg(target.processId())} + arguments);
        target.kill();
        target.waitForFinished();
        return trial;
    }

    void checkCall() {
        const QString subject = u"function calls"_s;
        const Trial trial = attachedGdb({u"-iex"_s, u"set debug-file-directory /nonexistent"_s, u"-iex"_s,
                                         u"set print inferior-events off"_s, u"-ex"_s,
                                         u"sharedlibrary /libc[-.]"_s, u"-ex"_s, u"print (int)abs(-42)"_s});
        if (trial.code == 0 && trial.output.contains(u"$1 = 42")) {
            say(Level::Ok, subject, u"gdb can call a function in a process."_s);
        } else if (trial.output.contains(u"No symbol")) {
            say(Level::Skipped, subject, u"The check needs a dynamically linked /bin/sh."_s);
        } else {
            say(Level::Problem, subject,
                u"gdb cannot call a function in an expression or a condition: %1"_s.arg(
                    trial.output.section(u'\n', -1)),
                u"Install gdb 14 or later (conda-forge: gdb), and name it in STOPLINE_GDB."_s);
        }
    }

    /// Some sandboxes accept a hardware breakpoint and never fire it. The trial's shell then runs to its end.
    void checkHardwareBreakpoint() {
        constexpr int kFired = 40;
        constexpr int kMissed = 41;
        constexpr int kRefused = 42;
        const QStringList commands{u"set confirm off"_s,
                                   u"set startup-with-shell off"_s,
                                   u"set disable-randomization off"_s,
                                   u"set debug-file-directory /nonexistent"_s,
                                   u"set $outcome = %1"_s.arg(kRefused),
                                   u"starti"_s,
                                   u"hbreak *$pc if ($outcome = %1)"_s.arg(kFired),
                                   u"jump *$pc"_s,
                                   u"quit $_isvoid($_exitcode) ? $outcome : %1"_s.arg(kMissed)};
        QStringList arguments;
        for (const QString& command : commands) {
            arguments << u"-ex"_s << command;
        }
        const Trial trial = gdb(arguments << u"--args"_s << u"/bin/sh"_s << u"-c"_s << u":"_s);
        const QString subject = u"hardware breakpoints"_s;
        const QString remedy =
            u"`watch`, `origin`, reverse steps and other searches need them. Run outside the sandbox or emulator."_s;
        if (trial.code == kFired) {
            say(Level::Ok, subject, u"A process stops at one."_s);
        } else if (trial.code == kMissed) {
            say(Level::Warning, subject, u"This host accepts one, but it never fires."_s, remedy);
        } else {
            say(Level::Warning, subject, u"gdb cannot set one: %1"_s.arg(trial.output.section(u'\n', -1)),
                remedy);
        }
    }

    void checkAttach() {
        const Trial trial = attachedGdb({});
        if (trial.code == 0) {
            say(Level::Ok, u"ptrace"_s, u"gdb can attach to a process."_s);
        } else if (const auto obstacle = agent::explainAttachFailure(trial.output, -1)) {
            say(Level::Problem, u"ptrace"_s, obstacle->text, obstacle->remedy);
        } else {
            say(Level::Problem, u"ptrace"_s, u"gdb failed to attach: %1"_s.arg(trial.output),
                u"Name another gdb in STOPLINE_GDB."_s);
        }
    }

    /// Starts `env` in place of each program. That tests the options and slots, and shows a rank's
    /// environment.
    void checkLauncher(agent::LauncherCommand command) {
        say(Level::Ok, u"launcher"_s,
            QString::fromStdString(agent::findExecutable(command.launcher.toStdString())));
        if (command.kind == agent::LauncherKind::Srun && !qEnvironmentVariableIsSet("SLURM_JOB_ID")) {
            say(Level::Skipped, u"slots"_s, u"srun would queue a job. Run the check inside an allocation."_s);
            return;
        }
        if (command.kind == agent::LauncherKind::Flux && !qEnvironmentVariableIsSet("FLUX_URI")) {
            say(Level::Skipped, u"slots"_s, u"flux would queue a job. Run the check inside an allocation."_s);
            return;
        }
        for (agent::AppContext& context : command.contexts) {
            context.program = QStringList{u"env"_s};
        }
        // Hydra can die of SIGPIPE when it passes the end of its input to processes that have exited.
        QProcess process;
        Trial trial = attempt(process, command.launcher, agent::withoutAgent(command).mid(1), QString());
        if (trial.code != 0) {
            const auto [text, remedy] = explainLauncherFailure(
                trial.output.remove(QRegularExpression(uR"((?m)^\w+=.*\n?)"_s)), trial.code);
            say(Level::Problem, u"slots"_s, text, remedy);
            return;
        }
        say(Level::Ok, u"slots"_s, u"The launcher starts the requested processes."_s);
        checkPlaces(command, trial.output);
        // The agent's checks recognise the launcher by these variables.
        const QRegularExpression marks(
            uR"(\b(OMPI_COMM_WORLD_RANK|OMPI_VERSION|PMI_RANK|HYDI_CONTROL_FD|PALS_RANKID|LD_LIBRARY_PATH)=(.*))"_s);
        for (const auto& match : marks.globalMatch(trial.output)) {
            qputenv(qPrintable(match.captured(1)), match.captured(2).toLocal8Bit());
        }
    }

    /// `variables` is the output of `env` in the ranks.
    void checkPlaces(const agent::LauncherCommand& command, const QString& variables) {
        const auto isSet = [&variables](const char* name) {
            return variables.contains(
                QRegularExpression(uR"((?m)^[^=\n]*\b%1=\d)"_s.arg(QLatin1StringView(name))));
        };
        if (std::ranges::none_of(agent::kRankVariables, isSet)) {
            say(Level::Problem, u"ranks"_s, u"The launcher does not tell its processes their ranks."_s,
                u"Use the mpirun of Open MPI or MPICH, srun, flux run or the mpiexec of PALS."_s);
        } else if (command.kind == agent::LauncherKind::Pals && command.ranks() == 0 &&
                   !isSet("PALS_NRANKS") && std::ranges::none_of(agent::kSizeVariables, isSet)) {
            say(Level::Problem, u"ranks"_s, u"PALS does not tell the number of ranks."_s,
                u"Give it to mpiexec with -n."_s);
        }
    }

    void checkCommand(const QStringList& words) {
        std::vector<std::string> command;
        for (const QString& word : words) {
            command.push_back(word.toStdString());
        }
        const std::vector<std::string> container = agent::containerPrefix(command);
        agent::ProgramInfo program;
        if (const auto fault = agent::checkProgram(command.at(container.size()), program)) {
            say(u"program"_s, *fault);
            return;
        }
        program.arguments.assign(command.begin() + std::ssize(container) + 1, command.end());
        checkProgram(program);
        if (!container.empty() && !m_module.empty()) {
            checkContainer(container);
        }
    }

    /// Runs a shell in place of the program.
    void checkContainer(std::vector<std::string> command) {
        QProcessEnvironment environment = QProcessEnvironment::systemEnvironment();
        for (const std::string& entry :
             agent::containerVariables(command, {m_module.substr(0, m_module.rfind('/'))})) {
            const QString text = QString::fromStdString(entry);
            environment.insert(text.section(u'=', 0, 0), text.section(u'=', 1));
        }
        environment.insert(u"LD_PRELOAD"_s, QString::fromStdString(agent::preloadName(m_module)));
        std::ranges::move(agent::containerProbe(), std::back_inserter(command));
        QStringList words;
        for (const std::string& word : command) {
            words << QString::fromStdString(word);
        }
        QProcess process;
        process.setProcessEnvironment(environment);
        const Trial trial = attempt(process, words.first(), words.mid(1));
        if (const auto fault = agent::containerFault(trial.output.toStdString(), m_module)) {
            say(u"container"_s, *fault);
        } else {
            say(Level::Ok, u"container"_s, u"It loads the module and shares the host's processes."_s);
        }
    }

    void checkProgram(const agent::ProgramInfo& program) {
        const QString path = QString::fromStdString(program.path);
        say(Level::Ok, u"program"_s, path);
        checkMpi(program);
        if (!program.elf || !passed(u"gdb")) {
            say(Level::Skipped, u"debug information"_s,
                program.elf ? u"The check needs gdb."_s : u"%1 is a script."_s.arg(path));
        } else if (QFileInfo(path).fileName().startsWith(u"python")) {
            say(Level::Skipped, u"debug information"_s, u"%1 is an interpreter."_s.arg(path));
        } else if (gdb({u"-ex"_s, u"info line main"_s, u"--se=%1"_s.arg(path)})
                       .output.contains(QRegularExpression(uR"(Line \d+ of)"_s))) {
            say(Level::Ok, u"debug information"_s, u"%1 has line information."_s.arg(path));
        } else {
            say(Level::Warning, u"debug information"_s, u"%1 has no line information."_s.arg(path),
                u"Compile it with -g to see source lines and variables; messages and stoplines work without."_s);
        }
    }

    void checkMpi(const agent::ProgramInfo& program) {
        agent::PreloadPlan plan;
        const auto fault = agent::planPreload(program, m_installation.libraryDirectory.toStdString(), plan);
        m_module = fault ? std::string() : plan.module;
        if (fault && plan.module.empty()) {
            say(fault->code == "mpi-choice" ? u"MPI module"_s : u"libraries"_s, *fault);
            return;
        }
        if (const auto notice = agent::mpiNotice(plan.mpi, program.path)) {
            say(u"MPI library"_s, *notice);
        } else if (!plan.mpiPath.empty()) {
            say(Level::Ok, u"MPI library"_s, QString::fromStdString(plan.mpiPath));
        } else if (program.elf) {
            say(Level::Warning, u"MPI library"_s, u"The program is not linked with MPI."_s,
                u"Build it with mpicc, unless it loads MPI later, as Python does."_s);
        }
        if (fault) {
            say(u"MPI module"_s, *fault);
        } else {
            say(Level::Ok, u"MPI module"_s, QString::fromStdString(plan.module));
            checkPreloading();
        }
    }

    /// Starts a shell with each set of libraries that Stopline preloads.
    void checkPreloading() {
        const QString subject = u"preloading"_s;
        const QDir folder(m_installation.libraryDirectory);
        const QString module = QString::fromStdString(m_module);
        const QList<QStringList> sets{{module},
                                      {module, folder.filePath(QLatin1StringView(trace::kCheckLibrary))},
                                      {folder.filePath(QLatin1StringView(jobs::kLibrary))},
                                      {folder.filePath(u"libstopline-gdb.so"_s)}};
        for (const QStringList& libraries : sets) {
            if (const QString failure = failureWithPreloaded(libraries); !failure.isEmpty()) {
                say(Level::Problem, subject,
                    u"A process does not run with %1 preloaded: %2."_s.arg(libraries.join(u" and "), failure),
                    u"The fault is not in your program. Unset LD_PRELOAD if it is set, or install Stopline "
                    u"again. "
                    "If neither helps, report it with the output of `ldd --version`."_s);
                return;
            }
        }
        say(Level::Ok, subject, u"A process runs with each of Stopline's libraries."_s);
    }

    /// Empty if the shell runs. As in a rank, the user's own preloaded libraries come last.
    static QString failureWithPreloaded(const QStringList& libraries) {
        QProcessEnvironment environment = QProcessEnvironment::systemEnvironment();
        QStringList names;
        for (const QString& library : libraries) {
            if (!QFileInfo(library).isReadable()) {
                return u"%1 is missing or unreadable"_s.arg(QFileInfo(library).fileName());
            }
            names << QString::fromStdString(agent::preloadName(library.toStdString()));
        }
        environment.insert(u"LD_PRELOAD"_s, names.join(u':') + u':' + environment.value(u"LD_PRELOAD"_s));
        QProcess process;
        process.setProcessEnvironment(environment);
        process.setChildProcessModifier([] {
            const rlimit noCore{0, 0};
            ::setrlimit(RLIMIT_CORE, &noCore);
        });
        // The loader only warns of a library that it cannot load, so the shell lists those that it has.
        const Trial trial =
            attempt(process, u"/bin/sh"_s,
                    {u"-c"_s, u"while read -r line; do echo \"$line\"; done </proc/self/maps"_s});
        const auto isMapped = [&trial](const QString& library) {
            return trial.output.contains(QFileInfo(library).canonicalFilePath() + u'\n');
        };
        if (trial.killed) {
            return u"it was "_s + killedText(trial.code);
        }
        if (trial.code != 0 || !std::ranges::all_of(libraries, isMapped)) {
            return u"it has ended with code %1 and said \"%2\""_s.arg(trial.code)
                .arg(trial.output.section(u'\n', 0, 0));
        }
        return {};
    }

    void checkSharedMemory(int ranks) {
        constexpr qint64 kSegmentBytes = qint64{4} << 20; // Open MPI 4's default per rank
        const QString subject = u"shared memory"_s;
        const QString directory = u"/dev/shm"_s;
        const qint64 available =
            QFileInfo(directory).isWritable() ? QStorageInfo(directory).bytesAvailable() : 0;
        const QString text =
            u"%1 has %2 available."_s.arg(directory, bytesText(std::max<qint64>(available, 0)));
        if (const auto fault = agent::Mapping().create(m_installation.mapDirectory.toStdString(), 0)) {
            say(subject, *fault);
        } else if (available < ranks * kSegmentBytes) {
            say(Level::Warning, subject,
                text + u" MPI needs about %1 for this job."_s.arg(bytesText(ranks * kSegmentBytes)),
                u"Remove the files of old jobs there. In a container, raise --shm-size."_s);
        } else {
            say(Level::Ok, subject, text);
        }
    }

    void checkForking() {
        const QString subject = u"checkpoints"_s;
        // libibverbs finds its devices in the same way.
        const QDir devices(qEnvironmentVariable("SYSFS_PATH", u"/sys"_s) + u"/class/infiniband_verbs"_s,
                           u"uverbs*"_s);
        if (trace::shadowCheckpointsRequested()) {
            say(Level::Ok, subject, u"A shadow replay takes them, as STOPLINE_SHADOW_CHECKPOINTS asks."_s);
        } else if (devices.entryList().isEmpty()) {
            say(Level::Ok, subject, u"The live ranks fork them: this host has no RDMA device."_s);
        } else if (trace::verbsCopyOnFork(0)) {
            say(Level::Ok, subject, u"The live ranks fork them: RDMA on this host has copy-on-fork."_s);
        } else {
            say(Level::Warning, subject,
                u"A shadow replay takes them: RDMA on this host lacks copy-on-fork."_s,
                u"The shadow repeats each rank's computation. Linux 5.13 with rdma-core 35 avoids that, and so does --rewind rerun."_s);
        }
    }

    void checkSeeker() {
        const QString subject = u"searches"_s;
        if (whyNoSeeker().isEmpty()) {
            say(Level::Ok, subject, u"stopline-seeker is installed."_s);
        } else if (!processor::kHasSeeker) {
            say(Level::Warning, subject,
                u"Stopline cannot search the past on %1. Reverse steps, `origin`, `values`, `verify`, `check "
                u"--memory`, "
                u"`check --threads` and the other searches are refused."_s.arg(
                    QLatin1StringView(machine::kProcessorName)),
                u"Stoplines, rollback and undo work. Searches need x86-64."_s);
        } else {
            say(Level::Warning, subject,
                u"Stopline is installed without stopline-seeker, so it refuses to search the past."_s,
                u"Stoplines, rollback and undo work. For searches, build with -DSTOPLINE_SEEKER=ON."_s);
        }
    }

    /// Lists what else the port to this processor lacks.
    void checkProcessor() {
        const QLatin1StringView name(machine::kProcessorName);
        if (!machine::kStepsInHandlers) {
            say(Level::Warning, u"deep check"_s, u"`check --deep` does not work on %1."_s.arg(name),
                u"The default checks work."_s);
        }
        if (!machine::kHasDetours) {
            say(Level::Warning, u"replays"_s,
                u"On %1, the data log lacks the order of atomic instructions and the readings of the cycle counter."_s
                    .arg(name),
                u"If a program has such instructions, Stopline says that its replays may differ."_s);
        }
        // The stack lies at the top of the address space.
        if (reinterpret_cast<std::uintptr_t>(__builtin_frame_address(0)) < machine::kWindowBlock) {
            say(Level::Problem, u"address space"_s,
                u"This kernel gives a process too few addresses for the fixed mappings of Stopline."_s,
                u"Use a kernel with at least 47 bits of virtual addresses."_s);
        }
    }

    const Installation& m_installation;
    const std::function<void(const Diagnosis&)>& m_report;
    QStringList m_failed;
    std::string m_module; ///< for the program that was checked last; empty: none
};

} // namespace

void diagnose(const LaunchSpec& spec, const Installation& installation,
              const std::function<void(const Diagnosis&)>& report) {
    for (const auto& [name, value] : spec.environment) {
        qputenv(qPrintable(name), value.toLocal8Bit());
    }
    if (!spec.workingDirectory.isEmpty()) {
        QDir::setCurrent(spec.workingDirectory);
    }
    Doctor(installation, report).examine(spec);
}

} // namespace stopline::replay
