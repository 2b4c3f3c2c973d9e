#pragma once

#include <QObject>
#include <QString>

#include "replay/debugger/job/rank_process.h"

#include <optional>
#include <vector>

namespace stopline::replay {

struct RewindRequest {
    std::vector<Target> from;   ///< It has each rank's last stop, and is as long as `to`.
    std::vector<Target> to;     ///< It is indexed by rank.
    bool allStopped = false;    ///< There are processes, and none of them runs.
    QString restartReason = {}; ///< The user has agreed to a re-execution for this reason.
};

/// Where a rewind has left one rank.
struct RankArrival {
    Target target;
    bool exact = false; ///< The rank is at the target, in the right round of any loop.
};

struct RewindOutcome {
    bool ok = false;
    QString text;                      ///< It tells the user why ranks are not exactly at their targets.
    std::vector<RankArrival> arrivals; ///< They are indexed by rank. There are none if nothing has moved.
    /// The ranks have overshot, and must be rewound again to these targets.
    std::optional<std::vector<Target>> retry;
    bool refused = false;       ///< No rank has stayed on the way to its target.
    QString restartReason = {}; ///< It says why only a re-execution could reach the targets.
    QString warning = {};       ///< It is shown even if nobody waits for the move.
};

/// Why a rewind is cancelled. A rewinder that leaves the ranks elsewhere words its own consequence.
struct CancelReason {
    QString cause;
    QString consequence = {}; ///< This clause, or a further detail, follows the cause. It can be empty.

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
    void silent(stopline::RankId rank); ///< The rank's agent or gdb does not answer.
    /// It replaces finished() if the rewinder cannot reach the targets after all. The next rewinder takes
    /// over.
    void declined(const QString& why);
    void finished(const stopline::replay::RewindOutcome& outcome);
};

} // namespace stopline::replay
