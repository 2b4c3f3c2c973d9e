#include "replay/model/summaries/range_profile.h"

#include "tracelib/format/poll_time.h"

#include <algorithm>

namespace stopline::replay {

void SiteTime::add(const SiteTime& other) {
    if (calls == 0 || other.longest > longest) {
        longest = other.longest;
        longestCall = other.longestCall;
    }
    function = other.function;
    calls += other.calls;
    total += other.total;
}

RangeProfile::RangeProfile(const Timeline& timeline, const RunRange& range, CallFilter filter)
    : m_timeline(&timeline), m_range(range), m_filter(std::move(filter)) {
    for (std::int32_t i = 0; i < timeline.rankCount(); ++i) {
        const RankId rank{i};
        const RunRange::Calls calls =
            m_filter.hasRank(rank) ? range.calls(timeline, rank) : RunRange::Calls{};
        m_ranks.push_back({calls, calls.first});
        m_total += calls.end - calls.first;
        if (timeline.callCount(rank) > 0) {
            m_end = std::max(m_end, timeline.axisTime(rank, timeline.lastEvent(rank)));
        }
    }
}

bool RangeProfile::advance(Deadline deadline) {
    constexpr std::uint64_t kCallsPerCheck = 1024;
    // The ranks move through the run side by side, because they share the compressed pages of messages.
    constexpr std::uint64_t kCallsPerRound = 100'000;
    const std::uint64_t rounds = m_total / kCallsPerRound + 1;
    for (; m_seen < m_total; ++m_turn) {
        const RankId id{std::int32_t(m_turn % m_ranks.size())};
        Rank& rank = m_ranks[std::size_t(id.value())];
        const auto [first, end] = rank.calls;
        const std::uint64_t goal = first + (end - first) * (m_turn / m_ranks.size() + 1) / rounds;
        while (rank.next < goal) {
            addCall({id, CallIndex{rank.next}}, rank.next == first || rank.next + 1 == end);
            ++rank.next;
            if (++m_seen % kCallsPerCheck == 0 && deadline.passed()) {
                return false;
            }
        }
    }
    collectTraffic();
    return true;
}

void RangeProfile::addCall(CallRef ref, bool atEdge) {
    const Call call = m_timeline->call(ref);
    if (!m_filter.passes(*m_timeline, ref, call.beginDetails)) {
        return;
    }
    // Execution time leaves out the debugger's stops, which axis time may contain.
    TimeNs length = call.endTime - call.beginTime;
    if (const bool open = call.end.value() == 0; open || atEdge) {
        const TimeNs from = m_timeline->axisTime(ref.rank, call.begin);
        const TimeNs inside =
            m_range.clippedLength(from, open ? m_end : m_timeline->axisTime(ref.rank, call.end));
        length = open ? inside : std::min(length, inside);
    }
    const DetailsPtr beginOwner = m_timeline->sharedDetails(ref.rank, call.beginDetails);
    const trace::EventDetails& begin = *beginOwner;
    if (trace::isPoll(trace::functionClass(begin.function))) {
        // Only its end tells how much of a poll was spent in MPI.
        length =
            call.end.value() == 0
                ? 0
                : trace::timeInsidePoll(length, m_timeline->sharedDetails(ref.rank, call.endDetails)->mode);
    }
    m_sites[{begin.site, begin.function}].add({begin.function, {}, 1, length, length, ref});
    if (!atEdge || call.begin >= m_range.events(*m_timeline, ref.rank).first) {
        addMessages(ref, begin);
    }
}

void RangeProfile::addMessages(CallRef ref, const trace::EventDetails& begin) {
    if (begin.sendTag == kNoTag && trace::functionClass(begin.function) != trace::CallClass::Start) {
        return;
    }
    for (const MessageIndex index : m_timeline->messagesOf(ref)) {
        const Message message = m_timeline->messages()[index.value()];
        if (message.send == MaybeCall(ref) && message.state != MessageState::Cancelled &&
            message.receiver.value() >= 0 && m_filter.passes(message)) {
            Traffic& pair = m_ranks[std::size_t(ref.rank.value())]
                                .sent.try_emplace(message.receiver, Traffic{ref.rank, message.receiver})
                                .first->second;
            ++pair.messages;
            pair.bytes += message.bytes;
        }
    }
}

void RangeProfile::collectTraffic() {
    for (Rank& rank : m_ranks) {
        for (const auto& [receiver, pair] : rank.sent) {
            m_traffic.push_back(pair);
        }
        rank.sent.clear();
    }
}

std::vector<SiteTime> RangeProfile::sites(const std::function<std::string(CallRef)>& place) const {
    std::map<std::pair<std::string, trace::FunctionId>, SiteTime> merged;
    for (const auto& [address, site] : m_sites) {
        merged[{place(site.longestCall), site.function}].add(site);
    }
    std::vector<SiteTime> all;
    for (auto& [key, site] : merged) {
        site.place = key.first;
        all.push_back(std::move(site));
    }
    std::ranges::stable_sort(all, std::greater{}, &SiteTime::total);
    return all;
}

} // namespace stopline::replay
