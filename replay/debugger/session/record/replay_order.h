#pragma once

#include <QObject>
#include <QString>

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/core/job_scope.h"
#include "replay/debugger/session/record/order_log_builder.h"
#include "replay/debugger/session/record/order_log_completer.h"
#include "replay/model/order/order_controls.h"
#include "replay/model/order/order_marks.h"
#include "replay/model/order/replay_logs.h"

#include <functional>
#include <memory>
#include <set>
#include <vector>

namespace stopline::replay {

struct Core;
class CurrentRecording;
class Notices;
class RankTable;
class SessionEvents;

/// Keeps the order logs that force a replay to match messages as the recording did. RecordSystem owns it.
class ReplayOrder : public QObject {
    Q_OBJECT
  public:
    ReplayOrder(Core& core, CurrentRecording& recording);

    void setReplayBy(ReplayBy how);
    /// Builds or reuses the logs for a replay to `goal` (empty for the whole run), then calls `then`.
    /// If the goal lies early in a long recording, the ranks start with partial logs and get the rest later.
    void prepare(const std::vector<Target>& goal, std::function<void()> then);
    /// While true, a worker thread reads the recording and nothing may change it.
    [[nodiscard]] bool preparing() const { return m_builder != nullptr; }
    [[nodiscard]] QString progress() const;
    void cancel();
    /// Gives the rank its log. Returns false if it has none.
    [[nodiscard]] bool configure(RankId rank, agent::RankConfig& config) const;
    /// Null unless the job is a replay by tag.
    [[nodiscard]] const OrderMarks* marks() const;
    void sayMarks();
    /// Tells the user, once, which calls a replay cannot force.
    void sayUnforced();
    /// Warns, once, of ranks that call MPI from several threads.
    void sayThreads();
    /// The unforced calls that may have caused a departure; empty if there are none.
    [[nodiscard]] QString unforcedBefore(const Departure& found) const;

  signals:
    /// The recording may be changed again.
    void recordingReleased();

  private:
    [[nodiscard]] QString unforcedFrom(RankId rank) const;
    void completeLogs(const std::shared_ptr<const ReplayLogs>& whole);

    SessionEvents& m_events;
    RankTable& m_ranks;
    Notices& m_notices;
    CurrentRecording& m_recording;

    ReplayBy m_replayBy = replayByOf(qEnvironmentVariable("STOPLINE_REPLAY_BY")).value_or(ReplayBy::Source);
    std::unique_ptr<OrderLogBuilder> m_builder;
    std::set<QString> m_unforcedSaid;

    struct JobState {
        std::shared_ptr<const ReplayLogs> logs;
        /// It lacks the messages that would keep ranks from their targets.
        std::vector<ControlMessage> controls;
        std::unique_ptr<OrderLogCompleter> completer;
    };
    PerJob<JobState> m_job;
};

} // namespace stopline::replay
