#pragma once

#include <QByteArray>
#include <QElapsedTimer>
#include <QObject>
#include <QString>
#include <QVector>

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/rewind/rewinder.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/core/job_scope.h"
#include "replay/debugger/session/record/execution_doubts.h"
#include "replay/model/recording/recording.h"
#include "replay/model/timeline/waits/standstill.h"
#include "tracelib/format/mapping.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace stopline::replay {

struct Core;
class CurrentRecording;
class Notices;
class RankTable;
class RecordedValues;
class ReplayOrder;
class RewindControl;
class SourceLocator;

/// Detects that a replay differs from the recording: in a call, in the data sent, or by waiting for something
/// that never comes. RecordSystem owns it.
class DepartureMonitor : public QObject {
    Q_OBJECT
  public:
    DepartureMonitor(Core& core, CurrentRecording& recording, const SourceLocator& sources,
                     const ReplayOrder& order);

    /// Gives a rank of a replay its recorded values.
    void giveValues(RankId rank, agent::RankConfig& config);
    [[nodiscard]] const std::optional<Departure>& departure() const { return m_job->departure; }
    /// Returns true if the job is a replay that is compared with the recording.
    [[nodiscard]] bool compares() const { return m_job->again; }
    [[nodiscard]] ReplayComparison comparison() const;
    [[nodiscard]] const ExecutionDoubts& doubts() const { return m_doubts; }
    /// Returns true if some rank has not reached the end of the recording.
    [[nodiscard]] bool replaying() const;

    void onDifference(const Difference& difference);
    /// Keeps a live rank's new values and compares the data that it has sent.
    void checkValues(const RankProcess* rank);
    /// Call periodically during a replay.
    void watchStandstill();
    /// Stops the ranks; departed() follows.
    void depart(const Departure& found, const CancelReason& why, const QString& remedy);
    /// Reports the effects of a departure on other ranks and freezes comparison(). Call it before the
    /// recording branches.
    void conclude(const Departure& found);
    /// Reports, once, that the job has passed the end of the recording.
    void sayLive();
    /// Reports how far a replay was identical.
    void sayCompared();

  signals:
    /// Emitted from the event loop, so receivers may replace the timeline.
    void departed(const stopline::replay::Departure& found, const stopline::replay::CancelReason& why,
                  const QString& remedy);

  private:
    /// How long a rank has been at one place.
    struct Still {
        EventIndex event{0};
        bool inCall = false;
        QElapsedTimer since;
    };
    [[nodiscard]] bool comparesData() const;
    void warnOfSampledData(const RankProcess* rank);
    void compareSent(const RankProcess* rank, const trace::MappingHeader& header);
    [[nodiscard]] std::vector<Doing> whatRanksDo() const;
    /// Reports the ranks that wait for messages which the departed rank sent in the recording.
    void sayWaitingFor(const Departure& found);
    /// Reports receives that were posted with their recorded source, because those cannot be given back to
    /// MPI.
    void sayBound();

    const RankTable& m_ranks;
    const RewindControl& m_rewind;
    Notices& m_notices;
    const CurrentRecording& m_recording;
    const SourceLocator& m_sources;
    const ReplayOrder& m_order;
    RecordedValues& m_values;
    ExecutionDoubts m_doubts;

    struct JobState {
        bool again = false; ///< The job is a replay.
        std::optional<Departure> departure;
        QVector<EventIndex> comparedAtDeparture;
        std::map<int, QByteArray> givenValues; ///< The keys of these three maps are ranks.
        /// The given values have hashes of sent data at these events.
        std::map<int, std::vector<EventIndex>> givenMarks;
        std::map<int, Still> still;
        std::set<std::pair<int, std::uint64_t>> standstillSaid; ///< Each entry is a rank and an event.
        bool liveSaid = false;
    };
    PerJob<JobState> m_job;
};

} // namespace stopline::replay
