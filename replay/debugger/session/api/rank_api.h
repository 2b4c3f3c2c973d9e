#pragma once

#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"

namespace stopline::replay {

/// The state of the ranks, and the focus.
class RankApi : public Interface {
  public:
    /// It is 0 until the first Run has counted the ranks.
    [[nodiscard]] virtual int rankCount() const = 0;
    [[nodiscard]] virtual RankView rank(RankId rank) const = 0;
    /// A part of rank(), which is much quicker to get.
    [[nodiscard]] virtual RankBrief brief(RankId id) const { return RankBrief::of(rank(id)); }
    /// The same part of live().
    [[nodiscard]] virtual RankBrief liveBrief(RankId id) const { return RankBrief::of(live(id)); }
    /// As rank(), with the agent's latest report for a rank that runs. No signal announces those reports.
    [[nodiscard]] virtual RankView live(RankId rank) const = 0;
    /// Reads the trace of one rank into the timeline without stopping it.
    virtual void lookAt(RankId rank) = 0;
    [[nodiscard]] virtual Cut places() const = 0;
    /// Returns true if there is a job, and none of its ranks runs.
    [[nodiscard]] virtual bool allStopped() const = 0;

    /// Returns true if there is a job that has not ended, or a past process.
    [[nodiscard]] virtual bool jobExists() const = 0;
    /// As jobExists(), but false once only the launcher remains.
    [[nodiscard]] virtual bool anyoneLives() const = 0;
    /// The program has exited, and its agents keep the checkpoints.
    [[nodiscard]] virtual bool retired() const = 0;
    /// The launcher is starting, runs, or has not been reaped yet.
    [[nodiscard]] virtual bool hasLauncher() const = 0;
    [[nodiscard]] virtual RankTable::External external() const = 0;
    [[nodiscard]] bool isExternal() const { return external() != RankTable::External::None; }
    /// The only rank that has a process, if one rank of a recording runs alone.
    [[nodiscard]] virtual std::optional<RankId> alone() const = 0;

    virtual void setFocus(Focus focus) = 0;
    [[nodiscard]] virtual Focus focus() const = 0;
    /// The focus rank, or the last one looked at when the focus has several.
    [[nodiscard]] virtual RankId shownRank() const = 0;
    virtual void setShownRank(RankId rank) = 0;
};

} // namespace stopline::replay
