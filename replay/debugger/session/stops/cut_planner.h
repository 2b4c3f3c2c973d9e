#pragma once

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/job/rank_view.h"
#include "replay/debugger/rewind/rewinder.h"
#include "replay/model/timeline/timeline.h"

#include <QString>

#include <map>
#include <optional>
#include <vector>

namespace stopline::replay {

struct Core;
class CurrentRecording;
class EarlyExits;
class ExecutionStore;
class RankTable;
class RankTargets;
class RankViews;
class RecordSystem;

/// Turns the ranks' present state, or a wanted cut, into targets that a rewind can reach. StopSystem owns it.
class CutPlanner {

  public:
    CutPlanner(Core& core, RecordSystem& record, const RankTargets& targets, const RankViews& views,
               const EarlyExits& exits);

    /// The targets that lead back to where the ranks are now.
    [[nodiscard]] std::vector<Target> present() const;
    /// Like present(), but it ignores that ranks are parked.
    [[nodiscard]] std::vector<Target> standing() const;
    /// With a long history, any rank can reach any place of the run.
    [[nodiscard]] bool hasWholeRun() const { return !m_opening.empty(); }
    /// The places at which such a recording has opened, where all ranks are parked at first. They are its
    /// present. There are none without a history.
    void setOpeningPlaces(std::vector<Target> places);
    [[nodiscard]] const std::vector<Target>& openingPlaces() const { return m_opening; }
    /// The rank counts as being at this place, although it has no process there; see HistoryPast.
    void park(RankId rank, const Target& place) { m_parked[rank] = place; }
    void unpark(RankId rank) { m_parked.erase(rank); }
    [[nodiscard]] bool isParked(RankId rank) const { return m_parked.contains(rank); }
    /// See closeTargets().
    [[nodiscard]] std::vector<Target> closed(std::vector<Target> to) const;
    /// Empty if the targets can be reached, or if the loaded events do not decide that.
    [[nodiscard]] QString whyNot(const std::vector<Target>& to) const;
    /// The cut one call of `rank` away, if there is one. `verb` is Rollback or Forward.
    [[nodiscard]] std::optional<Cut> oneCall(Verb verb, RankId rank) const;
    /// Returns whether oneCall() has a result. It does not compute the places of the other ranks.
    [[nodiscard]] bool hasOneCall(Verb verb, RankId rank) const;
    /// These two return false if earlier events have to be loaded before closed() or oneCall() is right.
    [[nodiscard]] bool decides(const std::vector<Target>& to) const;
    [[nodiscard]] bool decidesOneCall(Verb verb, RankId rank) const;
    [[nodiscard]] RewindRequest request(std::vector<Target> to) const;

    [[nodiscard]] Place placeOf(const Point& point) const;

  private:
    /// Returns true if a signal from outside has ended ranks, rather than the launcher after a failure.
    [[nodiscard]] bool killedFromOutside() const;

    const RankTable& m_ranks;
    const CurrentRecording& m_recording;
    const RankTargets& m_targets;
    const RankViews& m_views;
    const EarlyExits& m_exits;
    const ExecutionStore& m_executions;
    std::vector<Target> m_opening;
    std::map<RankId, Target> m_parked;
};

} // namespace stopline::replay
