#include "replay/protocol/relay_protocol.h"

#include "replay/protocol/rewind_protocol.h"
#include "replay/protocol/wire.h"

#include <algorithm>
#include <ranges>
#include <tuple>
#include <utility>

namespace stopline::agent {

RelayControl RelayControl::decode(std::string_view body) {
    return wire::decode<RelayControl>(body).value_or(RelayControl());
}

std::string RelayControl::encode() const {
    return wire::encode(*this);
}

void FrameMerger::add(std::uint32_t agent, Channel channel, std::string_view body) {
    constexpr std::size_t kLongestCompared = 64 << 10;
    const bool compared = body.size() <= kLongestCompared;
    std::size_t& nextLayer = m_nextLayer[agent];
    const auto equal = compared ? m_compared.lower_bound({channel, body, nextLayer}) : m_compared.end();
    if (equal != m_compared.end() && equal->second->channel == channel && equal->second->body == body) {
        equal->second->agents.push_back(agent);
        nextLayer = equal->second->layer + 1;
        return;
    }
    m_entries.push_back(
        {.channel = channel, .body = std::string(body), .layer = nextLayer++, .agents = {agent}});
    m_bytes += sizeof(FrameHeader) + body.size();
    if (Entry& entry = m_entries.back(); compared) {
        m_compared[{channel, entry.body, entry.layer}] = &entry;
    }
}

std::string FrameMerger::take() {
    m_compared.clear();
    m_nextLayer.clear();
    std::ranges::stable_sort(m_entries, {}, &Entry::layer);
    std::string pairs;
    for (const Entry& entry : m_entries) {
        pairs += encodeFrame(kRelayChannel, {}, entryBytes<std::uint32_t>(entry.agents));
        pairs += encodeFrameHeader(entry.channel, {}, std::uint32_t(entry.body.size()));
        pairs += entry.body;
    }
    m_entries.clear();
    m_bytes = 0;
    return pairs;
}

std::chrono::milliseconds HostStatus::periodOfJob(int ranks) {
    constexpr int kRanksPerMillisecond = 40;
    // The recorder looks for a hang every 500 ms, and must have had a status by then.
    return std::chrono::milliseconds(std::clamp(ranks / kRanksPerMillisecond, 50, 400));
}

void HostStatus::release(std::uint32_t agent, FrameMerger& frames) {
    if (const auto entry = m_progress.extract(agent)) {
        frames.add(agent, kRelayChannel, RelayControl{.progress = {entry.mapped()}}.encode());
    }
}

std::string HostStatus::take() {
    if (m_progress.empty()) {
        return {};
    }
    const auto agents = std::ranges::to<std::vector>(std::views::keys(m_progress));
    const RelayControl status{.progress = std::ranges::to<std::vector>(std::views::values(m_progress))};
    m_progress.clear();
    return encodeFrame(kRelayChannel, {}, entryBytes<std::uint32_t>(agents)) +
           encodeFrame(kRelayChannel, {}, status.encode());
}

std::vector<std::uint32_t> FrameSplitter::agentsOf(const Frame& frame) {
    if (!m_agents.empty()) {
        return std::exchange(m_agents, {});
    }
    m_broken = m_broken || frame.channel() != kRelayChannel || frame.body.empty() ||
               frame.body.size() % sizeof(std::uint32_t) != 0;
    if (!m_broken) {
        m_agents = decodeEntries<std::uint32_t>(frame.body);
    }
    return {};
}

void ResendLog::keep(Channel channel, std::string_view body) {
    if (channel != kRelayChannel) {
        m_unconfirmed.append(encodeFrameHeader(channel, {}, std::uint32_t(body.size()))).append(body);
    }
}

bool ResendLog::confirm(std::uint64_t position) {
    if (position < m_confirmed || position - m_confirmed > m_unconfirmed.size()) {
        return false;
    }
    m_unconfirmed.erase(0, position - m_confirmed);
    m_confirmed = position;
    if (m_unconfirmed.size() < m_unconfirmed.capacity() / 4) {
        m_unconfirmed.shrink_to_fit();
    }
    return true;
}

std::string ResendLog::take(const Frame& frame) {
    constexpr std::uint64_t kConfirmEveryBytes = 16 << 10;
    bool isDue = false;
    if (frame.channel() == kRelayChannel) {
        const RelayControl control = RelayControl::decode(frame.body);
        // A wrong position only leaves frames in the log.
        std::ignore = confirm(control.received.value_or(m_confirmed));
        isDue = control.asks;
    } else {
        m_received += sizeof(FrameHeader) + frame.body.size();
        isDue = m_received - m_reported >= kConfirmEveryBytes;
    }
    if (!isDue) {
        return {};
    }
    m_reported = m_received;
    return RelayControl{.received = m_received}.encode();
}

} // namespace stopline::agent
