#pragma once

#include "replay/debugger/job/rank_view.h"
#include "replay/model/timeline/timeline.h"

namespace stopline::replay {

struct Core;
class CurrentRecording;
class RankTable;
class RankTargets;
class RecordSystem;
class RecordingOpener;
class RewindControl;
class SourceLocator;
class StopLocator;

/// Builds the view of each rank from the state of its current process, and completes it from the timeline.
/// StopSystem owns it.
class RankViews {

  public:
    RankViews(Core& core, RecordSystem& record, const RankTargets& targets, const StopLocator& locator);

    [[nodiscard]] RankView view(RankId rank) const;
    [[nodiscard]] RankBrief brief(RankId rank) const;
    /// As view(), with the agent's latest report for a rank that runs.
    [[nodiscard]] RankView latest(RankId rank) const;
    [[nodiscard]] RankBrief latestBrief(RankId rank) const;
    [[nodiscard]] Cut places() const;
    [[nodiscard]] bool allStopped() const;

  private:
    /// A rank that undo or redo brought back shows the reason of its original stop.
    [[nodiscard]] StopWhy shownWhy(RankId rank, const RankBrief& state) const;

    const RankTable& m_ranks;
    const RewindControl& m_rewind;
    const CurrentRecording& m_recording;
    const RecordingOpener& m_opener;
    const SourceLocator& m_sources;
    const RankTargets& m_targets;
    const StopLocator& m_locator;
};

} // namespace stopline::replay
