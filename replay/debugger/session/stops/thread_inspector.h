#pragma once

#include "replay/debugger/session/api/thread_api.h"

namespace stopline::replay {

struct Core;
class RankTable;
class RankTargets;
class RankViews;
class VariableInspector;

class ThreadInspector final : public ThreadApi {
  public:
    ThreadInspector(Core& core, RankTargets& targets, const RankViews& views, VariableInspector& inspector);

    void collectStacks(const QVector<RankId>& ranks, Threads threads,
                       const ResultHandler<QVector<ThreadStack>>& handler) override;
    void selectThread(RankId rank, int thread, const ResultHandler<Unit>& handler) override;

  private:
    const RankTable& m_ranks;
    RankTargets& m_targets;
    const RankViews& m_views;
    VariableInspector& m_inspector;
};

} // namespace stopline::replay
