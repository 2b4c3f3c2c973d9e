#include "replay/model/summaries/logical_clock.h"

#include "replay/model/summaries/call_reader.h"

#include <algorithm>
#include <utility>

namespace stopline::replay {

LogicalClock::LogicalClock(const Timeline& timeline) : m_timeline(&timeline) {
    update();
}

void LogicalClock::update() {
    m_ranks.resize(std::size_t(m_timeline->rankCount()));
    std::uint64_t total = 0;
    for (std::int32_t i = 0; i < m_timeline->rankCount(); ++i) {
        Rank& rank = of(RankId{i});
        rank.first = m_timeline->firstEvent(RankId{i}).value();
        rank.last = m_timeline->lastEvent(RankId{i}).value();
        total += rank.last + 1 - rank.first;
    }
    if (std::exchange(m_total, total) == total) {
        return;
    }
    m_remaining = total;
    m_ready.clear();
    m_meetings.clear();
    for (std::int32_t i = 0; i < m_timeline->rankCount(); ++i) {
        Rank& rank = of(RankId{i});
        if (m_provisional) {
            rank.steps.truncate(rank.firm);
            rank.now = rank.firm == 0 ? 0 : std::as_const(rank.steps)[rank.firm - 1];
        }
        rank.sender.reset();
        rank.collective.reset();
        rank.waiters.clear();
        rank.posted.clear();
        m_remaining -= rank.steps.size();
        m_ready.emplace_back(i);
    }
    for (const MessageIndex index : m_timeline->openMessages()) {
        if (const Message message = m_timeline->messages()[index.value()]; message.post && !message.done) {
            of(message.post->rank).posted.push_back(message);
        }
    }
    m_provisional = false;
}

bool LogicalClock::advance(Deadline deadline) {
    constexpr int kRunsPerCheck = 16;
    do {
        for (int i = 0; i < kRunsPerCheck && !done(); ++i) {
            if (m_ready.empty()) {
                breakCycle();
            }
            const RankId rank = m_ready.front();
            m_ready.pop_front();
            run(rank);
        }
    } while (!done() && !deadline.passed());
    return done();
}

double LogicalClock::progress() const {
    return done() ? 1 : 1 - double(m_remaining) / double(m_total);
}

std::uint64_t LogicalClock::step(RankId id, EventIndex event) const {
    const Rank& rank = m_ranks[std::size_t(id.value())];
    const std::uint64_t index = std::max(event.value(), rank.first) - rank.first;
    return index < rank.steps.size() ? rank.steps[index] : rank.now + 1 + index - rank.steps.size();
}

EventIndex LogicalClock::computedUpTo(RankId rank) const {
    return EventIndex{m_ranks[std::size_t(rank.value())].next().value() - 1};
}

std::size_t LogicalClock::bytes() const {
    std::size_t sum = 0;
    for (const Rank& rank : m_ranks) {
        sum += rank.steps.bytes();
    }
    return sum;
}

/// The timeline may have grown since update().
bool LogicalClock::knows(MaybeCall call) {
    return call && std::size_t(call->rank.value()) < m_ranks.size() &&
           beginEvent(*m_timeline, *call).value() <= of(call->rank).last;
}

bool LogicalClock::isAhead(CallRef call) {
    return beginEvent(*m_timeline, call) >= of(call.rank).next();
}

/// An earlier receive that has not completed may turn out to have taken this message, or to be cancelled.
bool LogicalClock::mayBeRematched(const Message& message) {
    constexpr std::size_t kMostCompared = 64;
    const std::vector<Message>& posted = of(message.done->rank).posted;
    return posted.size() > kMostCompared || std::ranges::any_of(posted, [&](const Message& other) {
               return other.post->call <= message.post->call && other.commId == message.commId &&
                      (other.wildcardTag || other.tag == message.tag) &&
                      (other.wildcardSource || other.sender == message.sender);
           });
}

void LogicalClock::run(RankId id) {
    constexpr int kEventsPerTurn = 256;
    const Rank& rank = of(id);
    for (int i = 0; i < kEventsPerTurn; ++i) {
        const EventIndex event = rank.next();
        if (event.value() > rank.last) {
            return;
        }
        const auto call = m_timeline->callAt(id, event);
        if (!call) {
            assign(id, rank.now + 1);
        } else if (!(m_timeline->isBegin(id, event) ? begin(*call) : end(*call))) {
            return;
        }
    }
    m_ready.push_back(id);
}

void LogicalClock::assign(RankId id, std::uint64_t step) {
    constexpr std::size_t kCompactEvery = 256;
    Rank& rank = of(id);
    rank.steps.push_back(step);
    rank.now = step;
    --m_remaining;
    if (rank.steps.size() % kCompactEvery == 0) {
        rank.steps.compact();
    }
    while (!rank.waiters.empty() && rank.waiters.begin()->first < rank.next().value()) {
        const RankId waiter = rank.waiters.begin()->second;
        rank.waiters.erase(rank.waiters.begin());
        if (std::exchange(of(waiter).sender, std::nullopt)) {
            m_ready.push_back(waiter);
        }
    }
}

bool LogicalClock::begin(CallRef call) {
    Rank& rank = of(call.rank);
    const auto index = m_timeline->collectiveOf(call);
    const auto starts = [&](const Collective& collective) {
        // Members mostly stand in rank order, so the search starts there.
        const std::size_t count = collective.arrived.size();
        for (std::size_t i = 0; i < count; ++i) {
            if (collective.arrived[(std::size_t(call.rank.value()) + i) % count] == MaybeCall(call)) {
                return true;
            }
        }
        return false;
    };
    if (!index || !starts(m_timeline->collectives()[index->value()])) {
        assign(call.rank, rank.now + 1);
        return true;
    }
    Meeting& meeting = m_meetings[*index];
    if (meeting.waiting.empty()) {
        const Collective& collective = m_timeline->collectives()[index->value()];
        for (const MaybeCall member : collective.arrived) {
            if (knows(member)) {
                meeting.expected += isAhead(*member) ? 1 : 0;
            } else if (!collective.early) {
                noteUnknownPartner();
            }
        }
    }
    meeting.waiting.push_back(call.rank);
    rank.collective = index;
    if (meeting.waiting.size() >= meeting.expected) {
        release(*index);
    }
    return false;
}

bool LogicalClock::end(CallRef call) {
    Rank& rank = of(call.rank);
    std::uint64_t latest = rank.now;
    const DetailsPtr resultOwner =
        m_timeline->sharedDetails(call.rank, m_timeline->eventDetails(call.rank, rank.next()));
    const trace::EventDetails& result = *resultOwner;
    const trace::CallClass kind = trace::functionClass(result.function);
    const bool mayReceive =
        !result.completions.empty() || (kind != trace::CallClass::Send && !trace::createsRequest(kind));
    for (const MessageIndex index : mayReceive ? m_timeline->messagesOf(call) : std::vector<MessageIndex>()) {
        const Message message = m_timeline->messages()[index.value()];
        if (message.done != MaybeCall(call) || message.state == MessageState::Cancelled ||
            message.state == MessageState::Early) {
            continue;
        }
        if (!knows(message.send)) {
            noteUnknownPartner();
            continue;
        }
        if (!m_provisional && mayBeRematched(message)) {
            noteUnknownPartner();
        }
        const EventIndex sent = beginEvent(*m_timeline, *message.send);
        if (Rank& sender = of(message.send->rank); sent >= sender.next()) {
            rank.sender = message.send->rank;
            sender.waiters.emplace(sent.value(), call.rank);
            return false;
        }
        latest = std::max(latest, step(message.send->rank, sent));
    }
    assign(call.rank, latest + 1);
    return true;
}

void LogicalClock::release(CollectiveIndex collective) {
    const Meeting meeting = std::move(m_meetings.extract(collective).mapped());
    std::uint64_t latest = 0;
    for (const RankId member : meeting.waiting) {
        latest = std::max(latest, of(member).now);
    }
    for (const RankId member : meeting.waiting) {
        of(member).collective.reset();
        assign(member, latest + 1);
        m_ready.push_back(member);
    }
}

void LogicalClock::noteUnknownPartner() {
    if (!std::exchange(m_provisional, true)) {
        for (Rank& rank : m_ranks) {
            rank.firm = rank.steps.size();
        }
    }
}

RankId LogicalClock::awaitedBy(RankId id) {
    const Rank& rank = of(id);
    if (rank.sender) {
        return *rank.sender;
    }
    for (const MaybeCall member : m_timeline->collectives()[rank.collective->value()].arrived) {
        if (knows(member) && isAhead(*member) && of(member->rank).collective != rank.collective) {
            return member->rank;
        }
    }
    return id;
}

/// All unfinished ranks wait, so some of them wait in a cycle. Its collective that returned first is the one
/// that did not synchronise. A cycle of messages alone comes from a contradictory trace.
void LogicalClock::breakCycle() {
    const auto blocked =
        std::ranges::find_if(m_ranks, [](const Rank& rank) { return rank.sender || rank.collective; });
    RankId start{std::int32_t(blocked - m_ranks.begin())};
    for (std::vector<bool> seen(m_ranks.size()); !seen[std::size_t(start.value())];
         start = awaitedBy(start)) {
        seen[std::size_t(start.value())] = true;
    }
    std::optional<CollectiveIndex> earliest;
    TimeNs earliestReturn = 0;
    RankId at = start;
    do {
        const TimeNs returned = m_timeline->axisTime(at, EventIndex{of(at).next().value() + 1});
        if (of(at).collective && (!earliest || returned < earliestReturn)) {
            earliest = of(at).collective;
            earliestReturn = returned;
        }
        at = awaitedBy(at);
    } while (at != start);
    if (earliest) {
        release(*earliest);
        return;
    }
    of(start).sender.reset();
    assign(start, of(start).now + 1);
    m_ready.push_back(start);
}

} // namespace stopline::replay
