#pragma once

#include "replay/job/rank_process.h"
#include "replay/session/execution_store.h"

#include <vector>

namespace stopline::replay {

class CurrentRecording;
class DepartureMonitor;
class LaunchSettings;
class ProgramIo;
class RankTable;
class RecordedValues;
class SourceLocator;

/// Collects and restores the state that belongs to one execution. State that must follow a switch of
/// executions is added here.
class ExecutionSnapshots {

  public:
    ExecutionSnapshots(RankTable& ranks, LaunchSettings& launch, CurrentRecording& recording,
                       SourceLocator& sources, ProgramIo& io, RecordedValues& values,
                       const DepartureMonitor& departures);

    /// Everything except the head, the commands, the recording and the views.
    [[nodiscard]] KeptExecution save() const;
    /// As save(), for the execution that the job has just departed from.
    [[nodiscard]] KeptExecution saveRecorded() const;
    /// Shows a kept execution without processes.
    void restore(KeptExecution next);
    /// Forgets the output and sent data that a branch after the events `last` need not repeat.
    void forgetResultsAfter(const std::vector<EventIndex>& last);
    /// Makes the values that a departed rank has drawn the recorded ones.
    void adoptValues(const RankProcess* rank);

  private:
    RankTable& m_ranks;
    LaunchSettings& m_launch;
    CurrentRecording& m_recording;
    SourceLocator& m_sources;
    ProgramIo& m_io;
    RecordedValues& m_values;
    const DepartureMonitor& m_departures;
};

} // namespace stopline::replay
