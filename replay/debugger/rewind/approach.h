// Bringing every rank to its place: the one mechanism behind go, undo, redo, rollback and forward.
#pragma once

#include "replay/debugger/rewind/mark_follower.h"
#include "replay/debugger/rewind/rewinder.h"
#include "replay/debugger/job/rank_process.h"
#include "replay/model/recording/recording.h"

#include <QElapsedTimer>
#include <QObject>
#include <QPointer>
#include <QTimer>

#include <vector>

namespace stopline::replay {

/// The note for ranks whose stop beside a call was not found again.
inline constexpr const char* kWorkerElsewhere = ": the place is the call of the old stop, but the thread that had stopped is elsewhere";

/// Thresholds do the work: ranks run at full speed, hold (with MPI progressing) at their event and are let into the stop
/// function together, when all have arrived or when each that has not is inside a call whose partner stands at its place.
/// No user breakpoint may be inserted while this lasts.
class Approach : public QObject {
    Q_OBJECT
  public:
    Approach(const Recording& recording, std::vector<Target> targets, QObject* parent);

    /// Gate and threshold of a rank of a new job.
    void configure(RankId rank, agent::RankConfig& config) const;
    /// This rank will not come.
    void leaveOut(RankId rank);
    /// A rank that stops for an uncaught exception or the like counts as arrived. Its recorded run had no debugger to stop it.
    void acceptFailures() { m_acceptsFailures = true; }
    /// A rank of a new job has been made; it will join.
    void add(RankProcess* rank);
    /// Goes on from where the ranks of a live job stand, all stopped, none past its target.
    /// `stays`: those, by rank, that stand between two events just where they are to be.
    void continueFrom(const std::vector<RankProcess*>& ranks, const std::vector<bool>& stays);

    /// Brings ranks that stand at their events to their places between events. The others stay where they are.
    void runOnFrom(const std::vector<RankProcess*>& ranks);

    /// There are more ranks than the recording knows: so many.
    void addRanks(int count);

    void joined(RankProcess* rank);
    void arrived(RankProcess* rank);
    void stopped(RankProcess* rank);
    void ended(RankProcess* rank);
    /// Stops the ranks where they are; finished() follows when all have stopped.
    void cancel(const QString& why);

    [[nodiscard]] QString progress() const; ///< "2 of 4 ranks there"
    [[nodiscard]] const std::vector<Target>& targets() const { return m_targets; }

  signals:
    void progressed();
    void silent(stopline::RankId rank); ///< has not joined, or not stopped, for long: its agent or gdb does not answer
    void finished(const stopline::replay::RewindOutcome& outcome);

  private:
    enum class Leg {
        Absent,     ///< its process has not joined, or has not been spawned
        Gated,      ///< has joined, waits for the others to: ranks that run take the processors from gdbs that attach
        Travelling, ///< runs at full speed
        Arrived,    ///< holds at its threshold
        Delayed,    ///< holds at its last event before it fails: a stopped rank makes no progress for its peers
        Failing,    ///< let out of that hold
        Inside,     ///< in the call it is to be inside of
        Stuck,      ///< in a call that cannot end while the others stand; `reason` says why
        Releasing,  ///< let into the stop function
        Pausing,    ///< asked to stop inside its call
        RunningOn,  ///< from its event to a place between events
        There,
        Elsewhere, ///< stopped or ended somewhere it should not be; `reason`
    };
    struct Traveller {
        QPointer<RankProcess> process; ///< goes with its job
        Leg leg = Leg::Absent;
        QString reason;
        bool approximate = false; ///< there, but perhaps in another round of a loop, or only near
        std::unique_ptr<MarkFollower> follower;
        EventIndex seen{0};
        bool looking = false; ///< its trace is being read
        bool warned = false;
        QElapsedTimer still; ///< since its event number last changed
    };

    Traveller& of(RankProcess* rank) { return m_travellers[std::size_t(rank->rank().value())]; }
    const Target& targetOf(RankId rank) const { return m_targets[std::size_t(rank.value())]; }
    [[nodiscard]] EventIndex thresholdOf(RankId rank) const;
    /// As thresholdOf(), but a rank that is to fail holds at its last event first.
    [[nodiscard]] EventIndex firstThresholdOf(RankId rank) const;
    /// Lets the delayed ranks run into their failures. False if there are none.
    bool endDelays();
    /// How long the slowest rank took in the recording from its place in `cut` to its next event.
    [[nodiscard]] qint64 longestRecordedStepMs(const Cut& cut) const;
    /// Where a rank is spawned; null for those of the first job.
    [[nodiscard]] const JobRanks* spawnOf(std::size_t rank) const;
    [[nodiscard]] bool mayCome(std::size_t rank) const;
    [[nodiscard]] static Place placeOf(const RankProcess& process);
    void tick();
    void giveUpAtCollective(const Cut& cut);
    void looked();
    void openGates();
    void check();
    void releaseAll();
    void runOn(RankProcess* rank);
    void runToMain(RankProcess* rank);
    void followed(RankProcess* rank, const MarkFollower::Outcome& outcome, const QString& problem);
    [[nodiscard]] QString note() const;
    /// Verifies the arrival.
    void there(RankProcess* rank);
    void elsewhere(RankProcess* rank, const QString& reason);
    void finishIfDone();
    void finishCancel();
    void finish(RewindOutcome outcome);

    const Recording& m_recording;
    std::vector<Target> m_targets;
    std::vector<Traveller> m_travellers;
    QTimer m_tick;
    QElapsedTimer m_settling; ///< since all are let into the stop function
    int m_ticks = 0;
    bool m_acceptsFailures = false;
    bool m_released = false;
    bool m_finished = false;
    bool m_guardFired = false;
    bool m_broken = false; ///< a rank has ended on its way: the others may wait for it for ever
    QVector<RankId> m_early;  ///< stay at their event, as they did not pass their place again
    QVector<RankId> m_rounds; ///< perhaps in another round of a loop
    QVector<RankId> m_otherThread;
    QVector<RankId> m_withoutWorker;
    QVector<RankId> m_unsignalled;
    QVector<RankId> m_unblocked; ///< stand after the call in which they were to wait
    QVector<RankId> m_starts; ///< at the start of main, or before it, in place of somewhere before MPI_Init
    bool m_cancelling = false;
    bool m_cancelLate = false;
    QString m_cancelText;
};

} // namespace stopline::replay
