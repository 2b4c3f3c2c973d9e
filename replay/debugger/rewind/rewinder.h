#pragma once

#include <QObject>
#include <QString>

#include "replay/debugger/job/rank_process.h"

#include <optional>
#include <vector>

namespace stopline::replay {

struct RewindRequest {
    std::vector<Target> from;   ///< each rank's last stop; as long as `to`
    std::vector<Target> to;     ///< by rank
    bool allStopped = false;    ///< there are processes, and none of them runs
    QString restartReason = {}; ///< the user has agreed to a re-execution for this reason
};

/// Where a rewind has left one rank.
struct RankArrival {
    Target target;
    bool exact = false; ///< it is at the target, in the right round of any loop
};

struct RewindOutcome {
    bool ok = false;
    QString text;                             ///< for the user: why ranks are not exactly at their targets
    std::vector<RankArrival> arrivals;        ///< by rank; empty if nothing moved
    std::optional<std::vector<Target>> retry; ///< the ranks overshot: rewind again, to these targets
    bool refused = false;                     ///< no rank has stayed on the way to its target
    QString restartReason = {};               ///< why only a re-execution could reach the targets
    QString warning = {};                     ///< said even where nobody waits for the move
};

/// Why a rewind is cancelled. A rewinder that leaves the ranks elsewhere words its own consequence.
struct CancelReason {
    QString cause;
    QString consequence = {}; ///< This clause follows the cause. It can be empty.

    [[nodiscard]] QString text() const {
        return consequence.isEmpty() ? cause : cause + QStringLiteral("; ") + consequence;
    }
};

/// One way of bringing the ranks to a cut. RewindControl chooses among them and holds the state. Apart from
/// whyNot(), methods are called only from start() until finished() or abandon().
class Rewinder : public QObject {
    Q_OBJECT
  public:
    /// Why this rewinder cannot serve the request; empty if it can.
    [[nodiscard]] virtual QString whyNot(const RewindRequest& request) const = 0;
    /// Emits started() as soon as progress() is valid, and finished() once the ranks have stopped.
    virtual void start(const RewindRequest& request) = 0;
    /// Stops the ranks where they are; finished() follows.
    virtual void cancel(const CancelReason& why) = 0;
    /// Gives up at once, without finished(). The caller ends the job.
    virtual void abandon() = 0;
    /// "2 of 4 ranks there"
    [[nodiscard]] virtual QString progress() const = 0;

    /// The job has spawned ranks that the recording lacks, and now has `count`.
    virtual void addRanks(int count) = 0;
    /// Sets the gate and threshold of a live process that is about to start.
    virtual void configure(RankId rank, agent::RankConfig& config) const = 0;
    /// A live process has connected.
    virtual void add(RankProcess* rank) = 0;
    // The signals of each rank's current process; see RankProcess.
    virtual void joined(RankProcess* rank) = 0;
    virtual void arrived(RankProcess* rank) = 0;
    virtual void stopped(RankProcess* rank) = 0;
    virtual void ended(RankProcess* rank) = 0;

  signals:
    void started();
    void progressed();
    void silent(stopline::RankId rank); ///< its agent or gdb does not answer
    /// In place of finished(): it cannot get there after all, and the next rewinder takes over.
    void declined(const QString& why);
    void finished(const stopline::replay::RewindOutcome& outcome);
};

} // namespace stopline::replay
