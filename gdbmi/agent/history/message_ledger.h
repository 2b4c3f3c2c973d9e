// Gives each message of a rank its ordinal in its channel. The sender and the receiver come to the same one.
//
// MPI matches the messages of a channel with receives in the order in which those were posted. A receive
// therefore gets its ordinal when all earlier ones that could match its channel are complete.
#pragma once

#include "gdbmi/agent/history/history_records.h"

#include <deque>
#include <functional>
#include <map>

namespace stopline::history {

class MessageLedger {
  public:
    struct Numbered {
        std::uint64_t place = 0; ///< 0 for a receive that was complete in the first state
        trace::MessageChannel channel = {};
        std::uint64_t ordinal = 0;
        bool isLowestPossible = false;
    };
    using OnNumbered = std::function<void(const Numbered&)>;

    MessageLedger() = default;
    /// Goes on from a cut.
    MessageLedger(const SentCounts& sent, const ReceiveState& received, OnNumbered onReceive);

    /// Returns the ordinal of a Sent label.
    std::uint64_t countSend(const trace::MessageLabel& label);
    /// For the other labels. `place` is not 0, and tells OnNumbered which one it is. Throws HistoryError.
    void noteReceive(const trace::MessageLabel& label, std::uint64_t place);
    /// At the end of a log. An open receive without a wildcard has then taken a message, and the others none.
    void settleAll();

    /// All messages of the channel below this ordinal have been received.
    [[nodiscard]] std::uint64_t receivedIn(const trace::MessageChannel& channel) const;
    [[nodiscard]] SentCounts sentCounts() const;
    [[nodiscard]] ReceiveState receiveState() const;

  private:
    [[nodiscard]] bool isBlocked(std::size_t index) const;
    void settle(std::size_t index, bool isLowestPossible = false);

    std::map<std::pair<std::uint32_t, trace::MessageChannel>, std::uint64_t> m_sent;
    std::map<trace::MessageChannel, std::uint64_t> m_received;
    std::deque<UnsettledReceive> m_unsettled;
    std::size_t m_blocked = 0; ///< the complete ones among them
    OnNumbered m_onReceive;
};

} // namespace stopline::history
