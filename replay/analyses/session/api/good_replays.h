#pragma once

#include "gdbmi/base/tasks/task.h"
#include "replay/analyses/comparison/report.h"
#include "replay/debugger/chains/origin_chain.h"
#include "replay/debugger/session/api/recording_api.h"
#include "replay/protocol/experiment_protocol.h"

namespace stopline::replay {

/// The change with which an experiment has brought a value of a chain closer to the good one.
struct ChainRepair {
    RankId rank{0};
    experiment::Change change;
    bool correctsStart = false; ///< It is true if the chain's first value has become the good one.
};

/// The ranks of the good run. Each replays alone from its first query on.
class GoodReplays : public Interface {
  public:
    /// Replays rank 0 ahead of its queries. Those queries report a failure.
    virtual Task<> prepare() = 0;
    /// The answer's error ends the task.
    virtual Task<seek::Answer> ask(RankId rank, seek::Query query) = 0;
    /// Call it only after rank 0 has answered.
    [[nodiscard]] virtual const RecordingApi& recording() const = 0;
    /// Returns true only if the good data changes nothing that its receiver sends or writes, nor what it
    /// keeps unless `mayKeepOtherData`.
    virtual Task<bool> changesNothing(compare::Difference difference, bool mayKeepOtherData) = 0;

    /// Works as `diff-origin` does, from a value and its counterpart. It starts a chain of OriginApi.
    virtual Status followBoth(const OriginChoice& own, const OriginChoice& theirs, const GoodRun& good) = 0;
    /// Returns the counterpart of that chain.
    [[nodiscard]] virtual const OriginChain& chain() const = 0;
    /// Returns the repair of that chain's verdict, if the verdict has an experiment.
    [[nodiscard]] virtual const ChainRepair& repair() const = 0;
};

} // namespace stopline::replay
