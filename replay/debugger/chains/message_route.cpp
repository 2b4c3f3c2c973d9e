#include "replay/debugger/chains/message_route.h"

#include "replay/model/describe/call_words.h"

#include <algorithm>

namespace stopline::replay {

using trace::Movement;

namespace {

using Senders = Result<std::vector<Sender>>;

Error unknownSender() {
    return {ErrorCode::Unavailable, QStringLiteral("the recording does not tell which call sent it")};
}

const trace::EventDetails& argumentsOf(const Timeline& timeline, CallRef call) {
    return timeline.details(call.rank, timeline.call(call).beginDetails);
}

const std::vector<std::int32_t>& peersOf(const trace::CommInfo& comm) {
    return comm.remote.empty() ? comm.members : comm.remote;
}

/// The timeline counts a persistent or matched receive as posted by another call than the one with the
/// buffer.
bool fitsReceive(const Timeline& timeline, CallRef post, const Message& message) {
    const trace::EventDetails& wanted = argumentsOf(timeline, post);
    const trace::CommInfo& comm = timeline.comm(post.rank, wanted.comm);
    return message.commId == comm.id && (wanted.recvTag < 0 || wanted.recvTag == message.tag) &&
           (wanted.recvPeer < 0 || peersOf(comm).at(std::size_t(wanted.recvPeer)) == message.sender.value());
}

Senders messageSender(const Timeline& timeline, CallRef post, CallRef done,
                      const seek::ReceivedElement& element) {
    std::vector<MessageIndex> fitting;
    for (const MessageIndex index : timeline.messagesOf(done)) {
        const Message message = timeline.messages()[index.value()];
        if (!message.send || message.done != MaybeCall(done)) {
            continue;
        }
        if (message.post == MaybeCall(post)) {
            fitting = {index};
            break;
        }
        if (message.bytes == element.bytes && fitsReceive(timeline, post, message)) {
            fitting.push_back(index);
        }
    }
    for (const MessageIndex index : timeline.messagesOf(post)) { // the data can arrive before the completion
        if (const Message message = timeline.messages()[index.value()];
            message.send && message.post == MaybeCall(post)) {
            fitting = {index};
        }
    }
    if (fitting.size() != 1) {
        return unknownSender();
    }
    Sender sender = senderOf(timeline, fitting.front());
    sender.element.offset = element.offset;
    return std::vector{sender};
}

Senders collectiveSenders(const Timeline& timeline, CallRef post, const seek::ReceivedElement& element) {
    const auto index = timeline.collectiveOf(post);
    const QString name = functionText(timeline, post).toLower();
    if (!index || name.contains(u"_init")) {
        return unknownSender();
    }
    const Collective collective = timeline.collectives()[index->value()];
    const trace::CommInfo& comm = timeline.comm(post.rank, argumentsOf(timeline, post).comm);
    const std::vector<std::int32_t>& peers = peersOf(comm);
    const int self = int(std::ranges::find(comm.members, post.rank.value()) - comm.members.begin());
    seek::SentElement sent{0, element.offset, element.bytes, element.peer, self, element.edge};
    int count = 1;
    if (reduces(element.movement)) {
        sent.sender = 0;
        if (name.contains(u"exscan")) {
            count = self;
        } else if (name.contains(u"scan")) {
            count = self + 1;
        } else {
            count = int(peers.size());
        }
    } else if (element.movement == Movement::Broadcast || element.movement == Movement::Scatter) {
        sent.sender = argumentsOf(timeline, post).root;
    } else if (element.peer < 0) {
        sent.blockBytes = std::max<std::uint64_t>(element.bytes / peers.size(), 1);
        sent.sender = int(element.offset / sent.blockBytes);
        sent.offset = element.offset % sent.blockBytes;
    }
    std::vector<Sender> senders;
    for (; std::ssize(senders) < count; ++sent.sender) {
        const RankId rank(std::size_t(sent.sender) < peers.size() ? peers[std::size_t(sent.sender)] : -1);
        const auto position =
            std::size_t(std::ranges::find(collective.members, rank) - collective.members.begin());
        if (position == collective.members.size() || !collective.arrived[position]) {
            return unknownSender();
        }
        sent.event = timeline.call(*collective.arrived[position]).begin.value();
        senders.push_back({rank, sent});
    }
    return senders;
}

} // namespace

Sender senderOf(const Timeline& timeline, MessageIndex message) {
    const CallRef send = *timeline.messages()[message.value()].send;
    Sender sender{send.rank, {}};
    sender.element.event = timeline.call(send).begin.value();
    for (const MessageIndex index : timeline.messagesOf(send)) {
        if (index == message) {
            break;
        }
        const Message earlier = timeline.messages()[index.value()];
        sender.element.edge += earlier.send == MaybeCall(send) && earlier.bytes > 0 ? 1 : 0;
    }
    return sender;
}

Senders sendersOf(const Timeline& timeline, RankId rank, EventIndex done,
                  const seek::ReceivedElement& element) {
    const auto post = timeline.callAt(rank, EventIndex(element.postEvent));
    const auto completion = timeline.callAt(rank, done);
    if (!post || !completion) {
        return unknownSender();
    }
    return element.movement == Movement::Message ? messageSender(timeline, *post, *completion, element)
                                                 : collectiveSenders(timeline, *post, element);
}

} // namespace stopline::replay
