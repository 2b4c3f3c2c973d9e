#pragma once

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/session/api/breakpoint_api.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/core/job_scope.h"
#include "replay/debugger/session/stops/breakpoint_insertion.h"
#include "replay/debugger/session/stops/line_anchor.h"

#include <QString>
#include <QVector>

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <vector>

namespace stopline::replay {

struct Core;
class GatheredSignals;
class LaunchSettings;
class Notices;
class RankTable;
class RewindControl;
class SessionEvents;

/// Holds the user's breakpoints, and their copies in the gdb of each rank's current process. StopSystem owns
/// it. The breakpoints outlast a job, and their copies do not.
class BreakpointTable final : public BreakpointApi {

  public:
    explicit BreakpointTable(Core& core);

    int add(const BreakpointSpec& spec, const std::map<RankId, FrameId>& frames = {}) override;
    void remove(int id) override;
    void setEnabled(int id, bool enabled) override;
    void setCondition(int id, const QString& condition) override;
    void setIgnore(int id, int count) override;
    [[nodiscard]] QVector<int> hitBy(RankId rank) const override;
    [[nodiscard]] QVector<UserBreakpoint> list() const override;
    [[nodiscard]] bool settled(int id) const override;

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

    /// Counts the hit, retires spent breakpoints, and sets the watchpoints that have come into scope.
    void onStopped(RankProcess* rank);
    void onLogged(RankId rank, int id, const mi::LoggedMessage& message);
    void onIgnored(RankId rank, int id, int count = 1);
    /// gdb decides at each hit of the breakpoint with this number, because the rank cannot.
    void onSlow(RankId rank, int number, int hitsPerSecond, const QString& reason);
    [[nodiscard]] const std::deque<std::pair<RankId, mi::LoggedMessage>>& log() const override {
        return m_job->log;
    }
    /// The keys are breakpoint ids.
    [[nodiscard]] std::map<int, int> hitCounts() const;
    void setHitCounts(const std::map<int, int>& hits);
    /// The condition of the user's breakpoint that has stopped this rank. It is empty at another stop, and if
    /// a breakpoint without a condition would have stopped the rank too.
    [[nodiscard]] QString conditionHit(RankProcess* rank) const;
    /// Returns true if the breakpoint that has stopped this rank was set before the present stretch between
    /// two events began, so that every visit in that stretch was a stop.
    [[nodiscard]] bool allVisitsWereStops(RankProcess* rank) const;

    /// Returns true if the breakpoint that has stopped this rank may have let it pass the same place before.
    [[nodiscard]] bool skipsHits(const RankProcess* rank) const;

    /// A breakpoint in a rank's current process.
    struct Inserted {
        UserBreakpoint spec;
        QVector<int> numbers; ///< These are gdb's numbers.
        WatchedMemory memory;
        bool stopped = false;    ///< It has caused the present stop.
        bool missesHits = false; ///< It may have let the rank pass although its condition held.
        bool spent = false;
    };
    [[nodiscard]] std::vector<Inserted> insertedIn(const RankProcess* rank) const;

  private:
    void beginJob();
    /// Moves the breakpoints at lines to where their statements are in a rebuilt program.
    void followEdits();
    /// A breakpoint in one rank's current process.
    struct Copy {
        QVector<int> numbers; ///< These are gdb's numbers. There are none while it is not set.
        int request = 0;      ///< It identifies the insertion under way, and is 0 if there is none.
        QString refused;      ///< This is gdb's error.
        std::optional<EventIndex> since; ///< It was set after this event, unless it was set at the start.
    };
    /// One breakpoint in the processes of one job.
    struct Placement {
        std::map<RankId, Copy> copies;
        std::set<RankId> late; ///< The breakpoint was added while these ranks ran.
        /// These are the hits so far. The live process goes on counting after a past one.
        std::map<RankId, int> ignored;
    };
    struct BreakpointState {
        explicit BreakpointState(JobScope& scope) : job(scope) {}

        UserBreakpoint shown;
        std::optional<LineAnchor> anchor;
        QStringList binaries; ///< These are the program and its own libraries.
        PerJob<Placement> job;
        // These outlast a rewind:
        std::map<RankId, WatchedMemory> watched;
        /// This memory is watched in the builds that are not shown.
        std::map<std::pair<RankId, int>, WatchedMemory> watchedElsewhere;
        int build = 0;        ///< An address was given in this build; see seek::Mark.
        std::set<RankId> hit; ///< These ranks have used up their ignore counts.
        /// In these ranks, a temporary breakpoint was hit or a watched variable has ended.
        std::set<RankId> spent;

        [[nodiscard]] const Copy& on(RankId rank) const;
        [[nodiscard]] bool isSet() const;
        [[nodiscard]] bool wantedOn(RankId rank) const;
        [[nodiscard]] bool fits(const RankProcess* rank) const;
        [[nodiscard]] bool stopped(const RankProcess* rank) const;
    };

    [[nodiscard]] QString whyNot(const BreakpointSpec& spec) const;
    /// Returns true if the breakpoint is spent on all its ranks. It is then no longer listed.
    [[nodiscard]] bool isSpent(const BreakpointState& state) const;
    void dropSpent();
    BreakpointState* find(int id);
    /// Takes the breakpoint out of the gdbs, changes it, and sets it again.
    void amend(int id, const std::function<void(BreakpointState&)>& change);
    /// `frame` is given when the user asks for it now. Otherwise a watchpoint that fails stays pending.
    void insert(BreakpointState& state, RankProcess* rank, const std::function<void()>& done,
                std::optional<FrameId> frame = {});
    void insertWhileStopped(int id, RankProcess* rank, FrameId frame = {});
    void onInserted(BreakpointState& state, RankProcess* rank, const Insertion& made);
    void onRefused(BreakpointState& state, RankProcess* rank, const QString& why);

    SessionEvents& m_events;
    GatheredSignals& m_gathered;
    const RankTable& m_ranks;
    const RewindControl& m_rewind;
    Notices& m_notices;
    const LaunchSettings& m_launch;
    JobScope& m_scope;

    std::vector<BreakpointState> m_breakpoints;
    int m_requests = 0;
    int m_nextBreakpoint = 1;

    struct JobState {
        std::deque<std::pair<RankId, mi::LoggedMessage>> log;
        bool heldAtStart = false;
    };
    PerJob<JobState> m_job;
};

} // namespace stopline::replay
