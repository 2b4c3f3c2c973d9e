#include "replay/agent/ledger/message_ledger.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/protocol/history/history_error.h"

#include <algorithm>
#include <utility>

namespace stopline::history {

using trace::MessageChannel;
using trace::MessageLabel;

MessageLedger::MessageLedger(const SentCounts& sent, const ReceiveState& received, OnNumbered onReceive)
    : m_unsettled(received.unsettled.begin(), received.unsettled.end()),
      m_blocked(std::size_t(std::ranges::count(received.unsettled, 0U, &UnsettledReceive::request))),
      m_onReceive(std::move(onReceive)) {
    for (const ChannelCount& one : sent) {
        m_sent[one.receiver][one.channel] = one.count;
    }
    for (const ChannelCount& one : received.counts) {
        addReceived(one.channel, one.count);
    }
}

std::uint64_t MessageLedger::countSend(const MessageLabel& label) {
    STOPLINE_ASSERT(label.kind == MessageLabel::Kind::Sent, "only sends have a receiver");
    return std::uint64_t(m_sent[label.partner][label.channel]++);
}

std::int64_t MessageLedger::addReceived(const MessageChannel& channel, std::int64_t messages) {
    const auto entry = m_received.try_emplace(channel, 0).first;
    const std::int64_t before = std::exchange(entry->second, entry->second + messages);
    if (entry->second == 0) {
        m_received.erase(entry);
    }
    return before;
}

std::vector<SentCounts> MessageLedger::takeSentCounts(std::size_t leastChannels) {
    std::vector<SentCounts> tables;
    for (auto& [receiver, counts] : m_sent) {
        if (counts.size() >= leastChannels) {
            appendCounts(receiver, std::exchange(counts, {}), tables.emplace_back());
        }
    }
    return tables;
}

void MessageLedger::subtract(const SentCounts& handedOver) {
    for (const ChannelCount& sent : handedOver) {
        addReceived(sent.channel, -sent.count);
    }
}

bool MessageLedger::isBlocked(std::size_t index) const {
    const MessageChannel channel = m_unsettled[index].channel;
    return std::any_of(m_unsettled.begin(), m_unsettled.begin() + std::ptrdiff_t(index),
                       [&](const UnsettledReceive& earlier) {
                           return earlier.request != 0 && earlier.channel.accepts(channel);
                       });
}

void MessageLedger::settle(std::size_t index, bool isLowestPossible) {
    const UnsettledReceive receive = m_unsettled[index];
    STOPLINE_ASSERT(receive.request == 0 && m_blocked > 0, "only a complete receive gets an ordinal");
    m_unsettled.erase(m_unsettled.begin() + std::ptrdiff_t(index));
    --m_blocked;
    number(receive, isLowestPossible);
}

void MessageLedger::number(const UnsettledReceive& receive, bool isLowestPossible) {
    const std::int64_t ordinal = addReceived(receive.channel, 1);
    if (m_onReceive) {
        m_onReceive({.place = receive.place,
                     .channel = receive.channel,
                     .ordinal = ordinal,
                     .isLowestPossible = isLowestPossible});
    }
}

void MessageLedger::noteReceive(const MessageLabel& label, std::uint64_t place) {
    constexpr std::size_t kMostUnsettled = std::size_t{1} << 18;
    if (m_unsettled.size() >= kMostUnsettled) {
        throw HistoryError("a receive stays open while very many later ones that it could match complete");
    }
    if (label.kind == MessageLabel::Kind::Posted) {
        m_unsettled.push_back({.channel = {label.channel}, .request = label.partner});
        return;
    }
    if (label.partner == 0 && label.kind != MessageLabel::Kind::Empty && m_unsettled.empty()) {
        number({.channel = {label.channel}, .place = place}, false); // no earlier receive can block it
        return;
    }
    std::size_t index = m_unsettled.size();
    if (label.partner == 0) {
        m_unsettled.push_back({.channel = {label.channel}});
    } else {
        index = std::size_t(std::ranges::find(m_unsettled, label.partner, &UnsettledReceive::request) -
                            m_unsettled.begin());
    }
    if (index == m_unsettled.size()) {
        throw HistoryError("its log completes a receive that was not posted");
    }
    const MessageChannel pattern = m_unsettled[index].channel;
    if (label.kind == MessageLabel::Kind::Empty) {
        m_unsettled.erase(m_unsettled.begin() + std::ptrdiff_t(index));
    } else {
        m_unsettled[index] = {.channel = {label.channel}, .place = place};
        ++m_blocked;
    }
    while (m_blocked != 0 && index < m_unsettled.size()) {
        const UnsettledReceive& later = m_unsettled[index];
        if (later.request == 0 && pattern.accepts(later.channel) && !isBlocked(index)) {
            settle(index);
        } else {
            ++index;
        }
    }
}

void MessageLedger::settleAll() {
    std::vector<MessageChannel> wildcards;
    while (!m_unsettled.empty()) {
        const MessageChannel channel = m_unsettled.front().channel;
        if (m_unsettled.front().request == 0) {
            settle(0, std::ranges::any_of(wildcards,
                                          [&](const MessageChannel& one) { return one.accepts(channel); }));
            continue;
        }
        if (channel.isExact()) {
            addReceived(channel, 1);
        } else {
            wildcards.push_back(channel);
        }
        m_unsettled.pop_front();
    }
}

std::size_t MessageLedger::sentChannels() const {
    std::size_t channels = 0;
    for (const auto& [receiver, counts] : m_sent) {
        channels += counts.size();
    }
    return channels;
}

std::int64_t MessageLedger::receivedIn(const MessageChannel& channel) const {
    const auto found = m_received.find(channel);
    return found != m_received.end() ? found->second : 0;
}

void MessageLedger::appendCounts(std::uint32_t receiver, const Counts& counts, SentCounts& all) {
    for (const auto& [channel, count] : counts) {
        all.push_back({.receiver = receiver, .channel = {channel}, .count = count});
    }
}

SentCounts MessageLedger::sentCounts() const {
    SentCounts all;
    for (const auto& [receiver, counts] : m_sent) {
        appendCounts(receiver, counts, all);
    }
    return all;
}

ReceiveState MessageLedger::receiveState() const {
    ReceiveState state{.unsettled = {m_unsettled.begin(), m_unsettled.end()}};
    appendCounts(0, m_received, state.counts);
    return state;
}

} // namespace stopline::history
