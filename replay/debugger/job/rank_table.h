#pragma once

#include <QMap>
#include <QObject>
#include <QPointer>

#include "replay/debugger/job/job.h"
#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/job/rank_view.h"
#include "replay/debugger/job/stored/lone_ranks.h"

#include <map>
#include <vector>

namespace stopline::replay {

/// The ranks of the job and their processes. A rank has at most one live process, which belongs to the job,
/// and may be played by a past process instead. Everything that controls or inspects a rank uses current().
/// Core owns it. The table owns no process.
class RankTable : public QObject {
    Q_OBJECT
  public:
    [[nodiscard]] int count() const { return m_jobs.rankCount(); }
    /// Number of ranks that the launcher started, without spawned ones.
    [[nodiscard]] int firstCount() const { return m_jobs.all().empty() ? 0 : m_jobs.all().front().size; }
    [[nodiscard]] const JobTable& jobs() const { return m_jobs; }
    void setJobs(JobTable jobs);
    void addJob(JobKey key, int size, const Spawner& spawner);

    /// The live job, or null.
    [[nodiscard]] Job* job() const { return m_job; }
    void setJob(Job* job);
    /// Lets go of the job and keeps the last views of its ranks.
    void releaseJob();
    /// As releaseJob(), for a job that is over: ranks that reported no exit ended with it.
    void releaseEndedJob();
    /// Returns true if there is a live job or a past process.
    [[nodiscard]] bool alive() const;
    /// The program has exited, and its agents keep the checkpoints and with them the allocation.
    [[nodiscard]] bool retired() const;
    /// Like anyoneLives(), but it ignores past processes.
    [[nodiscard]] bool jobLives() const;
    /// No rank of the job has yet to connect.
    [[nodiscard]] bool complete() const;
    /// The user is ending the job.
    [[nodiscard]] bool killed() const;
    /// As alive(), but false once all ranks have ended and only the launcher remains.
    [[nodiscard]] bool anyoneLives() const;

    /// The rank's past process if it has one, otherwise its live process; null if it has neither.
    [[nodiscard]] RankProcess* current(RankId rank) const;
    [[nodiscard]] RankProcess* live(RankId rank) const;
    /// The current processes, in rank order.
    [[nodiscard]] std::vector<RankProcess*> processes() const;
    [[nodiscard]] std::vector<RankProcess*> liveProcesses() const;
    /// Makes `process` the current process of its rank. The caller keeps ownership and calls returnToLive()
    /// before deleting it. The process that it replaces must be stopped or ended.
    void enterPast(RankProcess* process);
    void returnToLive(RankId rank);
    void returnAllToLive();
    [[nodiscard]] bool inPast() const;

    /// If ranks of a recording run without their job, only these have processes.
    [[nodiscard]] const std::vector<LoneRank>& loneRanks() const { return m_lone; }
    void setLoneRanks(std::vector<LoneRank> ranks) { m_lone = std::move(ranks); }
    /// Returns the first of the lone ranks.
    [[nodiscard]] std::optional<RankId> alone() const;
    [[nodiscard]] bool isLone(RankId rank) const;
    /// Returns true if the lone ranks start from the images of a flight recorder.
    [[nodiscard]] bool restored() const { return !m_lone.empty() && m_lone.front().last != kNoThreshold; }
    /// Ranks that Stopline did not start take the place of a job. The caller owns the processes.
    enum class External { None, Attached, Cores };
    [[nodiscard]] External external() const { return m_external; }
    [[nodiscard]] bool isExternal() const { return m_external != External::None; }
    void setExternal(External kind, const std::vector<RankProcess*>& processes);

    /// What is shown of ranks that have no process.
    [[nodiscard]] const std::vector<RankView>& lastViews() const { return m_lastViews; }
    /// Ranks beyond the end of `views` are shown as not started.
    void setLastViews(std::vector<RankView> views);

  signals:
    /// The rank has moved to or from a past process. `previous` may be null.
    void currentChanged(stopline::RankId rank, stopline::replay::RankProcess* previous);

  private:
    std::vector<LoneRank> m_lone;
    JobTable m_jobs;
    QPointer<Job> m_job;
    std::map<RankId, QPointer<RankProcess>> m_past;
    std::vector<RankView> m_lastViews;
    External m_external = External::None;
    QMap<RankId, QPointer<RankProcess>> m_externalProcesses;
};

} // namespace stopline::replay
