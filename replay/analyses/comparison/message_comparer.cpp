#include "replay/analyses/comparison/message_comparer.h"

namespace stopline::compare {

namespace {

std::optional<std::uint64_t> hashOfWholeMessage(const Operation& operation) {
    return operation.blocks.size() == 1 && operation.blocks.front().bytes == operation.bytes
               ? std::optional(operation.blocks.front().hash)
               : std::nullopt;
}

} // namespace

MessageComparer::Channel MessageComparer::channelOf(RankId receiver, const Operation& delivery) {
    return {delivery.key.comm, delivery.key.peer, receiver.value(), delivery.key.tag};
}

void MessageComparer::send(StartedPair send) {
    const Operation::Key& key = send.bad.key;
    const Channel channel{key.comm, send.rank.value(), key.peer, key.tag};
    m_inFlight[channel].push_back(std::move(send));
}

bool MessageComparer::hasSendFor(RankId receiver, const Operation& delivery) const {
    return m_inFlight.contains(channelOf(receiver, delivery));
}

std::uint64_t MessageComparer::deliver(RankId receiver, const Operation& delivery, RankSource& source,
                                       ReferenceRank* reference) {
    constexpr std::ptrdiff_t kMostCandidates = 1024;
    const auto channel = m_inFlight.find(channelOf(receiver, delivery));
    if (channel == m_inFlight.end()) {
        return 0;
    }
    // Receives need not complete in the order in which they matched.
    std::deque<StartedPair>& queue = channel->second;
    const auto candidatesEnd = queue.begin() + std::min(std::ssize(queue), kMostCandidates);
    auto match = std::find_if(queue.begin(), candidatesEnd, [&delivery](const StartedPair& one) {
        return hashOfWholeMessage(one.bad) == hashOfWholeMessage(delivery);
    });
    match = match == candidatesEnd ? queue.begin() : match;
    const StartedPair send = std::move(*match);
    queue.erase(match);
    if (queue.empty()) {
        m_inFlight.erase(channel);
    }
    if (!send.good || delivery.skipped) {
        return send.time;
    }
    const auto good = reference != nullptr ? reference->takeData(delivery.key, hashOfWholeMessage(*send.good))
                                           : std::nullopt;
    if (send.ignored() || delivery.ignored() || (good && good->ignored())) {
        return send.time;
    }
    if (!good || totalBytes(good->blocks) < good->bytes || totalBytes(delivery.blocks) < delivery.bytes) {
        compareSends(send);
        return send.time;
    }
    ++m_judge.report().messages;
    const bool otherSize = send.bad.bytes != send.good->bytes;
    if (!otherSize && sameData(good->blocks, delivery.blocks)) {
        return send.time;
    }
    const auto values = m_judge.compare({reference->reader().source(), good->blocks},
                                        {source, delivery.blocks}, send.fields(), send.good->call);
    const bool sizeCounts = otherSize && m_judge.sizeCounts(send.good->call);
    if (sizeCounts || values) {
        Difference difference = send.difference(sizeCounts ? Difference::Kind::Size : Difference::Kind::Value,
                                                values ? values->first.offset : 0);
        difference.values = values;
        difference.receiver = CallSpot::of(receiver, delivery.call);
        difference.delivery = EventIndex(delivery.event);
        m_judge.add(difference);
        m_judge.addDelivery(difference);
    }
    return send.time;
}

void MessageComparer::compareSends(const StartedPair& send) {
    const bool hashed = send.bad.bytes == 0 || (!send.bad.blocks.empty() && !send.good->blocks.empty());
    ++(hashed ? m_judge.report().messages : m_unlogged);
    if (send.bad.bytes != send.good->bytes) {
        if (m_judge.sizeCounts(send.good->call)) {
            m_judge.add(send.difference(Difference::Kind::Size));
        }
    } else if (send.sendsOtherData() && m_judge.hashCounts(send.fields(), send.good->call)) {
        m_judge.add(send.difference(Difference::Kind::Data));
    }
}

void MessageComparer::finish() {
    for (const auto& [channel, queue] : std::exchange(m_inFlight, {})) {
        for (const StartedPair& send : queue) {
            if (send.good && !send.ignored()) {
                compareSends(send);
            }
        }
    }
}

} // namespace stopline::compare
