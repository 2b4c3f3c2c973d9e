#pragma once

#include <QObject>
#include <QString>

#include "gdbmi/base/tasks/object_list.h"
#include "replay/debugger/job/job.h"
#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/session/core/job_scope.h"

#include <cstdint>
#include <functional>
#include <vector>

namespace stopline::replay {

struct Core;
class CurrentRecording;
class ExecutionOutcome;
class JobFiles;
class LaunchSettings;
class Notices;
class PastProcesses;
class ProgramIo;
class RankTable;
class RecordSystem;
class RecordingImporter;
enum class StartCause : std::uint8_t;
class ReplayOrder;
class RewindControl;
class SessionEvents;
class TraceFollower;

/// Starts and ends the live job. JobSystem owns it.
class JobControl : public QObject {
    Q_OBJECT
  public:
    JobControl(Core& core, RecordSystem& record, ExecutionOutcome& outcome, RecordingImporter& importer,
               JobFiles& files);

    /// Asks about a recording's command and about unprotected files. `then` learns whether to go on.
    void confirmReplay(StartCause cause, const std::function<void(bool)>& then);
    /// See RecordingImporter.
    [[nodiscard]] bool restoresRanks(StartCause cause) const;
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
    void aboutToStart(); ///< The old job still exists.
    /// A rank has connected. Receivers may add to `config`.
    void configuring(stopline::RankId rank, stopline::agent::RankConfig& config);
    void sized(int ranks);
    void spawned(stopline::JobKey key, int ranks, const stopline::replay::Spawner& spawner);
    void rankAdded(stopline::replay::RankProcess* rank);
    void ending();      ///< end() is about to kill the job.
    void losingRanks(); ///< The job has ended, and its processes are about to be deleted.
    void over();        ///< The job has ended and its traces are read. The user has not been told yet.

  private:
    /// With `shown`, the job belongs to the execution on show, which learns how it has ended.
    void release(bool shown);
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
    JobScope& m_scope;
    const CurrentRecording& m_recording;

    /// The present job, and the earlier ones that are still ending.
    ObjectList<Job> m_jobs;
    std::uint32_t m_launches = 0;
};

} // namespace stopline::replay
