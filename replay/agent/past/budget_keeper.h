#pragma once

#include "replay/agent/past/held_files.h"
#include "replay/agent/past/history_watch.h"
#include "replay/agent/past/log_budget.h"
#include "replay/agent/past/memory_guard.h"
#include "replay/agent/past/rank_replays.h"
#include "replay/agent/past/recorder_service.h"
#include "replay/agent/past/rewind_budget.h"

namespace stopline::agent {

/// Keeps a rank's log, checkpoints and replays within their budgets, and ends them when the job needs the
/// room. RewindService owns it, and everything that it refers to. The job always comes before the view of its
/// past.
class BudgetKeeper {
  public:
    /// `recorder` may be null.
    BudgetKeeper(LoggedRank& rank, LogBudget& log, RankReplays& replays, RecorderService* recorder,
                 const messages::Config& config);

    /// Sets the first budgets before the rank starts. A rank with a long history has none.
    void start();

    /// The numbers are those of the last measurement.
    [[nodiscard]] const RewindBudget& memory() const { return m_budget; }
    [[nodiscard]] const RetentionLimits& limits() const { return m_limits; }
    /// The memory for checkpoints and shadows.
    [[nodiscard]] std::uint64_t usableMemory() const;

    /// Adopts new checkpoints, and ends or discards whatever exceeds a budget.
    void enforce();
    /// Measures the memory now. A `routine` measurement may be cheaper if the rank only runs.
    void measure(bool routine = false);
    /// Divides the measured memory among checkpoints and background replays.
    void shareMemory();
    /// Completes "rank N ..." if that many ranks cannot each have `bytes` more, and is empty otherwise. A
    /// verification gives way first.
    [[nodiscard]] std::string makeRoom(std::uint64_t bytes, std::uint64_t ranks);
    /// Tells the rank whether it may fork or copy, if it has asked.
    void answerRoomQuestion();
    /// The periodic checkpoints up to the present event are no longer thinned out for their number.
    void pinCheckpoints() { m_limits.pinnedEvent = m_rank.currentEvent() + 1; }

  private:
    /// The watches of a rank under the flight recorder.
    struct RecentWatches {
        RecentWatches(LoggedRank& rank, TimeNs wantedNs)
            : history(wantedNs, rank.localRanks), guard(rank.control, rank.localRanks) {}

        HistoryWatch history;
        MemoryGuard guard;
    };

    void feedLongHistory(HistoryService& history);
    void shareDisk();
    void releaseHeldFiles();
    void discardLog();
    void watchRecent();
    void endReplays(const std::string& reason);

    LoggedRank& m_rank;
    LogBudget& m_log;
    RankReplays& m_replays;
    RecorderService* m_recorder;
    RewindBudget m_budget;
    HeldFiles m_heldFiles;
    RetentionLimits m_limits;
    std::uint64_t m_measuredCalls = 0;
    std::optional<RecentWatches> m_recent;
};

} // namespace stopline::agent
