// Inside of the timeline.
#pragma once

#include "replay/model/timeline/timeline.h"

#include "replay/model/timeline/causality/closure.h"
#include "replay/model/timeline/matching/one_sided.h"
#include "replay/model/timeline/waits/rank_end.h"
#include "replay/model/timeline/timeline_axis.h"
#include "replay/model/timeline/waits/timeline_reason.h"
#include "replay/model/timeline/matching/timeline_recorder.h"

#include <algorithm>
#include <map>
#include <mutex>

namespace stopline::replay {

struct Timeline::Impl {
    Impl(std::int32_t ranks, TransportRules rules) : data(make(ranks, rules)), recorder(data), axis(data) {}

    static TimelineData make(std::int32_t ranks, TransportRules rules) {
        TimelineData data;
        data.rules = rules;
        JobRanks first;
        first.size = std::max(ranks, 0);
        data.addJob(first);
        return data;
    }
    [[nodiscard]] bool has(RankId rank) const { return rank.value() >= 0 && rank.value() < data.rankCount(); }
    [[nodiscard]] bool has(CallRef ref) const {
        return has(ref.rank) && ref.call.value() < data.rank(ref.rank.value()).events.callCount();
    }
    [[nodiscard]] Line line(const Positions& positions) const {
        return {cutOf(positions), obstaclesOf(data, positions)};
    }

    TimelineData data;
    MessageList messages{data.messages};
    StoredList<Collective> collectives{data.collectives};
    Recorder recorder;
    TimeAxis axis;
    std::map<RankId, RankEnd> ends;
    /// The decoded details that Timeline::details() has returned references to.
    std::map<std::pair<RankId, DetailsId>, trace::EventDetails> lent;
    std::size_t lentBytes = 0;
    std::mutex lentLock;
    bool isPartial = false;
};

} // namespace stopline::replay
