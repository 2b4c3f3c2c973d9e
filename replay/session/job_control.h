#pragma once

#include <QObject>
#include <QString>

#include "replay/job/job.h"
#include "replay/job/rank_process.h"

#include <cstdint>
#include <functional>
#include <vector>

namespace stopline::replay {

class JobFiles;
class ExecutionOutcome;
class LaunchSettings;
class Notices;
class PastProcesses;
class ProgramIo;
class RankTable;
class RecordingImporter;
class ReplayOrder;
class RewindControl;
class SessionEvents;
class TraceFollower;

struct JobStart {
    bool replay = false;         ///< follow the recording instead of making a new one
    std::vector<Target> targets; ///< of the rewind that starts the job; otherwise empty
    std::function<void()> ready; ///< optional: called when the order logs of a replay are built
};

/// Starts and ends the live job. Parts with per-job state follow its signals.
class JobControl : public QObject {
    Q_OBJECT
  public:
    JobControl(SessionEvents& events, RankTable& ranks, RewindControl& rewind, Notices& notices,
               const LaunchSettings& launch, ProgramIo& io, ReplayOrder& order, ExecutionOutcome& outcome,
               TraceFollower& follower, RecordingImporter& importer, JobFiles& files,
               const PastProcesses& pasts);

    /// Asks about a recording's command and about unprotected files. `then` learns whether to go on.
    void confirmReplay(const std::function<void(bool)>& then);
    /// Ends the present job, if any, and starts another.
    void start(const JobStart& how);
    /// Kills the job without reading its last events.
    void end();
    /// Ends the job and shows all ranks as not started.
    void clear();
    /// Ends all jobs and waits for them. Call it while the other parts still exist.
    void shutDown();
    [[nodiscard]] std::uint32_t launches() const { return m_launches; }

  signals:
    void aboutToStart(); ///< the old job still exists
    /// The old job has been told to end and the new one does not exist yet: reset per-job state now.
    void starting(const stopline::replay::JobStart& how);
    /// A rank has connected. Receivers may add to `config`.
    void configuring(stopline::RankId rank, stopline::agent::RankConfig& config);
    void sized(int ranks);
    void spawned(stopline::JobKey key, int ranks, const stopline::replay::Spawner& spawner);
    void rankAdded(stopline::replay::RankProcess* rank);
    void ending(); ///< end() is about to kill the job
    void over();   ///< the job has ended and its traces are read; the user has not been told yet

  private:
    void listenTo(Job* started, bool replay);
    void onRetired();
    void onOver(const QString& summary);

    SessionEvents& m_events;
    RankTable& m_ranks;
    RewindControl& m_rewind;
    Notices& m_notices;
    const LaunchSettings& m_launch;
    ProgramIo& m_io;
    ReplayOrder& m_order;
    ExecutionOutcome& m_outcome;
    TraceFollower& m_follower;
    RecordingImporter& m_importer;
    JobFiles& m_files;
    const PastProcesses& m_pasts;

    std::uint32_t m_launches = 0;
};

} // namespace stopline::replay
