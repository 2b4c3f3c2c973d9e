#pragma once

#include "replay/debugger/session/api/saved_rank_api.h"
#include "replay/debugger/session/jobs/checkpoint_keeper.h"
#include "replay/debugger/session/jobs/departure_handler.h"
#include "replay/debugger/session/jobs/execution_outcome.h"
#include "replay/debugger/session/jobs/execution_service.h"
#include "replay/debugger/session/jobs/execution_switcher.h"
#include "replay/debugger/session/jobs/external_job.h"
#include "replay/debugger/session/jobs/job_control.h"
#include "replay/debugger/session/jobs/job_files.h"
#include "replay/debugger/session/jobs/job_service.h"
#include "replay/debugger/session/jobs/recording_importer.h"
#include "replay/debugger/session/jobs/recording_setup.h"
#include "replay/debugger/session/stops/stop_system.h"

namespace stopline::replay {

/// Starts and ends jobs, opens recordings, and switches between executions. Debugger owns it.
class JobSystem {
  public:
    JobSystem(Core& core, RecordSystem& record, StopSystem& stops);

    /// Ends all processes and completes the files. This may still emit events.
    void shutDown();
    /// Detaches from external ranks, or closes their core files.
    void closeExternal() { m_external.close(); }
    [[nodiscard]] RecordingImporter& importer() { return m_importer; }
    [[nodiscard]] JobFiles& files() { return m_files; }
    /// `goTo` is to bring the saved ranks of an opened recording to the given targets.
    void setRestorer(const std::function<void(const std::vector<Target>&)>& goTo);
    /// It must be set before the first job starts.
    void setSavedRanks(SavedRankApi& saved) { m_savedRanks = &saved; }
    [[nodiscard]] std::vector<Target> savedEnds() const { return m_importer.savedEnds(); }

  private:
    void connectJob(Core& core, RecordSystem& record, StopSystem& stops);
    void connectRecording(Core& core, RecordSystem& record, StopSystem& stops);

    JobFiles m_files;

  public:
    ExecutionOutcome outcome;
    CheckpointKeeper checkpoints;
    RecordingSetup setup;

  private:
    ExternalJob m_external;
    RecordingImporter m_importer;

  public:
    JobControl jobControl;
    ExecutionSwitcher switcher;
    JobService jobApi;
    ExecutionService executionApi;

  private:
    DepartureHandler m_departureHandler;
    SavedRankApi* m_savedRanks = nullptr;
};

} // namespace stopline::replay
