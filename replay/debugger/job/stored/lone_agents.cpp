#include "replay/debugger/job/stored/lone_agents.h"

#include "replay/debugger/job/launch/launch_plan.h"
#include "replay/debugger/job/stored/lone_ranks.h"

#include <algorithm>
#include <span>

namespace stopline::replay {

namespace {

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

} // namespace

LoneAgents::LoneAgents(Job& job, JobLauncher& launcher, Installation installation)
    : QObject(&job), m_job(job), m_launcher(launcher), m_installation(std::move(installation)) {
    m_agents.push_back({.process = &launcher.process(), .rank = RankId(0)});
    m_exchange.callOnTimeout(this, [this] {
        if (m_job.killed() || startMissing()) {
            m_exchange.stop();
        }
    });
}

LoneAgents::Agent& LoneAgents::addAgent() {
    auto* process = new LoneAgent(this);
    process->setProcessChannelMode(QProcess::ForwardedChannels);
    connect(process, &QProcess::errorOccurred, this, [this, process](QProcess::ProcessError error) {
        if (error == QProcess::FailedToStart) {
            emit m_job.failed(tr("An agent could not be started: %1.").arg(process->errorString()),
                              tr("Check `ulimit -u`, or open one rank with --rank."));
        }
    });
    m_agents.push_back({.process = process, .rank = std::nullopt});
    return m_agents.back();
}

void LoneAgents::start(Agent& agent, const LoneRanks& ranks, RankId rank) {
    const LaunchSpec spec = ranks.launchOf(rank);
    agent.rank = rank;
    prepareLauncher(*agent.process, spec, m_launcher.server());
    agent.process->start(m_installation.agent, spec.command);
}

bool LoneAgents::startMissing() {
    const auto isEnding = [](const Agent& agent) {
        return !agent.rank && agent.process->state() != QProcess::NotRunning;
    };
    if (std::ranges::any_of(m_agents, isEnding)) {
        return false;
    }
    for (auto agent = m_agents.begin() + 1; agent != m_agents.end();) {
        if (agent->rank) {
            ++agent;
        } else {
            agent->process->deleteLater();
            agent = m_agents.erase(agent);
        }
    }
    const std::shared_ptr<const LoneRanks> ranks = m_wanted;
    for (const LoneRank& member : ranks->members()) {
        const auto servesMember = [&member](const Agent& agent) { return agent.rank == member.rank; };
        if (std::ranges::none_of(m_agents, servesMember)) {
            start(isLauncherDismissed() ? m_agents.front() : addAgent(), *ranks, member.rank);
        }
    }
    return true;
}

void LoneAgents::startFurther(const LoneRanks& ranks) {
    const std::vector<LoneRank> members = ranks.members();
    m_agents.front().rank = members.front().rank;
    for (const LoneRank& member : std::span(members).subspan(1)) {
        start(addAgent(), ranks, member.rank);
    }
}

void LoneAgents::exchange(const std::shared_ptr<const LoneRanks>& ranks) {
    constexpr int kLookMs = 10;
    const std::vector<LoneRank> members = ranks->members();
    for (Agent& agent : m_agents) {
        if (agent.rank && std::ranges::count(members, *agent.rank, &LoneRank::rank) == 0) {
            agent.rank.reset();
            agent.process->terminate();
        }
    }
    m_wanted = ranks;
    m_exchange.start(kLookMs);
}

} // namespace stopline::replay
