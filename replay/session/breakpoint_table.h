#pragma once

#include "replay/job/rank_process.h"
#include "replay/session/session_types.h"

#include <QString>
#include <QVector>

#include <functional>
#include <map>
#include <optional>
#include <vector>

namespace stopline::replay {

class LaunchSettings;
class Notices;
class RankTable;
class RewindControl;
class SessionEvents;

/// The user's breakpoints, and their copies in the gdb of each rank's current process.
class BreakpointTable {

  public:
    BreakpointTable(SessionEvents& events, const RankTable& ranks, const RewindControl& rewind,
                    Notices& notices, const LaunchSettings& launch);

    /// Returns the id, or 0 after telling the user why there can be no such breakpoint.
    int add(const QString& location, const QString& condition = {}, std::optional<RankId> onlyRank = {});
    void remove(int id);
    void setEnabled(int id, bool enabled);
    [[nodiscard]] QVector<UserBreakpoint> list() const;
    /// Every gdb concerned has accepted or refused the breakpoint.
    [[nodiscard]] bool settled(int id) const;

    void beginJob();
    /// Inserts all breakpoints into a stopped process.
    void applyTo(RankProcess* rank, std::function<void()> done);
    void clearFrom(RankProcess* rank, std::function<void()> done);
    /// Takes the breakpoints out of a process that is no longer its rank's current one. `previous` may be
    /// null.
    void leaveProcess(RankId rank, RankProcess* previous);
    /// A breakpoint that cannot be set holds a new job before main: what it was to catch may happen only
    /// once.
    bool holdsAtStart(RankProcess* rank);
    /// Call when the size of the job becomes known.
    void warnOfMissingRanks();
    void onConditionFailed(RankProcess* rank, int number, const QString& why);

    void countHit(RankProcess* rank);
    /// By breakpoint id.
    [[nodiscard]] std::map<int, int> hitCounts() const;
    void setHitCounts(const std::map<int, int>& hits);
    /// The condition of the user's breakpoint that has stopped this rank; empty when it was another stop, or
    /// when one without a condition would have stopped it as well.
    [[nodiscard]] QString conditionHit(RankProcess* rank) const;
    /// Whether the breakpoint that has stopped this rank was there before the present stretch between two
    /// events began, so that it has been stopped there every time.
    [[nodiscard]] bool allVisitsWereStops(RankProcess* rank) const;

  private:
    struct BreakpointState {
        UserBreakpoint shown;
        std::map<int, int> numbers;     ///< gdb's number, by rank
        std::map<int, QString> refused; ///< gdb's error, by rank
        std::map<int, EventIndex>
            since; ///< the event after which it was set, by rank; absent if at the start
    };
    BreakpointState* find(int id);
    void insert(BreakpointState& state, RankProcess* rank, const std::function<void()>& done);
    void insertWhileStopped(int id, RankProcess* rank);

    SessionEvents& m_events;
    const RankTable& m_ranks;
    const RewindControl& m_rewind;
    Notices& m_notices;
    const LaunchSettings& m_launch;

    std::vector<BreakpointState> m_breakpoints;
    int m_nextBreakpoint = 1;
    bool m_heldAtStart = false;
};

} // namespace stopline::replay
