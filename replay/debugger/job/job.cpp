#include "replay/debugger/job/job.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/process/proc_files.h"
#include "replay/debugger/job/agent_tracer.h"
#include "replay/debugger/job/launch/launch_plan.h"
#include "replay/debugger/job/rank_turns.h"
#include "replay/debugger/job/scattered_search.h"
#include "replay/debugger/job/stored/lone_agents.h"
#include "replay/debugger/job/stored/lone_ranks.h"
#include "replay/model/describe/words.h"

#include <QCoreApplication>
#include <QDir>
#include <QFile>
#include <QFileInfo>
#include <QPointer>
#include <QStandardPaths>
#include <QTimer>

#include <algorithm>

namespace stopline::replay {

namespace {
// How long a launcher that was told to end may take before it is killed. Open MPI takes two seconds of its own,
// more on a busy machine, and one that is killed leaves its session directory behind.
constexpr int kTerminateMs = 10000;
constexpr int kTraceSilenceMs = 30000; ///< A kill waits this long for the next rank's earlier events.
constexpr int kOverLookMs = 250; ///< between two looks for agents that have outlived their launcher
constexpr int kOverLooks = 12;   ///< so many, and they are told to end
constexpr qsizetype kKeptErrors = 16 * 1024;

bool hasNoAgent(const RankProcess* rank) {
    return rank == nullptr || !rank->link()->connected();
}
} // namespace

Installation Installation::find() {
    Installation found;
    const QString here = QCoreApplication::instance() != nullptr
                             ? QCoreApplication::applicationDirPath()
                             : QFileInfo(QFile::symLinkTarget(QString::fromLatin1(process::kOwnProgramLink))).path();
    auto fromEnvironment = [](const char* name, const QString& otherwise) {
        return qEnvironmentVariable(name, otherwise);
    };
    const QString agent = QStringLiteral("/stopline-agent");
    const QString own = QFileInfo::exists(here + agent) ? here : QDir::cleanPath(here + QStringLiteral("/../lib/stopline"));
    found.agent = fromEnvironment("STOPLINE_AGENT", own + agent);
    found.libraryDirectory = QFileInfo(found.agent).absolutePath();
    if (QDir(found.libraryDirectory).entryList({QStringLiteral("libstopline-mpi-*.so")}).isEmpty()) {
        found.libraryDirectory = own;
    }
    found.libraryDirectory = fromEnvironment("STOPLINE_LIBRARIES", found.libraryDirectory);
    if (const QString bundled = own + QStringLiteral("/runtime/bin/gdb"); QFileInfo::exists(bundled)) {
        found.gdb = bundled;
    }
    found.gdb = fromEnvironment("STOPLINE_GDB", found.gdb);
    found.mapDirectory = fromEnvironment("STOPLINE_MAP_DIRECTORY", {});
    return found;
}

Job::Job(const LaunchSpec& spec, const Installation& installation, Incarnation incarnation, const JobTable& jobs, Configure configure,
         QObject* parent)
    : QObject(parent), m_spec(spec), m_installation(installation), m_incarnation(incarnation), m_configure(std::move(configure)),
      m_jobs(jobs) {
    m_launcher.captureOutput();
    m_loneAgents = new LoneAgents(*this, m_launcher, m_installation);
    connect(&m_launcher, &JobLauncher::agentConnected, this, &Job::onAgent);
    connect(&m_launcher, &JobLauncher::output, this, &Job::onLauncherOutput);
    connect(&m_launcher, &JobLauncher::failedToStart, this, &Job::onLauncherFailed);
    connect(&m_launcher, &JobLauncher::finished, this, [this] {
        if (m_killed || !m_loneAgents->isLauncherDismissed()) {
            onLauncherFinished();
        }
    });
}

void Job::onLauncherOutput(int stream, const QByteArray& bytes) {
    if (stream == 1) {
        emit launcherOutput(stream, bytes);
        return;
    }
    const bool explained = agent::explainKill(QString::fromLocal8Bit(m_errors)).has_value();
    const auto reason = agent::explainKill(QString::fromLocal8Bit(m_errors + bytes));
    m_errors = (m_errors + bytes).right(kKeptErrors);
    emit launcherOutput(stream, bytes);
    if (reason && !explained && !m_killed) {
        emit failed(reason->text, reason->remedy);
    }
    checkUnreachable();
}

void Job::onLauncherFailed(const QString& launcher, const QString& reason) {
    m_failed = true;
    const QString folder = m_launcher.process().workingDirectory();
    emit failed(tr("The launcher %1 could not be started: %2").arg(launcher, reason),
                !folder.isEmpty() && !QFileInfo(folder).isDir()
                    ? tr("The job's working directory, %1, does not exist. Create it.").arg(folder)
                    : tr("Install an MPI (Debian: openmpi-bin) or name the launcher with --launcher."));
    onLauncherFinished();
}

/// Not every launcher ends the job when one of its processes fails, and the other ranks would wait in MPI_Init.
void Job::checkUnreachable() {
    if (m_failed || m_killed || complete()) {
        return;
    }
    if (const auto obstacle = agent::explainUnreachable(QString::fromLocal8Bit(m_errors))) {
        m_failed = true;
        emit failed(obstacle->text, obstacle->remedy);
        kill(LastSteps::Leave);
    }
}

Job::~Job() {
    for (RankProcess* rank : m_ranks) {
        if (rank != nullptr) {
            rank->disconnect(this);
            rank->link()->disconnect(this);
            // A retired agent exits with its rank's code when its connection closes.
            m_retired ? delete rank : rank->kill(LastSteps::Leave);
        }
    }
    m_launcher.disconnect(this);
    if (m_retired) {
        m_launcher.process().waitForFinished(kTerminateMs);
    }
    m_launcher.endAndWait(kTerminateMs);
    m_launcher.removeSessionDirectory();
}

void Job::deleteInTurns() {
    STOPLINE_ASSERT(m_over, "the ranks of a job that is over need no further command");
    if (m_ranks.size() <= kRanksPerTurn) {
        deleteLater();
        return;
    }
    const auto remove = [this](RankProcess& rank) {
        m_ranks[std::size_t(rank.rank().value())] = nullptr;
        rank.disconnect(this);
        rank.link()->disconnect(this);
        delete &rank;
    };
    QTimer::singleShot(0, this, [this, remove] { visitInTurns(m_ranks, this, remove, [this] { deleteLater(); }); });
}

void Job::start() {
    LaunchPlan plan = planLaunch(m_spec, m_installation);
    if (plan.error.isEmpty()) {
        plan.error = m_launcher.listen(plan.listen);
        plan.remedy = tr("Give --listen an address of this host and a free port.");
    }
    if (const QString gdb = QStandardPaths::findExecutable(m_installation.gdb); plan.otherHosts && !gdb.isEmpty()) {
        m_installation.gdb = gdb; // other hosts have another PATH
    }
    if (!plan.error.isEmpty()) {
        m_failed = true;
        QMetaObject::invokeMethod(this, [this, plan] {
            emit failed(plan.error, plan.remedy);
            onLauncherFinished();
        }, Qt::QueuedConnection);
        return;
    }
    // A window that is killed before any agent has started leaves nobody else to end the launcher.
    m_launcher.prepare(m_spec);
    m_launcher.start(plan.program, plan.arguments);
    if (m_spec.alone) {
        m_loneAgents->startFurther(*m_spec.alone);
    }
}

void Job::changeLoneRanks(const std::shared_ptr<const LoneRanks>& ranks) {
    m_spec.alone = ranks;
    const std::vector<LoneRank> members = ranks->members();
    for (RankProcess*& slot : m_ranks) {
        if (slot != nullptr && std::ranges::count(members, slot->rank(), &LoneRank::rank) == 0) {
            RankProcess* leaving = std::exchange(slot, nullptr); // searches may still point to it, so it stays a child
            --m_connected;
            leaving->disconnect(this);
            leaving->link()->disconnect(this);
            leaving->kill(LastSteps::Leave);
            leaving->link()->finish();
        }
    }
    m_loneAgents->exchange(ranks);
}

void Job::writeInput(const QByteArray& bytes) {
    if (m_launcher.isRunning() && m_spec.inputFile.isEmpty()) {
        m_launcher.process().write(bytes);
    }
}

void Job::endInput() {
    if (m_launcher.isRunning() && m_spec.inputFile.isEmpty()) {
        m_launcher.process().closeWriteChannel();
    }
}

RankProcess* Job::rank(RankId rank) const {
    const auto index = std::size_t(rank.value());
    return rank.value() >= 0 && index < m_ranks.size() ? m_ranks[index] : nullptr;
}

bool Job::all(const JobRanks& job, bool (*holds)(const RankProcess*)) const {
    if (m_spec.alone && m_connected < std::ssize(m_spec.alone->members())) {
        return false;
    }
    return allOfScattered(std::views::iota(job.first, job.first + job.size), [this, holds](int row) {
        const RankProcess* one = rank(RankId(row));
        return one == nullptr ? m_spec.alone != nullptr : holds(one);
    });
}

bool Job::all(bool (*holds)(const RankProcess*)) const {
    return !m_here.empty() && std::all_of(m_here.begin(), m_here.end(), [this, holds](JobKey key) {
        const JobRanks* job = m_jobs.find(key);
        return job != nullptr && all(*job, holds);
    });
}

bool Job::complete() const {
    return (m_connected > 0 && m_connected == m_jobs.rankCount()) || all([](const RankProcess*) { return true; });
}

/// The row of a rank that has connected; -1 when there is no place for it.
RankId Job::welcome(const agent::Hello& hello) {
    const int size = std::max(hello.size, hello.rank + 1);
    if (std::find(m_here.begin(), m_here.end(), hello.job) == m_here.end()) {
        m_here.push_back(hello.job);
        if (hello.job == kFirstJob) {
            emit sized(size);
        } else {
            emit spawned(hello.job, size, spawnerOf(hello.spawner.toStdString()));
        }
    }
    const RankId row = m_jobs.row(hello.job, hello.rank);
    if (m_killed || row.value() < 0 || rank(row) != nullptr) {
        return RankId(-1);
    }
    if (m_ranks.size() < std::size_t(m_jobs.rankCount())) {
        m_ranks.resize(std::size_t(m_jobs.rankCount()), nullptr);
    }
    return row;
}

void Job::onAgent(agent::AgentLink* link) {
    const RankId row = welcome(link->hello());
    if (row.value() < 0) {
        link->deleteLater();
        return;
    }
    link->setName(rankText(row));
    agent::RankConfig config = rankConfigOf(m_spec, m_installation);
    config.incarnation = m_incarnation;
    config.deferGdb = !m_spec.alone && defersGdbs(m_jobs.rankCount());
    m_configure(row, config);
    if (m_spec.alone) {
        m_spec.alone->configureRank(row, config);
    }
    auto* rank = new RankProcess(row, link, config, this);
    m_ranks[std::size_t(row.value())] = rank;
    ++m_connected;
    if (config.data.use == agent::DataUse::Restored) { // it has the filter of a past process
        const auto passFilter = [rank] { rank->gdb()->console(QStringLiteral("handle SIGSYS nostop noprint pass"), {}); };
        connect(rank, &RankProcess::joined, rank, passFilter);
        connect(rank, &RankProcess::gdbReplaced, rank, passFilter);
    }
    connect(rank, &RankProcess::ended_, this, [this, row] { rankEnded(row); });
    connect(link, &agent::AgentLink::closed, this, [this] {
        if (allOfScattered(m_ranks, hasNoAgent)) { // else the launcher's end starts the checks
            checkOver();
        }
    });
    connect(link, &agent::AgentLink::closed, this, &Job::checkGone);
    connect(link, &agent::AgentLink::closed, this, [this] {
        if (all([](const RankProcess* one) { return one->ended(); })) {
            finishAgents(); // the other checkpoints are of no use without those of this rank
        }
    });
    connect(link, &agent::AgentLink::statusChanged, this, [this](const agent::RankStatus& before, const agent::RankStatus& now) {
        if (now.retired && !before.retired) {
            checkRetired();
        }
    });
    emit rankAdded(rank);
}

void Job::rankEnded(RankId rank) {
    const auto ended = [](const RankProcess* one) { return one->ended(); };
    if (m_tracesDue.isActive()) {
        m_tracesDue.start();
        if (!all(ended)) {
            return;
        }
        endAgentsAndLauncher();
    } else if (m_killed) {
        m_ranks[std::size_t(rank.value())]->link()->finish();
    }
    if (all(ended)) {
        if (m_killed || !m_retires || !m_retires()) {
            finishAgents();
            return;
        }
        for (const RankProcess* one : m_ranks) {
            if (one != nullptr) {
                one->link()->retire();
            }
        }
        return;
    }
    // A spawned job may be over long before the others: what it has of the launcher is wanted for the next.
    const JobRanks& job = m_jobs.all()[m_jobs.jobOf(rank)];
    for (int i = job.first; job.key != kFirstJob && all(job, ended) && i < job.first + job.size; ++i) {
        m_ranks[std::size_t(i)]->link()->finish();
    }
}

void Job::checkRetired() {
    if (!m_killed && !m_finishing && all([](const RankProcess* rank) { return rank->link()->status().retired; })) {
        m_retired = true;
        emit retired_();
    }
}

void Job::finishAgents() {
    if (m_finishing) {
        return;
    }
    m_finishing = true;
    for (RankProcess* rank : m_ranks) {
        if (rank != nullptr) {
            rank->link()->finish();
        }
    }
    auto* patience = new QTimer(this);
    for (const RankProcess* rank : m_ranks) {
        if (rank != nullptr) {
            connect(rank->link(), &agent::AgentLink::closed, patience, qOverload<>(&QTimer::start));
        }
    }
    patience->callOnTimeout(this, [this] {
        const auto waits = [](const RankProcess* rank) {
            return rank != nullptr && rank->link()->connected() && rank->link()->status().background;
        };
        if (!m_launcher.isOver() && std::ranges::none_of(m_ranks, waits)) {
            m_launcher.process().kill();
        }
    });
    patience->start(2 * kTerminateMs);
}

void Job::kill(LastSteps last) {
    const bool again = std::exchange(m_killed, true);
    if (again && (m_lastSteps == last || last == LastSteps::Read)) {
        return;
    }
    m_lastSteps = last;
    if (!again) {
        m_endedByItself = all([](const RankProcess* rank) { return rank->ended(); });
    }
    for (RankProcess* rank : m_ranks) {
        if (rank != nullptr && !m_retired) { // what a finished program has left running stays
            rank->kill(last);
        }
    }
    // A rank counts as ended when its last pull is answered.
    const auto sendsAll = [](const RankProcess* rank) { return rank->link()->keepsFullTrace(); };
    if (last == LastSteps::Read && !m_endedByItself && all(sendsAll)) {
        m_tracesDue.setSingleShot(true);
        m_tracesDue.callOnTimeout(this, &Job::endAgentsAndLauncher);
        m_tracesDue.start(kTraceSilenceMs);
        return;
    }
    endAgentsAndLauncher();
}

void Job::endAgentsAndLauncher() {
    m_tracesDue.stop();
    // Agents whose ranks are dead end when told to, which is when the last steps have been read (see rankEnded()).
    for (RankProcess* rank : m_ranks) {
        if (rank != nullptr && (m_lastSteps == LastSteps::Leave || rank->link()->status().pid <= 0 || (rank->ended() && !rank->settling()))) {
            rank->link()->finish();
        }
    }
    if (std::exchange(m_endsLauncher, true)) {
        return;
    }
    m_launcher.stopListening(); // an agent that has not connected yet finds nobody to talk to
    QMetaObject::invokeMethod(this, &Job::checkGone, Qt::QueuedConnection);
    if (!m_launcher.isRunning()) {
        onLauncherFinished();
        return;
    }
    if (!m_endedByItself) { // else the launcher is about to end as well, with the job's own code
        m_launcher.process().terminate();
    }
    QTimer::singleShot(kTerminateMs, this, [this] {
        if (!m_launcher.isOver()) {
            m_launcher.process().kill();
        }
    });
}

void Job::checkGone() {
    if (m_gone || !m_killed) {
        return;
    }
    if (!allOfScattered(m_ranks, hasNoAgent)) {
        return;
    }
    m_gone = true;
    emit ranksGone();
}

void Job::onLauncherFinished() {
    m_launcher.markOver();
    m_launcher.removeSessionDirectory();
    if (!complete() && !m_killed && !m_failed) {
        m_failed = true;
        const auto [text, remedy] = explainLauncherFailure(QString::fromLocal8Bit(m_errors), m_launcher.process().exitCode());
        emit failed(text, remedy);
    }
    // The last messages of an agent may still be on their way.
    constexpr int kLastMessagesMs = 200;
    const bool agentsHaveLeft = complete() && std::ranges::all_of(m_ranks, hasNoAgent);
    QTimer::singleShot(agentsHaveLeft ? 0 : kLastMessagesMs, this, &Job::checkOver);
}

void Job::checkOver() {
    if (m_over || !m_launcher.isOver()) {
        return;
    }
    // An agent that is told to finish answers no more.
    if (std::ranges::any_of(m_ranks, [](const RankProcess* rank) { return rank != nullptr && rank->settling(); })) {
        QTimer::singleShot(50, this, &Job::checkOver);
        return;
    }
    if (!std::ranges::all_of(m_ranks, hasNoAgent)) {
        // Agents end by themselves when their launcher has gone, and what their ranks did last is read then.
        const bool endsAgents = (m_killed && m_lastSteps == LastSteps::Leave) || ++m_overLooks > kOverLooks;
        for (RankProcess* rank : m_ranks) {
            if (endsAgents && !hasNoAgent(rank)) {
                rank->kill(LastSteps::Leave);
                rank->link()->finish();
            }
        }
        QTimer::singleShot(kOverLookMs, this, &Job::checkOver);
        return;
    }
    m_over = true;
    QString summary;
    if (m_killed && !m_endedByItself) {
        summary = tr("killed");
    } else if (m_failed) {
        summary = tr("could not be started");
    } else if (m_launcher.process().exitStatus() == QProcess::NormalExit) {
        summary = tr("the launcher exited with code %1").arg(m_launcher.process().exitCode());
    } else {
        summary = tr("the launcher was killed");
    }
    emit over_(summary);
}

} // namespace stopline::replay
