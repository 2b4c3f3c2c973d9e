#include "replay/analyses/checks/findings/memory/carried_messages.h"

#include "replay/model/describe/call_words.h"

#include <algorithm>

namespace stopline::replay {

std::vector<CarriedMessage> receiptsOf(const Timeline& timeline, RankId sender, const memory::Carried& sent) {
    const bool isRecorded =
        sender.value() < timeline.rankCount() && EventIndex(sent.event) <= timeline.lastEvent(sender);
    const std::optional<CallRef> send =
        isRecorded ? timeline.callAt(sender, EventIndex(sent.event)) : std::nullopt;
    if (!send) {
        return {};
    }
    std::vector<CarriedMessage> receipts;
    const auto add = [&](CallRef receive, memory::Carried bytes) {
        bytes.event = timeline.call(receive).end.value();
        receipts.push_back({*send, receive.rank, std::move(bytes)});
    };
    for (const MessageIndex index : timeline.messagesOf(*send)) {
        const Message message = timeline.messages()[index.value()];
        if (message.send == MaybeCall(*send) && message.done && message.bytes == sent.bytes) {
            add(*message.done, sent);
        }
    }
    const std::optional<CollectiveIndex> index = timeline.collectiveOf(*send);
    if (!index) {
        return receipts;
    }
    const Collective collective = timeline.collectives()[index->value()];
    const QString name = functionText(timeline, *send).toLower();
    memory::Carried arriving = sent;
    if (name.endsWith(u"reduce")) {
        arriving.hash = 0;
    } else if (name.endsWith(u"gather") && !name.contains(u"neighbor")) {
        const auto position =
            std::uint64_t(std::ranges::find(collective.members, sender) - collective.members.begin());
        arriving.hash = 0;
        arriving.bytes *= collective.members.size();
        for (std::uint64_t& bound : arriving.bounds) {
            bound += position * sent.bytes;
        }
    }
    // If all get the same data, the first members stand for the others.
    constexpr std::size_t kMostAlike = 4;
    const bool isAlike =
        name.contains(u"allgather") || name.contains(u"allreduce") || name.contains(u"bcast");
    for (std::size_t i = 0; i < collective.members.size() && (!isAlike || i < kMostAlike); ++i) {
        if (collective.arrived[i]) {
            add(*collective.arrived[i], arriving);
        }
    }
    return receipts;
}

} // namespace stopline::replay
