#pragma once

#include "replay/debugger/session/api/thread_api.h"

namespace stopline::replay {

struct Core;
class RankTable;
class RankTargets;
class RankViews;
class VariableInspector;

/// Reads the stacks of threads for ThreadApi, and selects a thread. StopSystem owns it.
class ThreadInspector final : public ThreadApi {
  public:
    ThreadInspector(Core& core, RankTargets& targets, const RankViews& views, VariableInspector& inspector);

    Task<QVector<ThreadStack>> collectStacks(QVector<RankId> ranks, Threads threads) override;
    Task<> selectThread(RankId rank, int thread) override;

  private:
    [[nodiscard]] bool isSpared(RankId rank) const;
    /// With `peeks`, a stack is read without gdb where that is possible.
    Task<QVector<ThreadStack>> stacksOfRank(RankId rank, Threads threads, bool peeks);

    const RankTable& m_ranks;
    RankTargets& m_targets;
    const RankViews& m_views;
    VariableInspector& m_inspector;
};

} // namespace stopline::replay
