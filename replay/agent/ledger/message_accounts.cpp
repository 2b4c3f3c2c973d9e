#include "replay/agent/ledger/message_accounts.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/protocol/history/incoming_counts.h"
#include "replay/protocol/positional.h"

#include <algorithm>

namespace stopline::history {

/// A table with the usual few tags must never reach the size, because all ranks look through all handovers.
std::size_t MessageAccounts::handoverSizeFor(std::int32_t ranks) {
    constexpr std::size_t kChannelsOfAllPeers = 32768;
    constexpr std::size_t kSmallest = 128;
    constexpr std::size_t kLargest = 2048;
    return std::clamp(kChannelsOfAllPeers / std::size_t(std::max(ranks, 1)), kSmallest, kLargest);
}

MessageAccounts::MessageAccounts(RankSettings settings, std::size_t handoverSize)
    : m_settings(std::move(settings)), m_handoverSize(handoverSize),
      m_reader(m_settings.folder, m_settings.rank) {
    STOPLINE_ASSERT(handoverSize > 0, "a handover is not empty");
}

void MessageAccounts::note(const trace::MessageLabel& label) {
    if (label.kind == trace::MessageLabel::Kind::Sent) {
        m_ledger.countSend(label);
    } else {
        m_ledger.noteReceive(label, 1);
    }
}

void MessageAccounts::trim(std::uint64_t abandonedSet) {
    // While a cut is open, the handovers from after it must wait. This many counters take about 16 MiB.
    constexpr std::size_t kMostWaitingChannels = std::size_t{1} << 18;
    if (const std::vector<SentCounts> tables = m_ledger.takeSentCounts(m_handoverSize); !tables.empty()) {
        m_storedBytes += writeHandovers(m_settings.folder, m_set, m_settings.host, tables);
        for (const SentCounts& table : tables) {
            ++m_handoversTo[table.front().receiver];
        }
    }
    if (m_open && m_ledger.receivedChannels() > m_open->receivedChannels() + kMostWaitingChannels) {
        abandonCut();
    }
    m_channelsAfterReading = std::min(m_channelsAfterReading, m_ledger.receivedChannels());
    if (m_open || m_ledger.receivedChannels() < m_channelsAfterReading + m_handoverSize) {
        return;
    }
    // A handover that adds channels is ahead of this rank's log, and so are those that follow it.
    m_reader.read(std::max(m_set, abandonedSet) + 1, [this](const SentCounts& handedOver) {
        const std::size_t before = m_ledger.receivedChannels();
        subtract(handedOver);
        return m_ledger.receivedChannels() <= before;
    });
    m_channelsAfterReading = m_ledger.receivedChannels();
}

void MessageAccounts::subtract(const SentCounts& handedOver) {
    m_ledger.subtract(handedOver);
    for (const ChannelCount& sent : handedOver) {
        if (const auto owed = m_owed.find(sent.channel); owed != m_owed.end()) {
            owed->second -= sent.count;
        }
    }
}

void MessageAccounts::cut(std::uint64_t set) {
    STOPLINE_ASSERT(set > m_set, "cuts are made in the order of their numbers");
    m_set = set;
    m_open = MessageLedger({}, m_ledger.receiveState(), {});
}

/// The totals come first, so that a reader has them when it finds the counts.
void MessageAccounts::storeCounts() {
    HandoverTotalList totals;
    for (const auto& [receiver, records] : m_handoversTo) {
        totals.push_back({.receiver = receiver, .records = records});
    }
    if (!totals.empty()) {
        store(FileKind::Counts, RecordKind::HandoverTotals, positional::encode(std::move(totals)));
    }
    store(FileKind::Counts, RecordKind::Counts, positional::encode(m_ledger.sentCounts()));
}

void MessageAccounts::store(FileKind file, RecordKind kind, const std::string& payload) {
    m_storedBytes += m_settings.folder.append({.set = m_set, .host = m_settings.host, .kind = file}, kind,
                                              m_settings.rank, payload, kind == RecordKind::Counts);
}

bool MessageAccounts::settle() {
    if (!m_open) {
        return false;
    }
    MessageLedger& atCut = *m_open;
    const std::optional<IncomingCounts> incoming =
        readIncomingCounts(m_settings.folder, m_set, m_settings.host, m_settings.rank);
    if (!incoming) {
        return false;
    }
    if (m_reader.recordsRead() < incoming->handovers) {
        m_reader.read(m_set, [&](const SentCounts& handedOver) {
            subtract(handedOver);
            atCut.subtract(handedOver);
            return true;
        });
    }
    if (m_reader.recordsRead() != incoming->handovers) {
        return false;
    }
    m_reader.finish(m_set);
    const ReceiveState state = atCut.receiveState();
    for (const ChannelCount& received : state.counts) {
        if (received.count < 0) {
            m_owed[received.channel] = 0;
        }
    }
    for (const ChannelCount& sent : incoming->counts) {
        m_owed[sent.channel] = sent.count;
    }
    store(FileKind::States, RecordKind::Ledger, positional::encode(state));
    m_open.reset();
    return true;
}

std::vector<trace::MessageChannel> MessageAccounts::owedChannels() {
    std::erase_if(m_owed,
                  [this](const auto& owed) { return m_ledger.receivedIn(owed.first) >= owed.second; });
    std::vector<trace::MessageChannel> channels;
    channels.reserve(m_owed.size());
    for (const auto& [channel, count] : m_owed) {
        channels.push_back(channel);
    }
    return channels;
}

} // namespace stopline::history
