#include "replay/debugger/job/launch/launch_plan.h"

#include "gdbmi/base/process/host_limits.h"
#include "replay/debugger/launcher/job_hosts.h"
#include "replay/debugger/launcher/job_script.h"
#include "replay/debugger/launcher/launcher.h"
#include "replay/debugger/launcher/launcher_check.h"
#include "replay/debugger/launcher/launcher_rewrite.h"
#include "replay/protocol/launcher_variables.h"
#include "replay/debugger/job/launch/launcher_keeper.h"
#include "replay/debugger/job/launch/signal_relay.h"

#include <QDir>
#include <QMap>
#include <QProcessEnvironment>
#include <QSysInfo>

#include <csignal>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

namespace stopline::replay {

namespace {

bool launchersAreDetached = false;

/// Asking a launcher for its version starts a process; once a launcher is enough.
agent::LauncherKind kindOf(const QString& launcher) {
    static QMap<QString, agent::LauncherKind> known;
    const auto it = known.constFind(launcher);
    if (it != known.constEnd()) {
        return *it;
    }
    agent::LauncherKind kind = agent::kindFromName(launcher);
    if (kind == agent::LauncherKind::Unknown) {
        kind = agent::detectLauncher(launcher);
    }
    if (kind != agent::LauncherKind::Unknown) {
        known.insert(launcher, kind);
    }
    return kind;
}

QProcessEnvironment jobEnvironment(const LaunchSpec& spec) {
    QProcessEnvironment environment = QProcessEnvironment::systemEnvironment();
    for (const auto& [name, value] : spec.environment) {
        environment.insert(name, value);
    }
    return environment;
}

Result<agent::LauncherCommand> commandOf(const LaunchSpec& spec) {
    return spec.command.isEmpty() ? agent::buildCommand(spec.launcher, kindOf(spec.launcher), spec.ranks,
                                                        spec.launcherArguments, QStringList(spec.program) + spec.arguments)
                                  : agent::parseCommand(spec.command, kindOf(spec.command.first()));
}

/// A launcher's own command line is taken at its word.
std::optional<agent::Obstacle> findOwnLauncher(const LaunchSpec& spec) {
    const QStringList words = QStringList(spec.program) + spec.arguments;
    const QString how = spec.command.isEmpty() ? agent::howItStartsJobs(words, spec.workingDirectory) : QString();
    if (how.isEmpty()) {
        return std::nullopt;
    }
    return agent::Obstacle{
        QStringLiteral("job-script"), how + QStringLiteral(", so Stopline does not start it once for each rank."),
        QStringLiteral("For all its jobs, use `stopline check --each-job %1` or `stopline record --each-job %1`. To debug the first "
                       "one, use `stopline --job 1 %1`. If each rank is to run it, put the launcher's command line before it.")
            .arg(agent::joinWords(words)),
        true};
}

/// PALS would copy the agent to the nodes, away from its helpers. With PMIx it does not tell the size of the job.
void preparePals(const agent::LauncherCommand& command, QProcessEnvironment& environment) {
    environment.insert(QStringLiteral("PALS_TRANSFER"), QStringLiteral("false"));
    const bool byDefault = command.ranks() == 0 && command.contexts.size() == 1;
    if (const int ranks = byDefault ? environment.value(QStringLiteral("PALS_NRANKS")).toInt() : command.ranks(); ranks > 0) {
        environment.insert(QLatin1StringView(agent::kSizeVariable), QString::number(ranks));
    }
}

/// Each rank takes descriptors in this process. Returns the former limit.
rlimit raiseDescriptorLimit() {
    rlimit before{};
    ::getrlimit(RLIMIT_NOFILE, &before);
    const rlimit raised{before.rlim_max, before.rlim_max};
    ::setrlimit(RLIMIT_NOFILE, &raised);
    return before;
}

} // namespace

QStringList launchWords(const LaunchSpec& spec) {
    if (!spec.command.isEmpty()) {
        return spec.command;
    }
    return agent::leadingWords({spec.launcher, agent::kindFromName(spec.launcher), {}}) +
           QStringList{QStringLiteral("-n"), QString::number(spec.ranks)} +
           spec.launcherArguments + QStringList(spec.program) + spec.arguments;
}

LaunchCheck checkLaunch(const LaunchSpec& spec, const Installation& installation) {
    const QString launcher = spec.command.isEmpty() ? spec.launcher : spec.command.first();
    const agent::LauncherKind kind = kindOf(launcher);
    agent::LaunchEnvironment surroundings = agent::currentEnvironment(launcher, kind);
    surroundings.gdb = installation.gdb;
    surroundings.agent = installation.agent;
    surroundings.environment = jobEnvironment(spec);
    const Result<agent::LauncherCommand> command = commandOf(spec);
    if (command) {
        for (const agent::AppContext& context : command.value().contexts) {
            surroundings.launcherOptions += context.options;
        }
    }
    QVector<agent::Obstacle> obstacles = agent::checkEnvironment(surroundings);
    if (const auto obstacle = findOwnLauncher(spec)) {
        obstacles.prepend(*obstacle);
    }
    if (constexpr quint64 kFewestTasks = 6; process::freeTasks(kFewestTasks) < kFewestTasks) {
        obstacles << agent::Obstacle{QStringLiteral("processes"), QStringLiteral("The limit of processes leaves no room for the job."),
                                     QStringLiteral("End other programs, or raise `ulimit -u` or the cgroup's pids.max."), true};
    }
    return {command, obstacles};
}

LaunchPlan planLaunch(const LaunchSpec& spec, const Installation& installation) {
    LaunchPlan plan;
    if (spec.alone) {
        plan.program = installation.agent;
        plan.arguments = spec.command;
        return plan;
    }
    const auto [command, obstacles] = checkLaunch(spec, installation);
    for (const agent::Obstacle& obstacle : obstacles) {
        if (obstacle.fatal && plan.error.isEmpty()) {
            plan.error = obstacle.text;
            plan.remedy = obstacle.remedy;
        } else if (obstacle.fatal) {
            plan.remedy += QStringLiteral(" Also: %1 %2").arg(obstacle.text, obstacle.remedy);
        }
    }
    if (!plan.error.isEmpty()) {
        return plan;
    }
    if (!command) {
        plan.error = command.error().text;
        return plan;
    }
    const QProcessEnvironment environment = jobEnvironment(spec);
    const QString listen = spec.listen.isEmpty() ? environment.value(QStringLiteral("STOPLINE_LISTEN")) : spec.listen;
    if (!listen.isEmpty() || agent::usesOtherHosts(command.value(), environment, spec.workingDirectory)) {
        const auto where = agent::ListenAddress::parse(listen);
        if (!where) {
            plan.error = where.error().text;
            return plan;
        }
        plan.listen = where.value();
    }
    plan.otherHosts = !plan.listen.isLocal();
    QStringList names;
    for (const auto& variable : spec.environment) {
        names << variable.first;
    }
    const agent::LauncherKind kind = command.value().kind;
    const bool forwards = plan.otherHosts || !listen.isEmpty() || kind == agent::LauncherKind::Srun || kind == agent::LauncherKind::Pals;
    const QStringList words = agent::withAgent(
        agent::withoutBroadcast(forwards ? agent::forwarding(command.value(), names, environment) : command.value()), installation.agent);
    plan.program = words.first();
    plan.arguments = words.mid(1);
    return plan;
}

void detachLaunchersFromTerminal() {
    launchersAreDetached = true;
}

agent::RankConfig rankConfigOf(const LaunchSpec& spec, const Installation& installation) {
    agent::RankConfig config;
    config.libraryDirectory = installation.libraryDirectory;
    config.gdbProgram = installation.gdb;
    config.mapDirectory = installation.mapDirectory;
    config.keepBytes = spec.keepBytes;
    config.alsoNoted = spec.alsoNoted;
    return config;
}

void prepareLauncher(QProcess& launcher, const LaunchSpec& spec, const agent::AgentServer& server) {
    QProcessEnvironment environment = jobEnvironment(spec);
    environment.insert(QString::fromLatin1(agent::kConnectVariable), server.connectAddress());
    environment.insert(QString::fromLatin1(agent::kTokenVariable), server.token());
    environment.remove(QStringLiteral("SLURM_BCAST")); // see withoutBroadcast()
    if (!spec.alone) {
        if (const auto command = commandOf(spec); command && command.value().kind == agent::LauncherKind::Pals) {
            preparePals(command.value(), environment);
        }
    }
    launcher.setProcessEnvironment(environment);
    if (!spec.workingDirectory.isEmpty()) {
        launcher.setWorkingDirectory(spec.workingDirectory);
    }
    if (!spec.inputFile.isEmpty()) {
        launcher.setStandardInputFile(spec.inputFile);
    }
    static const rlimit usersLimit = raiseDescriptorLimit();
    if (!spec.alone) {
        SignalRelay::setLauncher(launcher);
        keepLauncher(launcher);
    }
    launcher.setChildProcessModifier([] {
        if (launchersAreDetached) {
            ::setsid();
        } else if (SignalRelay::separatesLaunchers()) {
            ::setpgid(0, 0);
        }
        SignalRelay::restoreInheritedActions();
        ::prctl(PR_SET_PDEATHSIG, SIGTERM);
        ::setrlimit(RLIMIT_NOFILE, &usersLimit);
    });
}

/// Where Open MPI has the session directories of all of this user's jobs.
static QString launchersParent() {
    return QStringLiteral("%1/ompi.%2.%3").arg(QDir::tempPath(), QSysInfo::machineHostName()).arg(::geteuid());
}

void removeLauncherDirectory(qint64 launcherPid) {
    QDir session(QStringLiteral("%1/pid.%2").arg(launchersParent()).arg(launcherPid));
    if (session.exists()) {
        session.removeRecursively();
    }
    const QString ofPrrte = QStringLiteral("prterun.%1.%2.%3").arg(QSysInfo::machineHostName()).arg(launcherPid).arg(::geteuid());
    for (const QString& name : {QStringLiteral("ompi.%1").arg(launcherPid), ofPrrte}) { // Open MPI 5
        if (const QFileInfo own(QDir::temp(), name); own.isDir() && !own.isSymLink() && own.ownerId() == ::geteuid()) {
            QDir(own.filePath()).removeRecursively();
        }
    }
}

void removeLaunchersParent() {
    QDir().rmdir(launchersParent()); // only if no other job of this user is left
}

std::pair<QString, QString> explainLauncherFailure(const QString& errors, int exitCode) {
    if (const auto obstacle = agent::explainLauncherOutput(errors)) {
        return {obstacle->text, obstacle->remedy};
    }
    const QString said = errors.trimmed();
    return {said.isEmpty() ? QStringLiteral("The launcher ended with code %1 before all ranks had started.").arg(exitCode)
                           : QStringLiteral("The launcher ended with code %1 before all ranks had started. It said: %2").arg(exitCode).arg(said),
            QStringLiteral("The same command without Stopline should show the same. `stopline doctor` checks the installation.")};
}

} // namespace stopline::replay
