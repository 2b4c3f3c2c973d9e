#include "replay/model/summaries/call_filter.h"

#include "replay/model/summaries/call_reader.h"

#include <algorithm>

namespace stopline::replay {

bool CallFilter::hasRank(RankId rank) const {
    return ranks.empty() || std::binary_search(ranks.begin(), ranks.end(), rank);
}

bool CallFilter::passes(const Message& message) const {
    return (!comm || message.commId == comm) && (!tag || message.tag == tag);
}

bool CallFilter::passes(const Timeline& timeline, CallRef call, DetailsId begin) const {
    if (!checksArguments()) {
        return true;
    }
    const DetailsPtr detailsOwner = timeline.sharedDetails(call.rank, begin);
    const trace::EventDetails& details = *detailsOwner;
    if (details.comm != kNoComm) {
        if (comm && timeline.comm(call.rank, details.comm).id != comm) {
            return false;
        }
        if (!tag || details.sendTag == tag || details.recvTag == tag) {
            return true;
        }
        if (details.recvTag != kAnyTag) {
            return false;
        }
        if (const Call whole = timeline.call(call);
            whole.end.value() != 0 &&
            timeline.sharedDetails(call.rank, whole.endDetails)->status.tag == tag) {
            return true;
        }
    }
    for (const MessageIndex index : timeline.messagesOf(call)) {
        if (passes(timeline.messages()[index.value()])) {
            return true;
        }
    }
    const auto collective = tag ? std::nullopt : timeline.collectiveOf(call);
    return collective && timeline.collectives()[collective->value()].commId == comm;
}

RunRange RunRange::ofTime(const Timeline& timeline, TimeNs from, TimeNs to) {
    RunRange range;
    for (std::int32_t rank = 0; rank < timeline.rankCount(); ++rank) {
        range.m_events.push_back(
            {timeline.eventAtTime(RankId{rank}, from), timeline.eventAtTime(RankId{rank}, to)});
    }
    range.clipTo(from, to);
    return range;
}

void RunRange::clipTo(TimeNs from, TimeNs to) {
    m_from = from;
    m_to = to;
}

RunRange::Events RunRange::events(const Timeline& timeline, RankId rank) const {
    if (m_events.empty()) {
        return {timeline.firstEvent(rank), EventIndex{timeline.lastEvent(rank).value() + 1}};
    }
    return std::size_t(rank.value()) < m_events.size() ? m_events[std::size_t(rank.value())] : Events{};
}

RunRange::Calls RunRange::calls(const Timeline& timeline, RankId rank) const {
    const Events span = events(timeline, rank);
    Calls found{callsBefore(timeline, rank, span.first), callsBefore(timeline, rank, span.end)};
    if (found.first > 0 && timeline.isBegin(rank, EventIndex{span.first.value() - 1})) {
        --found.first;
    }
    return found;
}

TimeNs RunRange::clippedLength(TimeNs from, TimeNs to) const {
    return std::max<TimeNs>(0, std::min(to, m_to) - std::max(from, m_from));
}

} // namespace stopline::replay
