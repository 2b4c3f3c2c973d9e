#include "replay/debugger/job/stored/lone_agents.h"

#include "replay/debugger/job/launch/launch_plan.h"
#include "replay/debugger/job/stored/lone_ranks.h"

#include <QTimer>

#include <algorithm>
#include <span>

namespace stopline::replay {

namespace {

constexpr const char* kAgentRankProperty = "loneRank";
constexpr int kDismissedAgent = -1;
constexpr int kAgentEndPatienceMs = 5000;

class LoneAgent : public QProcess {
  public:
    using QProcess::QProcess;
    LoneAgent(const LoneAgent&) = delete;
    LoneAgent& operator=(const LoneAgent&) = delete;

    ~LoneAgent() override {
        terminate();
        waitForFinished(kAgentEndPatienceMs);
    }
};

RankId rankOfAgent(const QProcess* agent) {
    return RankId(agent->property(kAgentRankProperty).toInt());
}

QList<QProcess*> loneAgentsOf(const Job& job, QProcess& launcher) {
    QList<QProcess*> agents = job.findChildren<QProcess*>(Qt::FindDirectChildrenOnly);
    agents.removeIf([](const QProcess* one) { return !one->property(kAgentRankProperty).isValid(); });
    return agents << &launcher;
}

QProcess& newLoneAgent(Job& job) {
    auto* process = new LoneAgent(&job);
    process->setProcessChannelMode(QProcess::ForwardedChannels);
    QObject::connect(process, &QProcess::errorOccurred, &job, [&job, process](QProcess::ProcessError error) {
        if (error == QProcess::FailedToStart) {
            emit job.failed(QObject::tr("An agent could not be started: %1.").arg(process->errorString()),
                            QObject::tr("Check `ulimit -u`, or open one rank with --rank."));
        }
    });
    return *process;
}

void startLoneAgent(QProcess& process, const LoneRanks& ranks, RankId rank, const Installation& installation,
                    const agent::AgentServer& server) {
    const LaunchSpec spec = ranks.launchOf(rank);
    process.setProperty(kAgentRankProperty, rank.value());
    prepareLauncher(process, spec, server);
    process.start(installation.agent, spec.command);
}

/// False if a dismissed agent still runs.
bool startMissingAgents(Job& job, QProcess& launcher, const LoneRanks& ranks,
                        const Installation& installation, const agent::AgentServer& server) {
    const QList<QProcess*> agents = loneAgentsOf(job, launcher);
    if (std::ranges::any_of(agents, [](const QProcess* one) {
            return isDismissedAgent(*one) && one->state() != QProcess::NotRunning;
        })) {
        return false;
    }
    for (QProcess* agent : agents) {
        if (agent != &launcher && isDismissedAgent(*agent)) {
            agent->deleteLater();
        }
    }
    for (const LoneRank& member : ranks.members()) {
        if (std::ranges::count(agents, member.rank, rankOfAgent) == 0) {
            startLoneAgent(isDismissedAgent(launcher) ? launcher : newLoneAgent(job), ranks, member.rank,
                           installation, server);
        }
    }
    return true;
}

} // namespace

bool isDismissedAgent(const QProcess& agent) {
    return rankOfAgent(&agent) == RankId(kDismissedAgent);
}

void startFurtherAgents(Job& job, QProcess& launcher, const LoneRanks& ranks,
                        const Installation& installation, const agent::AgentServer& server) {
    const std::vector<LoneRank> members = ranks.members();
    launcher.setProperty(kAgentRankProperty, members.front().rank.value());
    for (const LoneRank& member : std::span(members).subspan(1)) {
        startLoneAgent(newLoneAgent(job), ranks, member.rank, installation, server);
    }
}

void exchangeAgents(Job& job, QProcess& launcher, const std::shared_ptr<const LoneRanks>& ranks,
                    const Installation& installation, const agent::AgentServer& server) {
    constexpr int kLookMs = 10;
    const QString timerName = QStringLiteral("exchange of agents");
    const std::vector<LoneRank> members = ranks->members();
    for (QProcess* agent : loneAgentsOf(job, launcher)) {
        if (!isDismissedAgent(*agent) &&
            std::ranges::count(members, rankOfAgent(agent), &LoneRank::rank) == 0) {
            agent->setProperty(kAgentRankProperty, kDismissedAgent);
            agent->terminate();
        }
    }
    delete job.findChild<QTimer*>(timerName, Qt::FindDirectChildrenOnly);
    auto* timer = new QTimer(&job);
    timer->setObjectName(timerName);
    timer->callOnTimeout(&job, [&job, &launcher, ranks, installation, &server, timer] {
        if (job.killed() || startMissingAgents(job, launcher, *ranks, installation, server)) {
            timer->stop();
        }
    });
    timer->start(kLookMs);
}

} // namespace stopline::replay
