// The debugger's end of the connection to a host's relay.
#pragma once

#include "replay/debugger/link/agent_socket.h"
#include "replay/protocol/relay_protocol.h"
#include "replay/protocol/tls_channel.h"

#include <QTimer>

namespace stopline::agent {

class RelayedAgent;

/// The RelayedAgents of the host share this object, and the server keeps it while more may come.
class HostLink : public std::enable_shared_from_this<HostLink> {
  public:
    /// Gets the frames of agents that have no RelayedAgent.
    using Greeter = std::function<void(HostLink&, std::uint32_t agent, const Frame&)>;

    /// `reader` holds what has followed the relay's Hello. It is handled when the host has its turn.
    HostLink(int descriptor, std::shared_ptr<TlsChannel> tls, FrameReader reader, Greeter greeter);

    /// Closes the connection of one agent.
    void dismiss(std::uint32_t agent);
    /// The job is ending. From now on, frames leave at once, and the agents end with their relay.
    void stopAdmitting();

    [[nodiscard]] bool isOver() const { return !m_socket.isOpen() && m_agents.empty(); }
    [[nodiscard]] bool encrypted() const { return m_tls != nullptr; }

  private:
    friend class RelayedAgent;
    void receive(std::string_view bytes);
    void send(std::uint32_t agent, Channel channel, std::string_view body);
    void takeStatus(std::span<const std::uint32_t> agents, std::span<const messages::Progress> progress);
    void flush();
    void onEnded(int error);
    void endAgents(int error);

    AgentSocket m_socket;
    std::shared_ptr<TlsChannel> m_tls; ///< It is null on loopback.
    FrameReader m_reader;
    FrameSplitter m_splitter;
    FrameMerger m_merger;
    Greeter m_greeter;
    std::map<std::uint32_t, RelayedAgent*> m_agents;
    QTimer m_return; ///< It runs while the agents of a dead relay may connect directly.
    bool m_admits = true;
};

/// One agent's share of a HostLink. Destroying it closes the agent's connection.
class RelayedAgent {
  public:
    /// Each may destroy the RelayedAgent.
    struct Receiver {
        std::function<void(const Frame&)> received;
        std::function<void(int error)> ended; ///< See AgentSocket::Receiver.
        std::function<void(const messages::Progress&)> progressed;
    };

    RelayedAgent(HostLink& host, std::uint32_t number, Receiver receiver);
    ~RelayedAgent();
    RelayedAgent(const RelayedAgent&) = delete;
    RelayedAgent& operator=(const RelayedAgent&) = delete;

    void send(Channel channel, std::string_view body);
    /// Leaves the host without dismissing the agent.
    void detach() { m_host->m_agents.erase(m_number); }
    [[nodiscard]] ResendLog& log() { return m_log; }
    /// The relay has seen the agent close its connection.
    [[nodiscard]] bool hasLeft() const { return m_hasLeft; }

  private:
    friend class HostLink;
    void take(const Frame& frame);
    void end(int error);

    std::shared_ptr<HostLink> m_host;
    std::uint32_t m_number;
    Receiver m_receiver;
    ResendLog m_log;
    bool m_hasLeft = false;
};

} // namespace stopline::agent
