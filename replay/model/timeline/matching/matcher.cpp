#include "replay/model/timeline/matching/matcher.h"

#include "tracelib/format/functions/function_forms.h"

#include <algorithm>

namespace stopline::replay {

using trace::EventDetails;
using trace::FunctionId;

bool isSynchronousSend(FunctionId named) {
    const FunctionId function = trace::plainFunction(named);
    return function == FunctionId::Ssend || function == FunctionId::Issend ||
           function == FunctionId::Ssend_init;
}

bool isBufferedSend(FunctionId named) {
    const FunctionId function = trace::plainFunction(named);
    return function == FunctionId::Bsend || function == FunctionId::Ibsend ||
           function == FunctionId::Bsend_init;
}

std::uint32_t Matcher::channel(std::uint32_t comm, std::int32_t source, std::int32_t destination,
                               std::int32_t tag) {
    const std::size_t known = m_data.channels.size();
    const std::uint32_t id = m_data.channels.idOf({comm, source, destination, tag});
    for (const std::int32_t rank : {source, destination}) {
        if (id == known && m_data.hasEarly(rank) && m_data.rank(rank).early->incomplete) {
            m_data.channels.open(id).unknown = true;
        }
    }
    return id;
}

Message Matcher::prototype(std::int32_t rank, const EventDetails& d, bool send) const {
    Message record;
    record.commId = m_data.commEntries[m_data.commEntry(rank, d.comm)].id;
    record.state = send ? MessageState::Unreceived : MessageState::Unsent;
    if (send) {
        record.bytes = d.sendBytes;
        record.tag = d.sendTag;
        record.sender = RankId{rank};
        record.receiver = RankId{m_data.worldRank(rank, d.comm, d.sendPeer)};
    } else {
        record.bytes = d.recvBytes;
        record.tag = d.recvTag;
        record.receiver = RankId{rank};
        // With a wildcard for the tag alone the source is known.
        record.sender = RankId{m_data.worldRank(rank, d.comm, d.recvPeer)};
        record.wildcardSource = d.recvPeer == kAnySource;
        record.wildcardTag = d.recvTag == kAnyTag;
    }
    return record;
}

DetailsCache& Matcher::resolveFirst(std::int32_t rank, std::uint32_t details) {
    RankData& data = m_data.rank(rank);
    const bool plain = details < DetailsTable::kPlain;
    DetailsCache& cache = plain ? data.cache[details] : m_packed = {};
    const EventDetails& d = data.details.read(details, m_buffer);
    const auto keepPrototype = [&](bool send) {
        const std::size_t at = plain ? m_data.prototypes.size() : send ? 0 : 1;
        m_data.prototypes.resize(std::max(m_data.prototypes.size(), at + 1));
        m_data.prototypes[at] = prototype(rank, d, send);
        return static_cast<std::uint32_t>(at);
    };
    const std::uint32_t comm = m_data.commEntry(rank, d.comm);
    if (comm == kNone) {
        return cache; // the communicator may still be told
    }
    cache.resolved = true;
    cache.waitsForReceiver = isSynchronousSend(d.function) ||
                             (d.sendBytes > m_data.rules.eagerLimit && !isBufferedSend(d.function));
    if (const std::int32_t to = m_data.worldRank(rank, d.comm, d.sendPeer); to >= 0) {
        cache.sendChannel = channel(comm, rank, to, d.sendTag);
        cache.sendRecord = keepPrototype(true);
    }
    const std::int32_t from = m_data.worldRank(rank, d.comm, d.recvPeer);
    cache.receives = d.recvPeer == kAnySource || from >= 0;
    cache.wildcard = cache.receives && (d.recvPeer == kAnySource || d.recvTag == kAnyTag);
    if (cache.receives) {
        if (!cache.wildcard) {
            cache.recvChannel = channel(comm, from, rank, d.recvTag);
        }
        cache.recvRecord = keepPrototype(false);
    }
    return cache;
}

[[gnu::flatten]] std::uint32_t Matcher::send(std::int32_t rank, std::uint32_t call, std::uint32_t details) {
    const DetailsCache& cache = resolve(rank, details);
    if (cache.sendChannel == kNone) {
        return kNone;
    }
    const auto id = static_cast<std::uint32_t>(m_data.sends.size());
    OpenChannel& ch = m_data.channels.open(cache.sendChannel);
    const std::int64_t receive = ch.receiveAt(ch.sends.size());
    ch.sends.append(id);
    m_data.link(rank, call, Role::Send, id);
    SendHalf& half = m_data.sends.emplace_back();
    half.rank = rank;
    half.call = call;
    half.channel = cache.sendChannel;
    half.waitsForReceiver = cache.waitsForReceiver;
    touchProbes(ch, receive);
    if (receive < std::int64_t{ch.seen}) [[unlikely]] {
        m_data.noteMissing(rank, call);
    }
    if (!ch.hasReceive(receive)) {
        half.message = newRecord(m_data.prototypes[cache.sendRecord], id, kNone);
        m_data.messages[half.message].send = m_data.ref(rank, call);
        if (receive < 0) {
            setEarly(half.message);
        }
        return id;
    }
    const RecvHalf& recv = m_data.recvs[ch.recvs[static_cast<std::size_t>(receive)]];
    m_data.touch(recv.rank, recv.post);
    half.message = recv.message;
    m_data.halves[recv.message].send = id;
    Message& record = m_data.messages[recv.message];
    const Message& own = m_data.prototypes[cache.sendRecord];
    record.send = m_data.ref(rank, call);
    record.bytes = own.bytes;
    record.tag = own.tag;
    record.commId = own.commId;
    record.sender = own.sender;
    record.receiver = own.receiver;
    setState(recv.message, recv.done != kNone ? MessageState::Matched : MessageState::Posted);
    return id;
}

std::uint32_t Matcher::newHalf(std::int32_t rank, std::uint32_t call, std::uint32_t details) {
    const auto id = static_cast<std::uint32_t>(m_data.recvs.size());
    RecvHalf& half = m_data.recvs.emplace_back();
    half.rank = rank;
    half.post = call;
    half.start = call;
    half.details = details;
    m_data.link(rank, call, Role::Post, id);
    return id;
}

[[gnu::flatten]] std::uint32_t Matcher::post(std::int32_t rank, std::uint32_t call, std::uint32_t details) {
    const DetailsCache& cache = resolve(rank, details);
    if (!cache.receives) {
        return kNone;
    }
    const std::uint32_t id = newHalf(rank, call, details);
    RecvHalf& half = m_data.recvs[id];
    half.channel = cache.recvChannel;
    bool early = false;
    if (!cache.wildcard) {
        // No receive and no probe of this rank was later: it goes to the end of its channel.
        OpenChannel& ch = m_data.channels.open(cache.recvChannel);
        const std::int64_t sent = ch.sendAt(ch.recvs.size());
        ch.recvs.append(id);
        early = sent < 0;
        if (ch.hasSend(sent)) {
            const SendHalf& send = m_data.sends[ch.sends[static_cast<std::size_t>(sent)]];
            m_data.touch(send.rank, send.call);
            half.message = send.message;
            m_data.halves[half.message].recv = id;
            Message& record = m_data.messages[half.message];
            record.post = m_data.ref(rank, call);
            record.wildcardSource = false;
            record.wildcardTag = false;
            setState(half.message, MessageState::Posted);
            return id;
        }
    }
    half.message = newRecord(m_data.prototypes[cache.recvRecord], kNone, id);
    m_data.messages[half.message].post = m_data.ref(rank, call);
    if (early) {
        setEarly(half.message);
    }
    return id;
}

[[gnu::flatten]] void Matcher::sendDone(std::uint32_t half, std::uint32_t call, bool cancelled) {
    SendHalf& send = m_data.sends[half];
    if (send.done != kNone) {
        return;
    }
    send.done = call;
    touchMessage(send.message);
    if (call != send.call) {
        m_data.link(send.rank, call, Role::SendDone, half);
    }
    if (cancelled) {
        leaveSend(half);
    }
}

void Matcher::resolveWildcard(std::uint32_t half, const trace::Status& status) {
    const RecvHalf& recv = m_data.recvs[half];
    if (recv.channel == kNone && !recv.cancelled) {
        const std::int32_t rank = recv.rank;
        const EventDetails& d = m_data.rank(rank).details.read(recv.details, m_buffer);
        const std::int32_t from =
            m_data.worldRank(rank, d.comm, d.recvPeer == kAnySource ? status.source : d.recvPeer);
        const std::int32_t tag = d.recvTag == kAnyTag ? status.tag : d.recvTag;
        const std::uint32_t comm = m_data.commEntry(rank, d.comm);
        if (from >= 0 && tag >= 0 && comm != kNone) {
            join(half, channel(comm, from, rank, tag));
        }
    }
}

[[gnu::flatten]] void Matcher::recvDone(std::uint32_t half, std::uint32_t call, const trace::Status& status) {
    RecvHalf& recv = m_data.recvs[half];
    if (recv.done != kNone || recv.cancelled) { // a withdrawn receive has no message
        return;
    }
    const std::int32_t rank = recv.rank;
    recv.done = call;
    touchMessage(recv.message);
    if (call != recv.post && call != recv.start) {
        m_data.link(rank, call, Role::Done, half);
    }
    if (status.cancelled) {
        leaveRecv(half);
        return;
    }
    resolveWildcard(half, status);
    if (recv.channel != kNone) {
        const RankEvents& events = m_data.rank(rank).events;
        std::uint64_t& longest = m_data.channels.open(recv.channel).longestReceive;
        longest = std::max(longest, events.lastEvent() - events.beginOf(recv.post));
    }
    const std::uint32_t message = recv.message;
    Message& record = m_data.messages[message];
    record.done = m_data.ref(rank, call);
    if (m_data.halves[message].send != kNone) {
        setState(message, MessageState::Matched);
        return;
    }
    record.bytes = status.bytes;
    if (recv.channel == kNone && status.tag >= 0) {
        record.tag = status.tag;
    }
}

void Matcher::probed(std::int32_t rank, std::uint32_t call, const EventDetails& begin,
                     const EventDetails& end, bool takes) {
    const CommIndex commIndex = end.comm != kNoComm ? end.comm : begin.comm;
    const std::uint32_t comm = m_data.commEntry(rank, commIndex);
    const std::int32_t source = end.status.source != kNoPeer ? end.status.source : begin.recvPeer;
    const std::int32_t tag = end.status.tag != kNoTag ? end.status.tag : begin.recvTag;
    const std::int32_t from = m_data.worldRank(rank, commIndex, source);
    if (comm == kNone || from < 0 || tag < 0) {
        return;
    }
    const std::uint32_t channelId = channel(comm, from, rank, tag);
    if (takes) {
        const RankEvents& events = m_data.rank(rank).events;
        const std::uint32_t half = newHalf(rank, call, events.detailsOf(events.beginOf(call)));
        m_data.recvs[half].start = kNone;
        m_data.rank(rank).matched.push_back({half, comm, kNone, kNone});
        join(half, channelId);
        return;
    }
    OpenChannel& ch = m_data.channels.open(channelId);
    const auto id = static_cast<std::uint32_t>(m_data.probes.size());
    m_data.probes.push_back({rank, call, channelId, static_cast<std::uint32_t>(ch.recvs.size()),
                             static_cast<std::uint32_t>(m_data.recvs.size())});
    ch.probes.append(id);
    m_data.touch(rank, call);
    if (const std::int64_t at = ch.sendAt(ch.recvs.size()); ch.hasSend(at)) {
        const SendHalf& seen = m_data.sends[ch.sends[static_cast<std::size_t>(at)]];
        m_data.touch(seen.rank, seen.call);
    }
    m_data.link(rank, call, Role::Probe, id);
}

std::uint32_t Matcher::startMatched(std::int32_t rank, std::uint32_t call, CommIndex comm, trace::RequestRef message,
                                    std::uint32_t request) {
    const std::uint32_t entry = m_data.commEntry(rank, comm);
    if (const RankData& data = m_data.rank(rank); data.early != nullptr && message.back < trace::RequestRef::kUnknown &&
                                                  message.back >= data.messagesTaken) {
        return kNone; // taken before the start of the history
    }
    for (MatchedMessage& matched : m_data.rank(rank).matched) {
        if (matched.starter == kNone && (entry == kNone || matched.commEntry == entry)) {
            matched.starter = call;
            matched.request = request;
            m_data.recvs[matched.half].start = call;
            touchMessage(m_data.recvs[matched.half].message);
            m_data.link(rank, call, Role::Start, matched.half);
            return matched.half;
        }
    }
    return kNone;
}

bool Matcher::fits(const MatchedMessage& matched, const trace::Status& status) const {
    const Channel& ch = m_data.channels[m_data.recvs[matched.half].channel];
    const std::int32_t rank = m_data.recvs[matched.half].rank;
    if (ch.tag != status.tag) {
        return false;
    }
    // The status counts ranks as the communicator does: look for the view that belongs to the entry.
    const RankData& data = m_data.rank(rank);
    for (std::uint32_t comm = 0; comm < data.views.size(); ++comm) {
        if (data.views[comm].entry == matched.commEntry) {
            return m_data.worldRank(rank, CommIndex{comm}, status.source) == ch.source;
        }
    }
    return false;
}

std::uint32_t Matcher::settleMatched(std::int32_t rank, std::uint32_t half, const trace::Status& status) {
    RankData& data = m_data.rank(rank);
    auto& list = data.matched;
    const auto own =
        std::find_if(list.begin(), list.end(), [&](const MatchedMessage& m) { return m.half == half; });
    if (own == list.end()) {
        return half;
    }
    if (status.source == kProcNull) { // it received "no process"; the message is still to be received
        m_data.recvs[half].start = kNone;
        touchMessage(m_data.recvs[half].message);
        own->starter = kNone;
        own->request = kNone;
        return kNone;
    }
    auto right = own;
    const CommIndex named = own->starter != kNone ? m_data.beginDetails(rank, own->starter).comm : kNoComm;
    const std::uint32_t comm = m_data.commEntry(rank, named);
    if (status.source != kNoPeer && !fits(*own, status)) {
        const auto find = [&](bool free) {
            return std::find_if(list.begin(), list.end(), [&](const MatchedMessage& m) {
                return (comm == kNone || m.commEntry == comm) && (!free || m.starter == kNone) &&
                       fits(m, status);
            });
        };
        auto other = find(true);
        if (other == list.end()) {
            other = find(false);
        }
        if (other != list.end()) {
            std::swap(own->starter, other->starter);
            std::swap(own->request, other->request);
            for (const MatchedMessage* m : {&*own, &*other}) {
                m_data.recvs[m->half].start = m->starter;
                touchMessage(m_data.recvs[m->half].message);
                if (m->starter != kNone) {
                    // The link of the former choice stays; readers compare it with RecvHalf::start.
                    m_data.link(rank, m->starter, Role::Start, m->half);
                }
                if (m->request != kNone) {
                    data.requests[m->request].target = m->half;
                }
            }
            right = other;
        }
    }
    const std::uint32_t result = right->half;
    list.erase(right);
    return result;
}

} // namespace stopline::replay
