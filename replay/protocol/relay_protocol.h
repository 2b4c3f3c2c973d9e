// The connection of a host's relay, which carries the frames of all its agents. See
// resources/docs/internals/processes.md.
//
// The relay's Hello has the field relay. After it, frames come in pairs in both directions: a list of agents,
// as 32-bit numbers, and then the frame that each of them sends or gets. The relay chooses the numbers.
#pragma once

#include "replay/protocol/agent_frames.h"

#include <deque>
#include <unordered_map>
#include <vector>

namespace stopline::agent {

/// After an agent's Hello, this channel controls its relayed connection. A frame has one of the fields offset
/// (the relay's greeting, as in Hello), received (see ResendLog), ask (for that field) and end.
/// An agent whose relay has gone without `end` connects directly. Its Hello then has the fields received and
/// resent (the position of the frames that follow).
/// Direct TLS connections use the channel too. A recording agent that has lost its connection sends a Hello
/// with the field resume (its received), and waits for the answer received or end.
inline constexpr Channel kRelayChannel = Channel::Hello;
inline constexpr std::string_view kRelayAsk = "ask 1\n";
inline constexpr std::string_view kRelayEnd = "end 1\n";

/// Collects frames for the connection, and keeps equal ones once. Each agent's frames stay in order.
class FrameMerger {
  public:
    void add(std::uint32_t agent, Channel channel, std::string_view body);
    /// Of the distinct frames.
    [[nodiscard]] std::size_t bytes() const { return m_bytes; }
    /// Returns the pairs, and begins anew.
    [[nodiscard]] std::string take();

  private:
    struct Entry {
        Channel channel;
        std::string body;
        std::vector<std::uint32_t> agents;
    };
    std::deque<Entry> m_entries;
    std::unordered_map<std::string_view, std::size_t> m_latestByBody;
    std::unordered_map<std::uint32_t, std::size_t> m_firstAllowed; ///< the entry after an agent's last one
    std::size_t m_bytes = 0;
};

/// Reads the pairs of a FrameMerger.
class FrameSplitter {
  public:
    /// Returns the agents of this frame. There are none if it is itself a list.
    [[nodiscard]] std::vector<std::uint32_t> agentsOf(const Frame& frame);
    /// A list was invalid. No further frame has agents.
    [[nodiscard]] bool broken() const { return m_broken; }

  private:
    std::vector<std::uint32_t> m_agents;
    bool m_broken = false;
};

/// One end of a relayed or TLS connection keeps its frames until the other end has confirmed them. Positions
/// count the bytes of all frames but those on kRelayChannel.
class ResendLog {
  public:
    void keep(Channel channel, std::string_view body);
    /// False if that position has not been reached, or lies before a confirmed one.
    [[nodiscard]] bool confirm(std::uint64_t position);
    [[nodiscard]] std::uint64_t confirmed() const { return m_confirmed; }
    [[nodiscard]] const std::string& unconfirmed() const { return m_unconfirmed; }

    /// Takes any frame of the other end. Returns the answer for kRelayChannel, if one is due.
    [[nodiscard]] std::string take(const Frame& frame);
    [[nodiscard]] std::uint64_t received() const { return m_received; }

  private:
    std::string m_unconfirmed;
    std::uint64_t m_confirmed = 0;
    std::uint64_t m_received = 0;
    std::uint64_t m_reported = 0; ///< of m_received
};

[[nodiscard]] inline bool isRelayEnd(const Frame& frame) {
    return frame.channel() == kRelayChannel && frame.body == kRelayEnd;
}

} // namespace stopline::agent
