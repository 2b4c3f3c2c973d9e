#pragma once

#include "replay/debugger/job/job.h"

#include <QTimer>

#include <memory>
#include <optional>
#include <vector>

namespace stopline::replay {

/// The agents of a job's lone ranks. One of them runs in the place of the launcher. The Job owns this object
/// as a child, so the other agents are ended only after the job has closed its server. A rank has at most one
/// agent.
class LoneAgents : public QObject {
  public:
    LoneAgents(Job& job, JobLauncher& launcher, Installation installation);

    /// The launcher runs the agent of the first rank. This starts the others.
    void startFurther(const LoneRanks& ranks);
    /// Ends the agents of other ranks than these. When their memory is free, it starts the missing agents.
    void exchange(const std::shared_ptr<const LoneRanks>& ranks);
    /// The end of the launcher's process is not that of the job, because exchange() has ended it.
    [[nodiscard]] bool isLauncherDismissed() const { return !m_agents.front().rank; }

  private:
    struct Agent {
        QProcess* process = nullptr;
        std::optional<RankId> rank; ///< It is empty once the agent is dismissed.
    };

    [[nodiscard]] Agent& addAgent();
    void start(Agent& agent, const LoneRanks& ranks, RankId rank);
    /// Returns false if a dismissed agent still runs.
    bool startMissing();

    Job& m_job;
    JobLauncher& m_launcher;
    Installation m_installation;
    /// The first one has the launcher's process. The processes of the others are children.
    std::vector<Agent> m_agents;
    std::shared_ptr<const LoneRanks> m_wanted;
    QTimer m_exchange;
};

} // namespace stopline::replay
