#pragma once

#include "replay/job/rank_process.h"
#include "replay/rewind/rewinder.h"
#include "replay/session/core/job_scope.h"

#include <QObject>
#include <QPointer>
#include <QString>

#include <cstdint>
#include <functional>
#include <map>
#include <tuple>
#include <vector>

namespace stopline::replay {

class BreakpointTable;
struct Core;
class RankTable;
class RewindControl;

/// Remembers, for each rank, how to return to the exact position of its last stop.
class RankTargets : public QObject {
    Q_OBJECT
  public:
    RankTargets(Core& core, const BreakpointTable& breakpoints);

    /// By rank; empty before the first stop.
    [[nodiscard]] const std::vector<Target>& all() const { return m_targets; }
    /// Notes how to come back to where this rank has just stopped.
    void remember(RankProcess* rank);
    /// Notes where a rewind has brought the rank.
    void rememberArrival(RankProcess* rank, const RankArrival& arrival);
    /// Asks the gdbs for the stack depths and values that tell visits of one address apart. Call it after a
    /// stop has been shown, because it takes time.
    void askDetails();
    /// Calls `then` once the positions of all ranks are known, including those that run.
    void refresh(std::function<void()> then);
    /// Another process plays the rank from now on.
    void leaveProcess(RankId rank);
    void clear();
    void addRanks();
    /// The rank's present stop is the first visit of its address at which `condition` holds.
    void identifyBy(RankId rank, const QString& condition);

  signals:
    void remembered(stopline::RankId rank, const stopline::replay::Target& target, bool byRewind);
    /// The number of frames at the stop that was remembered last.
    void depthFound(stopline::RankId rank, int depth);

  private:
    using Visit = std::tuple<int, std::uint64_t, quint64, QString>; ///< rank, event, address, condition
    struct Remembering {
        QPointer<RankProcess> rank;
        int serial = 0; ///< of the stop; answers about earlier stops are dropped
        bool asked = false;
    };
    [[nodiscard]] static Visit visitOf(int rank, const Target& target);
    void askPlaceOf(RankProcess* rank, std::size_t index, int serial);
    /// Calls `then` when all details are known, or after a timeout.
    void onceRemembered(std::function<void()> then);
    void checkRemembered();

    const RankTable& m_ranks;
    const RewindControl& m_rewind;
    const BreakpointTable& m_breakpoints;

    std::vector<Target> m_targets;
    int m_rememberSerial = 0;
    std::vector<std::function<void()>> m_whenRemembered;

    struct JobState {
        std::map<Visit, int> visits;            ///< number of stops there in this job
        std::map<int, Remembering> remembering; ///< ranks whose details are still missing
    };
    PerJob<JobState> m_job;
};

} // namespace stopline::replay
