#include "replay/analyses/explain/plans/omissions.h"

#include <QString>

#include <algorithm>
#include <set>

namespace stopline::replay {

namespace {

void findExample(const Timeline& timeline, const Message& open, Omission& omission) {
    constexpr std::size_t kRecentMessages = 20'000;
    const bool sends = omission.kind == Omission::Kind::Send;
    const MessageList& messages = timeline.messages();
    for (std::size_t i = messages.size();
         i-- > messages.size() - std::min(messages.size(), kRecentMessages);) {
        const Message one = messages[i];
        const MaybeCall own = sends ? one.send : one.post;
        const MaybeCall other = sends ? one.post : one.send;
        if (!own || !other || one.commId != open.commId ||
            (one.tag != open.tag &&
             detailsOf(timeline, *other).site != detailsOf(timeline, omission.waiter).site)) {
            continue;
        }
        if (own->rank == omission.rank && other->rank == omission.waiter.rank) {
            omission.example = *own;
            omission.repeatsExample =
                detailsOf(timeline, *other).site == detailsOf(timeline, omission.waiter).site;
            omission.continuesSeries =
                omission.repeatsExample &&
                timeline.call(*other).end.value() + 1 == timeline.call(omission.waiter).begin.value();
            return;
        }
        omission.example = omission.example.value_or(*own);
    }
}

void addAbsentMember(const Timeline& timeline, CallRef waiter, std::vector<Omission>& found) {
    const Collective collective = timeline.collectives()[timeline.collectiveOf(waiter).value().value()];
    for (std::size_t i = 0; i < collective.members.size(); ++i) {
        const MaybeCall call = collective.arrived[i];
        const auto instead = call ? std::optional(*call) : lastCallOf(timeline, collective.members[i]);
        if (instead &&
            (!call || detailsOf(timeline, *call).function != detailsOf(timeline, waiter).function)) {
            found.push_back({Omission::Kind::Collective, collective.members[i], waiter, *instead, waiter});
            return;
        }
    }
}

} // namespace

std::optional<CallRef> lastCallOf(const Timeline& timeline, RankId rank) {
    const bool hasCalls =
        rank.value() >= 0 && rank.value() < timeline.rankCount() && timeline.callCount(rank) > 0;
    return hasCalls ? timeline.callAt(rank, timeline.lastEvent(rank)) : std::nullopt;
}

const trace::EventDetails& detailsOf(const Timeline& timeline, CallRef call) {
    return timeline.details(call.rank, timeline.call(call).beginDetails);
}

bool Omission::isMadeBy(const Timeline& timeline, const std::string& function,
                        const std::vector<std::uint64_t>& arguments) const {
    const trace::EventDetails& waiting = detailsOf(timeline, waiter);
    if (kind == Kind::Collective) {
        return function == trace::functionName(waiting.function);
    }
    const QString name = QString::fromStdString(function).toLower();
    const bool sends = kind == Kind::Send;
    std::size_t peerAt = 3;
    if (!sends && name.contains(u"sendrecv")) {
        peerAt = name.contains(u"replace") ? 5 : 8;
    }
    if (!name.contains(sends ? u"send" : u"recv") || arguments.size() <= peerAt + 1 ||
        waiting.comm == kNoComm) {
        return false;
    }
    const auto& members = timeline.comm(waiter.rank, waiting.comm).members;
    const auto peer = std::int32_t(arguments[peerAt]);
    const auto tag = std::int32_t(arguments[peerAt + 1]);
    return peer >= 0 && peer < std::ssize(members) && members[std::size_t(peer)] == waiter.rank.value() &&
           (sends ? waiting.recvTag == kAnyTag || waiting.recvTag == tag : tag < 0 || waiting.sendTag == tag);
}

std::optional<CallRef> Omission::constructorOfCommunicator(const Timeline& timeline) const {
    const CommIndex comm = detailsOf(timeline, waiter).comm;
    if (kind != Kind::Collective || comm == kNoComm || timeline.comm(waiter.rank, comm).parent == kNoComm) {
        return std::nullopt;
    }
    // Communicators are mostly made at the start.
    constexpr std::uint64_t kMostEvents = 200'000;
    for (std::uint64_t event = 1; event < std::min(timeline.call(waiter).begin.value(), kMostEvents);
         event += 2) {
        const auto call = timeline.callAt(waiter.rank, EventIndex(event));
        if (call && timeline.call(*call).end.value() != 0 &&
            timeline.details(waiter.rank, timeline.call(*call).endDetails).newComm == comm) {
            return call;
        }
    }
    return std::nullopt;
}

bool Omission::isFinal(const Timeline& timeline) const {
    return continuesSeries || detailsOf(timeline, instead).function == trace::FunctionId::Finalize ||
           timeline.collectiveOf(instead);
}

std::vector<Omission> omissionsBetween(const Timeline& timeline, CallRef one, CallRef other) {
    if (!timeline.collectiveOf(one) || one.rank == other.rank) {
        return {};
    }
    return {{Omission::Kind::Collective, other.rank, one, other, one},
            {Omission::Kind::Collective, one.rank, other, one, other}};
}

std::vector<Omission> findOmissions(const Timeline& timeline) {
    constexpr std::size_t kMostMessages = 32;
    std::vector<Omission> found;
    for (const MessageIndex index : timeline.openMessages()) {
        const Message open = timeline.messages()[index.value()];
        const bool sends = open.state == MessageState::Unsent;
        const MaybeCall waiter = sends ? open.post : open.send;
        const auto instead = lastCallOf(timeline, sends ? open.sender : open.receiver);
        if (waiter && instead && (sends || open.state == MessageState::Unreceived) &&
            found.size() < kMostMessages) {
            const auto awaited = timeline.awaited(lastCallOf(timeline, waiter->rank).value());
            if (timeline.call(*waiter).end.value() == 0 ||
                std::ranges::count(awaited, std::optional(index), &Timeline::Awaited::message) > 0) {
                found.push_back({sends ? Omission::Kind::Send : Omission::Kind::Receive, instead->rank,
                                 *waiter, *instead});
                findExample(timeline, open, found.back());
            }
        }
    }
    std::set<CollectiveIndex> seen;
    for (int rank = 0; rank < timeline.rankCount(); ++rank) {
        const auto call = lastCallOf(timeline, RankId(rank));
        const auto collective =
            call && timeline.call(*call).end.value() == 0 ? timeline.collectiveOf(*call) : std::nullopt;
        if (collective && seen.insert(*collective).second) {
            addAbsentMember(timeline, *call, found);
        }
    }
    std::ranges::stable_sort(found, {}, [&timeline](const Omission& one) {
        return std::tuple(!one.continuesSeries, !one.isFinal(timeline), !one.example, one.waiter.rank);
    });
    return found;
}

} // namespace stopline::replay
