#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace stopline::agent {

class SocketPoller;

/// Owns the connection to an agent. An AgentLink or a HostLink owns the socket. All sockets of a thread share
/// one descriptor in the event loop, which would otherwise look at every socket in every turn.
class AgentSocket {
  public:
    struct Receiver {
        /// The bytes are valid until the event loop runs.
        std::function<void(std::string_view)> received;
        /// The last call. `error` is 0 if the other side has closed the connection.
        std::function<void(int error)> ended;
    };

    /// Takes over a connected, nonblocking descriptor. The receiver may destroy or close the socket.
    AgentSocket(int descriptor, Receiver receiver);
    ~AgentSocket() { close(); }
    AgentSocket(const AgentSocket&) = delete;
    AgentSocket& operator=(const AgentSocket&) = delete;

    /// False after close(), or if the descriptor cannot be watched.
    [[nodiscard]] bool isOpen() const { return m_descriptor >= 0; }
    /// The connection has ended with a reset, which the network may have caused.
    [[nodiscard]] bool wasReset() const { return m_wasReset; }
    /// Never blocks: what the kernel does not take is sent later.
    void write(std::string_view bytes);
    /// The receiver gets a call without bytes when this socket has its turn.
    void wakeReceiver();
    /// Drops what is unsent. The receiver hears nothing more.
    void close();

    /// True if input has just had to wait for its turn. An answer that seems to be late may then be unread.
    [[nodiscard]] static bool isInputDelayed();

  private:
    friend class SocketPoller;
    void flush();
    void read();

    std::shared_ptr<SocketPoller> m_poller;
    std::uint64_t m_id = 0;
    int m_descriptor;
    Receiver m_receiver;
    std::string m_unsent;
    std::size_t m_sent = 0; ///< This many bytes of `m_unsent` have been sent.
    bool m_awaitsRoom = false;
    bool m_wasReset = false;
    int m_error = 0; ///< This is the error of a write. The next read reports it.
};

} // namespace stopline::agent
