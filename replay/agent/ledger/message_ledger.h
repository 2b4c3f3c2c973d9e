// Gives each message of a rank its ordinal in its channel. The sender and the receiver come to the same one.
//
// MPI matches the messages of a channel with receives in the order in which those were posted. A receive
// therefore gets its ordinal when all earlier ones that could match its channel are complete.
//
// The ordinals of a channel start from 0 again after a handover of its counts; see message_accounts.h.
#pragma once

#include "replay/protocol/history/history_records.h"

#include <deque>
#include <functional>
#include <map>

namespace stopline::history {

/// Counts the messages of one rank by channel. MessageAccounts owns the ledger of a running rank, and
/// UnpackedLog makes one for a replay. The labels must come in the order of the log.
class MessageLedger {
  public:
    struct Numbered {
        std::uint64_t place = 0; ///< 0 for a receive that was complete in the first state
        trace::MessageChannel channel = {};
        std::int64_t ordinal = 0; ///< It is negative for a message that was sent before a handover.
        bool isLowestPossible = false;
    };
    using OnNumbered = std::function<void(const Numbered&)>;

    MessageLedger() = default;
    /// Goes on from a cut.
    MessageLedger(const SentCounts& sent, const ReceiveState& received, OnNumbered onReceive);

    /// Returns the ordinal of a Sent label.
    std::uint64_t countSend(const trace::MessageLabel& label);
    /// Takes any label but Sent. `place` must not be 0, and identifies the receive for OnNumbered. Throws
    /// HistoryError.
    void noteReceive(const trace::MessageLabel& label, std::uint64_t place);
    /// At the end of a log. An open receive without a wildcard has then taken a message, and the others none.
    void settleAll();

    /// Returns and forgets the counts for each receiver that has at least so many channels.
    [[nodiscard]] std::vector<SentCounts> takeSentCounts(std::size_t leastChannels);
    /// Takes the counts that a sender has handed over. A channel is forgotten when both ends agree.
    void subtract(const SentCounts& handedOver);

    [[nodiscard]] std::size_t sentChannels() const;
    [[nodiscard]] std::size_t receivedChannels() const { return m_received.size(); }
    /// All messages of the channel below this ordinal have been received.
    [[nodiscard]] std::int64_t receivedIn(const trace::MessageChannel& channel) const;
    [[nodiscard]] SentCounts sentCounts() const;
    [[nodiscard]] ReceiveState receiveState() const;

  private:
    [[nodiscard]] bool isBlocked(std::size_t index) const;
    void settle(std::size_t index, bool isLowestPossible = false);
    void number(const UnsettledReceive& receive, bool isLowestPossible);

    /// Returns the count before the change.
    std::int64_t addReceived(const trace::MessageChannel& channel, std::int64_t messages);

    using Counts = std::map<trace::MessageChannel, std::int64_t>;
    static void appendCounts(std::uint32_t receiver, const Counts& counts, SentCounts& all);

    std::map<std::uint32_t, Counts> m_sent; ///< By receiver.
    Counts m_received;                      ///< No count is 0.
    std::deque<UnsettledReceive> m_unsettled;
    std::size_t m_blocked = 0; ///< The number of complete receives in m_unsettled.
    OnNumbered m_onReceive;
};

} // namespace stopline::history
