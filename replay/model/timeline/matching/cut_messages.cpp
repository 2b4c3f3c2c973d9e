#include "replay/model/timeline/matching/cut_messages.h"

namespace stopline::replay {

namespace {

void addChannelAcross(const TimelineData& data, const Channel& channel, std::span<const EventIndex> last,
                      std::vector<MessageIndex>& found) {
    const RankEvents& sender = data.rank(channel.source).events;
    const RankEvents& receiver = data.rank(channel.destination).events;
    const std::uint64_t senderLast = last[static_cast<std::size_t>(channel.source)].value();
    const std::uint64_t receiverLast = last[static_cast<std::size_t>(channel.destination)].value();
    const auto isSent = [&](std::uint32_t send) {
        return sender.beginOf(data.sends[send].call) <= senderLast;
    };
    const auto postedBy = [&](std::uint64_t event) {
        const auto isPosted = [&](std::uint32_t recv) {
            return receiver.beginOf(data.recvs[recv].post) <= event;
        };
        return std::partition_point(channel.recvs.begin(), channel.recvs.end(), isPosted) -
               channel.recvs.begin();
    };

    std::int64_t from = 0;
    auto to = static_cast<std::int64_t>(channel.recvs.size());
    if (receiver.isRegular()) { // matched probes of several threads are not in the order of their begins
        const std::int64_t sent = channel.receiveAt(static_cast<std::size_t>(
            std::partition_point(channel.sends.begin(), channel.sends.end(), isSent) -
            channel.sends.begin()));
        const std::int64_t complete = postedBy(receiverLast - std::min(receiverLast, channel.longestReceive));
        from = std::max(from, std::min(sent, complete));
        to = std::min(to, std::max(sent, postedBy(receiverLast)));
    }
    for (auto at = static_cast<std::size_t>(from); at < static_cast<std::size_t>(to); ++at) {
        const RecvHalf recv = data.recvs[channel.recvs[at]];
        if (recv.done == kNone || !channel.hasSend(channel.sendAt(at))) {
            continue;
        }
        if (isSent(channel.sends[static_cast<std::size_t>(channel.sendAt(at))])
                ? receiver.endOf(recv.done) > receiverLast
                : receiver.beginOf(recv.post) <= receiverLast) {
            found.emplace_back(recv.message);
        }
    }
}

} // namespace

std::vector<MessageIndex> findMessagesAcross(const TimelineData& data, std::span<const EventIndex> last) {
    std::vector<MessageIndex> found;
    for (std::size_t id = 0; id < data.channels.size(); ++id) {
        addChannelAcross(data, data.channels[id], last, found);
    }
    std::sort(found.begin(), found.end());
    return found;
}

} // namespace stopline::replay
