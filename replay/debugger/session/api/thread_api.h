#pragma once

#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"

namespace stopline::replay {

struct ThreadStack {
    RankId rank{0};
    int thread = 0;            ///< This is gdb's number.
    QVector<mi::Frame> frames; ///< The innermost is first.
    QString problem;           ///< It says why there are no frames.
};

enum class Threads {
    Selected,
    All,
    /// It starts no gdb in a large job. The frames may then have the level -1, and cannot be selected.
    SelectedForMerging,
};

/// The threads of stopped ranks.
class ThreadApi : public Interface {
  public:
    /// The stacks are in the order of ranks and threads. A rank that cannot answer says why, so the task
    /// never fails.
    virtual Task<QVector<ThreadStack>> collectStacks(QVector<RankId> ranks, Threads threads) = 0;
    /// Stacks, variables and steps use this thread until the rank stops again.
    virtual Task<> selectThread(RankId rank, int thread) = 0;
};

} // namespace stopline::replay
