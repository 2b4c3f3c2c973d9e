// Balances the messages of one running rank against those of its peers, through the history's files. At a
// cut, it stores the rank's counts and learns which messages cross that cut. Between the cuts, it forgets the
// channels on which both ends agree, so its memory does not grow with the number of tags.
//
// The rank's log writer owns it, and gives it the labels and the cuts in the order of the log.
#pragma once

#include "replay/agent/ledger/message_ledger.h"
#include "replay/protocol/history/handovers.h"
#include "replay/protocol/history/history_protocol.h"

#include <optional>

namespace stopline::history {

/// The members that use files throw HistoryError.
class MessageAccounts {
  public:
    /// A sender hands its counts for a receiver over when they have this many channels.
    [[nodiscard]] static std::size_t handoverSizeFor(std::int32_t ranks);

    MessageAccounts(RankSettings settings, std::size_t handoverSize);

    void note(const trace::MessageLabel& label);
    /// Hands large tables over, and takes those of other ranks if the own one has grown. `abandonedSet` is
    /// the latest set that was given up, whose cut other ranks may have made without this one.
    void trim(std::uint64_t abandonedSet);

    /// Begins the cut of a set.
    void cut(std::uint64_t set);
    /// Stores this rank's counts at the cut. Call it right after cut(), unless the set has been given up.
    void storeCounts();
    /// Reads what routeCounts() has stored for the open cut. Returns true, and closes the cut, when the
    /// messages to this rank are known and its state is stored.
    [[nodiscard]] bool settle();
    /// The cut's set will not be complete.
    void abandonCut() { m_open.reset(); }
    /// False also if the cut has been given up because it needed too much memory.
    [[nodiscard]] bool hasOpenCut() const { return m_open.has_value(); }

    /// The channels with messages that were sent before a settled cut, and have not arrived.
    [[nodiscard]] std::vector<trace::MessageChannel> owedChannels();
    [[nodiscard]] std::uint64_t storedBytes() const { return m_storedBytes; }
    /// The number of counters in memory.
    [[nodiscard]] std::size_t size() const { return m_ledger.sentChannels() + m_ledger.receivedChannels(); }

  private:
    using ChannelCounts = std::map<trace::MessageChannel, std::int64_t>;

    void subtract(const SentCounts& handedOver);
    void store(FileKind file, RecordKind kind, const std::string& payload);

    RankSettings m_settings;
    std::size_t m_handoverSize;
    MessageLedger m_ledger;
    HandoverReader m_reader;
    std::map<std::uint32_t, std::uint64_t> m_handoversTo; ///< The number of written ones, by receiver.
    std::size_t m_channelsAfterReading = 0;
    std::uint64_t m_set = 0;             ///< That of the latest cut.
    std::optional<MessageLedger> m_open; ///< The rank's receives at a cut that is not settled yet.
    ChannelCounts m_owed; ///< A channel is owed until the ledger has counted this many receives.
    std::uint64_t m_storedBytes = 0;
};

} // namespace stopline::history
