// The connection of a host's relay, which carries the frames of all its agents. See
// resources/docs/internals/processes.md.
//
// After the relay's Hello, frames come in pairs in both directions: a list of agents,
// as 32-bit numbers, and then the frame that each of them sends or gets. The relay chooses the numbers.
#pragma once

#include "replay/protocol/agent_frames.h"
#include "replay/protocol/messages.h"

#include <chrono>
#include <deque>
#include <map>
#include <optional>
#include <tuple>
#include <unordered_map>
#include <vector>

namespace stopline::agent {

/// After an agent's Hello, this channel controls its relayed or TLS connection. An agent whose relay has gone
/// without relayEnd() connects directly. A recording agent that has lost its connection sends a new Hello,
/// and waits for the debugger's position or for relayEnd().
inline constexpr Channel kRelayChannel = Channel::Hello;

/// The body of a frame on kRelayChannel. Its first field is a number, and that of messages::Hello is a text,
/// so neither decodes as the other.
struct RelayControl {
    bool asks = false; ///< The other end is to answer with `received`.
    bool ends = false;
    std::optional<std::uint64_t> received = {};     ///< See ResendLog.
    std::optional<std::int64_t> clockOffsetNs = {}; ///< A relay greets its agents with it, for their Hello.
    /// An agent tells its relay of one. The relay tells the debugger of one for each agent of the frame, or
    /// of one for all of them.
    std::vector<messages::Progress> progress = {};
    auto fields() { return std::tie(asks, ends, received, clockOffsetNs, progress); }

    /// Another body gives one that says nothing.
    [[nodiscard]] static RelayControl decode(std::string_view body);
    [[nodiscard]] std::string encode() const;
};

[[nodiscard]] inline std::string relayAsk() {
    return RelayControl{.asks = true}.encode();
}
[[nodiscard]] inline std::string relayEnd() {
    return RelayControl{.ends = true}.encode();
}

/// Collects frames for the connection, and keeps equal ones once. Each agent's frames stay in order. The
/// RelayOutbox and the debugger's HostLink each own one for the frames that they send.
class FrameMerger {
  public:
    void add(std::uint32_t agent, Channel channel, std::string_view body);
    /// Returns the size of the distinct frames.
    [[nodiscard]] std::size_t bytes() const { return m_bytes; }
    /// Returns the pairs, and begins anew.
    [[nodiscard]] std::string take();

  private:
    /// The entries leave in the order of their layers, and the frames of one agent have ascending layers. So
    /// an agent's frame can join an equal one even after a frame that no other agent has.
    struct Entry {
        Channel channel;
        std::string body;
        std::size_t layer = 0;
        std::vector<std::uint32_t> agents;
    };
    std::deque<Entry> m_entries;
    /// The key is an entry's channel, body and layer.
    std::map<std::tuple<Channel, std::string_view, std::size_t>, Entry*> m_compared;
    std::unordered_map<std::uint32_t, std::size_t> m_nextLayer; ///< The key is an agent.
    std::size_t m_bytes = 0;
};

/// Collects the progress of a host's ranks, so that the debugger gets one frame for all of them. RelayOutbox
/// owns it. Only the latest progress of a rank counts, so these frames are in no ResendLog.
class HostStatus {
  public:
    /// Returns how long a status waits for further progress. A larger job has fewer of them.
    [[nodiscard]] static std::chrono::milliseconds periodOfJob(int ranks);

    void set(std::uint32_t agent, const messages::Progress& progress) { m_progress[agent] = progress; }
    /// Moves the agent's progress to `frames`. Call it before adding another frame of the agent, so that
    /// whoever hears of a stop or an output already knows where the rank is.
    void release(std::uint32_t agent, FrameMerger& frames);
    [[nodiscard]] bool empty() const { return m_progress.empty(); }
    /// Returns one pair, or nothing if no rank has progressed, and begins anew.
    [[nodiscard]] std::string take();

  private:
    std::map<std::uint32_t, messages::Progress> m_progress;
};

/// Reads the pairs of a FrameMerger. The relay and the debugger's HostLink each own one. It must get every
/// frame, in order.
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
    std::uint64_t m_reported = 0; ///< The other end has been told of this much of m_received.
};

[[nodiscard]] inline bool isRelayEnd(const Frame& frame) {
    return frame.channel() == kRelayChannel && RelayControl::decode(frame.body).ends;
}

} // namespace stopline::agent
