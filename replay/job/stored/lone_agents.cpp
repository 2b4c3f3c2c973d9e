#include "replay/job/stored/lone_agents.h"

#include "replay/job/launch/launch_plan.h"
#include "replay/job/stored/lone_ranks.h"

namespace stopline::replay {

namespace {

class LoneAgent : public QProcess {
  public:
    using QProcess::QProcess;
    LoneAgent(const LoneAgent&) = delete;
    LoneAgent& operator=(const LoneAgent&) = delete;

    ~LoneAgent() override {
        constexpr int kEndPatienceMs = 5000;
        terminate();
        waitForFinished(kEndPatienceMs);
    }
};

} // namespace

void startFurtherAgents(Job& job, const LoneRanks& ranks, const Installation& installation,
                        const agent::AgentServer& server) {
    const std::vector<LoneRank> members = ranks.members();
    for (const LoneRank& member : std::span(members).subspan(1)) {
        const LaunchSpec spec = ranks.launchOf(member.rank);
        auto* process = new LoneAgent(&job);
        process->setProcessChannelMode(QProcess::ForwardedChannels);
        prepareLauncher(*process, spec, server);
        QObject::connect(
            process, &QProcess::errorOccurred, &job, [&job, process](QProcess::ProcessError error) {
                if (error == QProcess::FailedToStart) {
                    emit job.failed(
                        QObject::tr("An agent could not be started: %1.").arg(process->errorString()),
                        QObject::tr("Check `ulimit -u`, or open one rank with --rank."));
                }
            });
        process->start(installation.agent, spec.command);
    }
}

} // namespace stopline::replay
