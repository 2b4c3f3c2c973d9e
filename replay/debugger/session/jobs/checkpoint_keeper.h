#pragma once

#include "replay/debugger/rewind/domino_log.h"
#include "replay/debugger/session/api/checkpoint_api.h"
#include "replay/debugger/session/core/job_scope.h"

#include <QTimer>

namespace stopline::replay {

struct Core;
class SessionEvents;
class CurrentRecording;
class Notices;
class RankFocus;
class RecordSystem;
class RewindControl;
class StoplineSelection;
class TraceFollower;
class TrustLedger;

/// Looks after the job's data logs and checkpoints: configures them, prepares the next rewind while the user
/// is idle, and says when they cannot be used. JobSystem owns it.
class CheckpointKeeper final : public QObject, public CheckpointApi {
    Q_OBJECT
  public:
    CheckpointKeeper(Core& core, RecordSystem& record);

    void configure(agent::RankConfig& config) const;
    void watch(RankProcess* live);
    /// It must be set before a rank enters the past.
    void setTrust(const TrustLedger& trust) { m_trust = &trust; }

    [[nodiscard]] std::vector<EventIndex> checkpointEvents(RankId rank) const override;
    [[nodiscard]] std::optional<Place> logEnd(RankId rank) const override;
    [[nodiscard]] std::optional<DominoShare> domino() const override;
    Task<> refresh() override;

    [[nodiscard]] QString summary(RankId rank) const override;
    [[nodiscard]] QStringList dependenceSet(RankId rank, EventIndex event) const override;
    [[nodiscard]] std::map<RankId, std::vector<EventIndex>> checkpointEventsByRank() const override;

  private:
    void readAndPrune(const std::function<void()>& done);
    void beginJob();
    [[nodiscard]] bool goesOnInHistory(const RankProcess& live) const;
    void warnOfDifferences();
    void prepareRewind();
    void pruneAndWait();

    const RankTable& m_ranks;
    const RewindControl& m_rewind;
    PastProcesses& m_pasts;
    Notices& m_notices;
    const RankFocus& m_focus;
    const CurrentRecording& m_recording;
    TraceFollower& m_follower;
    const StoplineSelection& m_stopline;
    const TrustLedger* m_trust = nullptr;
    bool m_stoplineIsNew = false;
    bool m_stopIsNew = false;
    bool m_saidGpu = false; ///< The notice is given once for all re-executions.
    QTimer m_idle;
    QTimer m_prune;
    QTimer m_changed;

    struct JobState {
        std::unique_ptr<DominoLog> domino;
        quint64 prunedEvents = 0;
    };
    PerJob<JobState> m_job;
};

} // namespace stopline::replay
