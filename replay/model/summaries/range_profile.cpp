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
    if (const auto rank = range.stepRank()) {
        const auto [first, end] = range.events(timeline, *rank);
        for (const EventIndex event : {first, end}) {
            if (const auto call = timeline.callAt(*rank, event)) {
                m_borders.emplace_back(timeline, Moment::of({*call, !timeline.isBegin(*rank, event)}));
            }
        }
    }
    if (m_borders.size() < 2) {
        m_borders.clear();
        beginRanks();
    }
}

bool RangeProfile::alignStep(Deadline deadline) {
    if (!std::ranges::all_of(m_borders, [deadline](Alignment& one) { return one.advance(deadline); })) {
        return false;
    }
    const Cut start = m_borders.front().nearestCut().cut;
    const Cut end = m_borders.back().nearestCut().cut;
    std::vector<RunRange::Events> events;
    for (std::size_t i = 0; i < start.size(); ++i) {
        const auto nextEvent = [this, rank = RankId{std::int32_t(i)}](const Place& place) {
            const bool isBefore =
                !place.inside && place.event.value() != 0 && m_timeline->isBegin(rank, place.event);
            return EventIndex{place.event.value() + (isBefore ? 0 : 1)};
        };
        events.push_back({nextEvent(start[i]), nextEvent(std::max(start[i], end[i]))});
    }
    m_range = RunRange(std::move(events));
    m_borders.clear();
    beginRanks();
    return true;
}

void RangeProfile::beginRanks() {
    for (std::int32_t i = 0; i < m_timeline->rankCount(); ++i) {
        const RankId rank{i};
        const RunRange::Calls calls =
            m_filter.hasRank(rank) ? m_range.calls(*m_timeline, rank) : RunRange::Calls{};
        m_ranks.push_back({calls, calls.first});
        m_total += calls.end - calls.first;
        // A range of events has the gap after each of its calls. One of time can also begin within a gap.
        m_ranks.back().computing = gapBefore({rank, CallIndex{calls.first}}, true);
        if (calls.first < calls.end) {
            m_ranks.back().computing += gapBefore({rank, CallIndex{calls.end}}, false);
        }
        if (m_timeline->callCount(rank) > 0) {
            m_end = std::max(m_end, m_timeline->axisTime(rank, m_timeline->lastEvent(rank)));
        }
    }
}

TimeNs RangeProfile::gapBefore(CallRef ref, bool onlyIfCut) const {
    if (ref.call.value() == 0 || ref.call.value() >= m_timeline->callCount(ref.rank)) {
        return 0;
    }
    const Call before = m_timeline->call({ref.rank, CallIndex{ref.call.value() - 1}});
    const Call call = m_timeline->call(ref);
    if (before.end.value() == 0 || before.end > call.begin) { // the calls of two threads overlap
        return 0;
    }
    const TimeNs from = m_timeline->axisTime(ref.rank, before.end);
    const TimeNs to = m_timeline->axisTime(ref.rank, call.begin);
    const TimeNs inside = m_range.clippedLength(from, to);
    return onlyIfCut && inside == to - from ? 0 : std::min(inside, call.beginTime - before.endTime);
}

bool RangeProfile::advance(Deadline deadline) {
    if (!m_borders.empty() && !alignStep(deadline)) {
        return false;
    }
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
    Rank& rank = m_ranks[std::size_t(ref.rank.value())];
    rank.computing += std::max<TimeNs>(0, call.beginTime - rank.lastEnd.value_or(call.beginTime));
    rank.lastEnd = call.end.value() != 0 ? std::optional(call.endTime) : std::nullopt;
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
    const trace::CallClass kind = trace::functionClass(begin.function);
    if (trace::isPoll(kind) && call.end.value() == 0) {
        length = 0; // only its end tells how much of a poll was spent in MPI
    } else if (trace::isPoll(kind)) {
        const TimeNs inside =
            trace::timeInsidePoll(length, m_timeline->sharedDetails(ref.rank, call.endDetails)->mode);
        rank.computing += length - inside;
        length = inside;
    }
    if (kind != trace::CallClass::Init && kind != trace::CallClass::Finalize) {
        rank.waiting += length;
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

std::vector<RankTime> RangeProfile::rankTimes() const {
    std::vector<RankTime> times;
    for (std::size_t i = 0; i < m_ranks.size(); ++i) {
        if (const RankId rank{std::int32_t(i)}; m_filter.hasRank(rank)) {
            times.push_back({rank, m_ranks[i].computing, m_ranks[i].waiting});
        }
    }
    return times;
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
