#pragma once

#include "replay/analyses/comparison/judge.h"
#include "replay/analyses/comparison/reference_rank.h"
#include "replay/analyses/comparison/started_pair.h"

namespace stopline::compare {

/// Keeps the messages of the bad run that are in flight. The log has their contents only at the receiver, so
/// they are compared on delivery. It lives for one comparison. The judge must outlive it.
class MessageComparer {
  public:
    explicit MessageComparer(Judge& judge) : m_judge(judge) {}

    void send(StartedPair send);
    [[nodiscard]] bool hasSendFor(RankId receiver, const Operation& delivery) const;
    /// Returns the Lamport time of the send. `reference` is null if the receiver is not compared.
    std::uint64_t deliver(RankId receiver, const Operation& delivery, RankSource& source,
                          ReferenceRank* reference);
    /// Judges the messages that were never received.
    void finish();
    /// Returns the messages whose contents a data log lacks.
    [[nodiscard]] std::uint64_t unlogged() const { return m_unlogged; }

  private:
    using Channel = std::tuple<std::uint64_t, int, int, int>; ///< communicator, sender, receiver, tag

    [[nodiscard]] static Channel channelOf(RankId receiver, const Operation& delivery);
    void compareSends(const StartedPair& send);

    Judge& m_judge;
    std::map<Channel, std::deque<StartedPair>> m_inFlight; ///< No queue in this map is empty.
    std::uint64_t m_unlogged = 0;
};

} // namespace stopline::compare
