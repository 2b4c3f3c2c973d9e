// Decides whether the events of a partial timeline give the same answer as all events would.
#include "replay/model/timeline/timeline_impl.h"

#include <algorithm>
#include <set>

namespace stopline::replay {

namespace {

bool receivesProbedMessage(const trace::EventDetails& details) {
    const trace::CallClass kind = trace::functionClass(details.function);
    return kind == trace::CallClass::Mrecv || kind == trace::CallClass::Imrecv;
}

/// Returns true if the rank receives a probed message whose probe or send lies before a start. The floors do
/// not cover such a receive.
bool receivesEarlyProbedMessage(const Timeline& timeline, const TimelineData& data, RankId rank) {
    const auto isEarly = [&](MessageIndex index) {
        return timeline.messages()[index.value()].state == MessageState::Early;
    };
    const std::uint32_t calls =
        timeline.anyDetails(rank, receivesProbedMessage) ? timeline.callCount(rank) : 0;
    for (std::uint32_t call = 0; call < calls; ++call) {
        if (receivesProbedMessage(data.beginSample(rank.value(), call))) {
            const std::vector<MessageIndex> messages = timeline.messagesOf({rank, CallIndex(call)});
            if (messages.empty() || std::ranges::any_of(messages, isEarly)) {
                return true;
            }
        }
    }
    return false;
}

/// Returns true if the counts before the start tell all that the later calls depend on.
bool startsSuffice(const Timeline& timeline, const TimelineData& data) {
    const auto isWindow = [](const auto& comm) { return comm->kind == trace::CommKind::Window; };
    for (std::int32_t number = 0; number < data.rankCount(); ++number) {
        const RankData& rank = data.rank(number);
        if (receivesEarlyProbedMessage(timeline, data, RankId(number))) {
            return false;
        }
        const EarlyHistory* early = rank.early.get();
        if (early != nullptr &&
            (early->incomplete || early->isDoubtful || !early->calls.empty() ||
             timeline.hasThreads(RankId(number)) || std::ranges::any_of(rank.comms, isWindow))) {
            return false;
        }
    }
    return data.jobs.size() == 1;
}

/// At and above these positions, each call with a partner before the start has begun.
Positions floorsOf(const TimelineData& data) {
    Positions floors;
    floors.reserve(data.ranks.size());
    for (const RankData& rank : data.ranks) {
        floors.push_back(rank.floor);
    }
    return floors;
}

bool isNowhereBelow(const Positions& positions, const Positions& floors) {
    return positions.size() == floors.size() && std::ranges::equal(positions, floors, std::greater_equal());
}

/// Returns the ranks that have a message or a receive from before the start, which is still open.
std::set<std::int32_t> ranksWithEarlyWork(const TimelineData& data) {
    std::set<std::int32_t> ranks;
    for (std::size_t id = 0; id < data.channels.size(); ++id) {
        const Channel channel = data.channels[id];
        if (channel.sendAt(channel.recvs.size()) < 0 || channel.receiveAt(channel.sends.size()) < 0) {
            ranks.insert(channel.destination);
        }
    }
    const auto isActive = [](const auto& entry) { return entry.second.made.active != 0; };
    for (std::int32_t rank = 0; rank < data.rankCount(); ++rank) {
        if (data.hasEarly(rank) && std::ranges::any_of(data.rank(rank).early->open, isActive)) {
            ranks.insert(rank);
        }
    }
    return ranks;
}

/// Returns true if the call names a request that was made before the start. A persistent one counts only if
/// it has not been started since.
bool namesEarlyRequest(const TimelineData& data, CallRef call) {
    const std::int32_t rank = call.rank.value();
    const std::vector<trace::RequestRef> requests = data.beginDetails(rank, call.call.value()).requests;
    if (!data.hasEarly(rank) || requests.empty()) {
        return false;
    }
    std::size_t made = data.rank(rank).requests.size();
    for (std::uint32_t later = call.call.value() + 1; later < data.rank(rank).events.callCount(); ++later) {
        made -= trace::createsRequest(trace::functionClass(data.beginSample(rank, later).function)) ? 1 : 0;
    }
    const bool isLast = call.call.value() + 1 == data.rank(rank).events.callCount();
    return std::ranges::any_of(requests, [&](trace::RequestRef request) {
        return request.back < trace::RequestRef::kUnknown && request.back >= made &&
               !(isLast && data.namedRequest(rank, made, request));
    });
}

} // namespace

void Timeline::setPartial(bool isPartial) {
    m_impl->isPartial = isPartial;
}

bool Timeline::isPartial() const {
    return m_impl->isPartial;
}

bool Timeline::decidesWaits(std::span<const CallRef> calls) const {
    const TimelineData& data = m_impl->data;
    if (!isPartial() || calls.empty()) {
        return true;
    }
    if (!startsSuffice(*this, data)) {
        return false;
    }
    const std::set<std::int32_t> withEarlyWork = ranksWithEarlyWork(data);
    const auto isUndecided = [&](const Awaited& one) {
        if (one.collective) {
            return collectives()[one.collective->value()].early;
        }
        if (!one.message) {
            return false;
        }
        const Message message = messages()[one.message->value()];
        return message.state == MessageState::Early || withEarlyWork.contains(message.receiver.value());
    };
    return std::ranges::none_of(calls, [&](CallRef call) {
        std::vector<Awaited> work = awaited(call);
        for (const MessageIndex message : messagesOf(call)) {
            work.push_back({.message = message, .collective = std::nullopt});
        }
        work.push_back({.message = std::nullopt, .collective = collectiveOf(call)});
        const bool probes = data.beginDetails(call.rank.value(), call.call.value()).recvPeer != kNoPeer;
        return (probes && withEarlyWork.contains(call.rank.value())) || namesEarlyRequest(data, call) ||
               std::ranges::any_of(work, isUndecided);
    });
}

bool Timeline::decidesCut(const Cut& cut) const {
    if (!isPartial()) {
        return true;
    }
    std::vector<CallRef> entered;
    for (std::int32_t number = 0; number < rankCount(); ++number) {
        const RankId rank(number);
        const Place place = number < std::ssize(cut) ? cut[std::size_t(number)] : Place();
        if (place < reachableFrom(rank)) {
            return false;
        }
        if (const std::optional<CallRef> call = place.inside ? callAt(rank, place.event) : std::nullopt) {
            entered.push_back(*call);
        }
    }
    return startsSuffice(*this, m_impl->data) && decidesWaits(entered);
}

// Every edge that the timeline lacks starts at or below the floors. So a walk that covers the floors on all
// ranks has found what all events would give.
bool Timeline::decidesFrontiers(const Point& point, const Line& past, const Line& future) const {
    if (!isPartial()) {
        return true;
    }
    if (!m_impl->has(point.call) || !decidesCut(past.cut) || !decidesCut(future.cut)) {
        return false;
    }
    const TimelineData& data = m_impl->data;
    const Positions floors = floorsOf(data);
    Raise before(data, Relation::Synchronising);
    before.need(point.call.rank.value(), positionOf(placeOf(point)));
    before.fix(point.call.rank.value());
    before.run();
    Raise closedFloors(data, Relation::Synchronising);
    for (std::int32_t rank = 0; rank < data.rankCount(); ++rank) {
        closedFloors.need(rank, floors[std::size_t(rank)]);
    }
    closedFloors.run();
    return isNowhereBelow(before.positions(), floors) &&
           isNowhereBelow(positionsOf(data, future.cut), closedFloors.positions());
}

} // namespace stopline::replay
