#include "replay/model/summaries/call_reader.h"

#include <algorithm>

namespace stopline::replay {

void CallReader::load(std::uint32_t call) {
    // Chunks overlap, so a short run of calls that is read again and again stays in one.
    constexpr std::uint32_t kStride = 512;
    m_first = call / kStride * kStride;
    m_ids.resize(std::min(4 * kStride, m_timeline->callCount(m_rank) - m_first));
    for (std::uint32_t i = 0; i < m_ids.size(); ++i) {
        m_ids[i] = m_timeline->beginDetailsOf({m_rank, CallIndex{m_first + i}});
    }
}

std::uint32_t callsBefore(const Timeline& timeline, RankId rank, EventIndex event) {
    const std::uint64_t last = timeline.lastEvent(rank).value();
    for (std::uint64_t at = std::max(event, timeline.firstEvent(rank)).value(); at <= last; ++at) {
        if (timeline.isBegin(rank, EventIndex{at})) {
            return timeline.callAt(rank, EventIndex{at})->call.value();
        }
    }
    return timeline.callCount(rank);
}

EventIndex beginEvent(const Timeline& timeline, CallRef call) {
    return timeline.callsAlternate(call.rank)
               ? EventIndex{timeline.firstEvent(call.rank).value() + 2 * std::uint64_t{call.call.value()}}
               : timeline.call(call).begin;
}

} // namespace stopline::replay
