#include "replay/model/summaries/call_cursor.h"

#include "replay/model/summaries/call_reader.h"

#include <algorithm>

namespace stopline::replay {

CallCursor::CallCursor(const Timeline& timeline, const RunRange& range, CallFilter filter,
                       std::optional<CallRef> from, Direction direction)
    : m_timeline(&timeline), m_filter(std::move(filter)), m_forward(direction == Direction::Forward) {
    const TimeNs start = from ? timeline.axisTime(from->rank, beginEvent(timeline, *from)) : 0;
    for (std::int32_t i = 0; i < timeline.rankCount(); ++i) {
        const RankId rank{i};
        if (!m_filter.hasRank(rank)) {
            continue;
        }
        RunRange::Calls rest = range.calls(timeline, rank);
        if (from) {
            std::uint32_t split = 0;
            if (rank == from->rank) {
                split = from->call.value() + (m_forward ? 1 : 0);
            } else {
                split = callsBefore(timeline, rank,
                                    timeline.eventAtTime(rank, start + (rank < from->rank ? 1 : 0)));
            }
            (m_forward ? rest.first : rest.end) = std::clamp(split, rest.first, rest.end);
        }
        m_total += rest.end - rest.first;
        push(rank, rest);
    }
}

void CallCursor::push(RankId rank, RunRange::Calls rest) {
    if (rest.first >= rest.end) {
        return;
    }
    const CallRef call{rank, CallIndex{m_forward ? rest.first++ : --rest.end}};
    const EventIndex event = beginEvent(*m_timeline, call);
    const int sign = m_forward ? -1 : 1;
    m_heads.push_back({{sign * m_timeline->axisTime(rank, event), sign * rank.value()},
                       call,
                       m_timeline->eventDetails(rank, event),
                       rest});
    std::ranges::push_heap(m_heads, {}, &Head::order);
}

bool CallCursor::advance(Deadline deadline, const std::function<bool(CallRef)>& visit) {
    constexpr std::uint64_t kCallsPerCheck = 512;
    while (!m_heads.empty()) {
        std::ranges::pop_heap(m_heads, {}, &Head::order);
        const Head head = m_heads.back();
        m_heads.pop_back();
        push(head.call.rank, head.rest);
        if (m_filter.passes(*m_timeline, head.call, head.details) && !visit(head.call)) {
            return true;
        }
        if (++m_seen % kCallsPerCheck == 0 && deadline.passed()) {
            break;
        }
    }
    return exhausted();
}

} // namespace stopline::replay
