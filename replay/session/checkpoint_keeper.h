#pragma once

#include "replay/rewind/domino_log.h"

#include <QTimer>

namespace stopline::replay {

class CurrentRecording;
class Notices;
class RankFocus;
class RewindControl;
class SessionEvents;
class TraceFollower;

/// Looks after the job's data logs and checkpoints: configures them, prepares the next rewind while the user
/// is idle, and says when they cannot be used.
class CheckpointKeeper : public QObject {
    Q_OBJECT
  public:
    CheckpointKeeper(SessionEvents& events, const RankTable& ranks, const RewindControl& rewind,
                     PastProcesses& pasts, Notices& notices, const RankFocus& focus,
                     const CurrentRecording& recording, TraceFollower& follower);

    void beginJob();
    void configure(agent::RankConfig& config) const;
    void watch(RankProcess* live);

    /// The ascending events of a rank's usable checkpoints.
    [[nodiscard]] std::vector<EventIndex> checkpointEvents(RankId rank) const;
    /// Null without domino logging.
    [[nodiscard]] const DominoLog* domino() const { return m_domino.get(); }
    /// Calls `done` when the agents' figures and the domino log are up to date, unless the job is replaced.
    void refresh(const std::function<void()>& done);

    [[nodiscard]] QString summary(RankId rank) const;
    /// The intervals that must be replayed to regenerate the messages of the one that contains `event`.
    [[nodiscard]] QStringList dependenceSet(RankId rank, EventIndex event) const;

  signals:
    void changed();

  private:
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
    std::unique_ptr<DominoLog> m_domino;
    quint64 m_prunedEvents = 0;
    QTimer m_idle;
    QTimer m_prune;
    QTimer m_changed;
};

} // namespace stopline::replay
