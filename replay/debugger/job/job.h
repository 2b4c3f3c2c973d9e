// One execution of the job: the launcher's process, the agents that connect, one RankProcess a rank.
#pragma once

#include "replay/debugger/link/agent_link.h"
#include "replay/model/timeline/jobs.h"
#include "replay/debugger/job/launch/job_launcher.h"
#include "replay/debugger/job/launch_spec.h"
#include "replay/debugger/job/rank_process.h"

#include <QObject>
#include <QTimer>
#include <QStringList>

#include <functional>
#include <memory>
#include <vector>

namespace stopline::replay {

class LoneAgents;

/// How the job's programs and the debugger's own files are found.
struct Installation {
    QString agent;            ///< path of stopline-agent
    QString libraryDirectory; ///< holds the preload modules
    QString gdb = QStringLiteral("gdb");
    QString mapDirectory;     ///< for the ranks' mappings; empty: memory
    /// Beside the running program, overridden by STOPLINE_AGENT, STOPLINE_GDB, STOPLINE_MAP_DIRECTORY.
    static Installation find();
};

class Job : public QObject {
    Q_OBJECT
  public:
    using Configure = std::function<void(RankId, agent::RankConfig&)>;

    /// `configure` is asked for gate and threshold of each rank as it connects. `jobs` says which row is whose; whoever
    /// hears sized() and spawned() keeps it up to date.
    Job(const LaunchSpec& spec, const Installation& installation, Incarnation incarnation, const JobTable& jobs,
        Configure configure, QObject* parent);
    ~Job() override; ///< ends what still lives

    /// Starts the launcher; failures come by failed(), from the event loop.
    void start();
    /// Like deleteLater(), for a job that is over. The ranks of a large one take several turns of the event loop.
    void deleteInTurns();
    [[nodiscard]] Incarnation incarnation() const { return m_incarnation; }
    /// Null until that rank has connected.
    [[nodiscard]] RankProcess* rank(RankId rank) const;
    [[nodiscard]] bool complete() const; ///< every rank has connected, of the spawned jobs those that have begun to
    [[nodiscard]] bool over() const { return m_over; }
    /// All ranks have exited, and the agents and the launcher have stayed for the checkpoints. kill() lets them go.
    [[nodiscard]] bool retired() const { return m_retired; }
    /// Asked when the last rank has ended.
    void setRetires(std::function<bool()> retires) { m_retires = std::move(retires); }
    [[nodiscard]] bool killed() const { return m_killed; } ///< it is being ended by the user
    /// Ends ranks, gdbs and the launcher; over_() follows. Safe to call again, also with Leave while the last steps are being
    /// read, which ends that.
    void kill(LastSteps last);
    /// For a job of lone ranks: ends those that are not among these, and starts the missing ones.
    void changeLoneRanks(const std::shared_ptr<const LoneRanks>& ranks);
    void writeInput(const QByteArray& bytes);
    void endInput(); ///< behind all that has been written

  signals:
    void sized(int ranks); ///< of the first job
    /// The first rank of a spawned job has connected: before rankAdded().
    void spawned(stopline::JobKey key, int ranks, const stopline::replay::Spawner& spawner);
    void rankAdded(stopline::replay::RankProcess* rank);
    void launcherOutput(int stream, const QByteArray& bytes);
    void failed(const QString& text, const QString& remedy); ///< the job could not be started
    void ranksGone();                                        ///< after kill(): no rank of it lives
    void retired_();
    void over_(const QString& summary);                      ///< nothing of it runs any more

  private:
    void onAgent(agent::AgentLink* link);
    [[nodiscard]] RankId welcome(const agent::Hello& hello);
    void onLauncherOutput(int stream, const QByteArray& bytes);
    void onLauncherFailed(const QString& launcher, const QString& reason);
    void onLauncherFinished();
    void rankEnded(RankId rank);
    /// Whether `holds` of all ranks of a job that has come.
    [[nodiscard]] bool all(const JobRanks& job, bool (*holds)(const RankProcess*)) const;
    [[nodiscard]] bool all(bool (*holds)(const RankProcess*)) const;
    /// The second half of kill(). The launcher takes all agents with it.
    void endAgentsAndLauncher();
    void finishAgents();
    void checkRetired();
    void checkOver();
    void checkGone();
    void checkUnreachable();

    LaunchSpec m_spec;
    Installation m_installation;
    Incarnation m_incarnation;
    Configure m_configure;
    const JobTable& m_jobs;
    std::vector<JobKey> m_here; ///< of which some rank has connected
    JobLauncher m_launcher;
    LoneAgents* m_loneAgents = nullptr; ///< A child.
    std::vector<RankProcess*> m_ranks; ///< by row
    int m_connected = 0;
    QByteArray m_errors; ///< last of the launcher's stderr, for messages
    bool m_killed = false;
    LastSteps m_lastSteps = LastSteps::Read; ///< once it is killed
    /// It runs while a kill waits for the earlier events of a partial load. Each rank that is done restarts it.
    QTimer m_tracesDue;
    bool m_endsLauncher = false;
    bool m_endedByItself = false; ///< when it was killed, all ranks had ended already
    std::function<bool()> m_retires;
    bool m_retired = false;
    bool m_gone = false;
    bool m_finishing = false;
    bool m_failed = false;
    bool m_over = false;
    int m_overLooks = 0; ///< since the launcher has ended, that have found an agent
};

} // namespace stopline::replay
