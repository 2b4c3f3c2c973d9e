// The agent's connection to the window: frames in, a queue of frames out.
#pragma once

#include "replay/protocol/relay_protocol.h"
#include "replay/protocol/tls_channel.h"
#include "replay/protocol/fault_text.h"
#include "replay/protocol/messages.h"

#include <deque>
#include <functional>
#include <optional>
#include <string>

namespace stopline::agent {

/// Connects to "host:port" (IPv6 in brackets). Returns a non-blocking socket, or -1 with `error` set.
/// With a timeout of 0 the socket may still be connecting.
[[nodiscard]] int connectTo(const std::string& address, int timeoutMs, std::string& error);

class Connection {
  public:
    explicit Connection(int fd, std::unique_ptr<TlsChannel> tls = {});
    ~Connection();
    Connection(const Connection&) = delete;
    Connection& operator=(const Connection&) = delete;

    void setAddress(const FrameAddress& address) { m_address = address; }
    /// Returns a direct connection whose Hello has these positions, or null.
    using Redial = std::function<std::unique_ptr<Connection>(std::uint64_t received, std::uint64_t resentFrom)>;
    /// The peer is a relay. If it dies, receive() goes on with another connection, and no frame is lost.
    void outliveRelay(Redial redial);
    /// Keeps each frame until the window has confirmed it. Call it before Hello.
    void keepFrames() { m_log.emplace(); }
    /// From now on a lost connection stays closed until resume(), and send() keeps its frames meanwhile.
    void expectResumption();
    /// Takes over the socket of `fresh`, whose first frame is the window's answer. False if that is a refusal.
    bool resume(Connection& fresh);
    /// The window has dismissed the agent, or too many frames have piled up. It cannot be resumed.
    [[nodiscard]] bool isAbandoned() const { return m_abandoned; }
    [[nodiscard]] std::uint64_t receivedBytes() const { return m_log ? m_log->received() : 0; }
    [[nodiscard]] int fd() const { return m_fd; }
    [[nodiscard]] bool authenticated() const { return m_tls && m_tls->established(); }
    [[nodiscard]] bool open() const { return m_open; }
    [[nodiscard]] bool isRelayed() const { return m_local && m_log; }
    [[nodiscard]] std::size_t queued() const { return m_queued; }

    /// Queues a frame and sends what the socket takes at once.
    void send(Channel channel, std::string_view body);
    void send(const FaultText& fault) { send(Channel::Fault, wire::encode(fault)); }
    void sendEncoded(std::string frames);
    void flush(); ///< sends what the socket takes without waiting
    /// Waits until everything is sent, the connection ends or the time is over. If frames are kept, it waits for the
    /// window's confirmation, and may receive frames meanwhile.
    void flushFor(int milliseconds);
    /// Reads what has come; false when the connection has ended or the window speaks nonsense.
    bool receive();
    bool next(Frame& frame);
    [[nodiscard]] bool hasFrames() const { return !m_frames.empty(); }

  private:
    void enqueue(std::string bytes);
    void takeFrame(Frame frame);
    void bypassRelay();
    void adoptSocket(Connection& other);
    void abandon();

    int m_fd;
    std::unique_ptr<TlsChannel> m_tls; ///< null on loopback
    bool m_open = true;
    bool m_resumable = false;
    bool m_abandoned = false;
    bool m_local = false; ///< between an agent and its relay
    FrameAddress m_address;
    FrameReader m_reader;
    std::deque<Frame> m_frames;
    std::optional<ResendLog> m_log; ///< null on loopback
    Redial m_redial;
    std::deque<std::string> m_queue;
    std::size_t m_sent = 0; ///< of the first in the queue
    std::size_t m_queued = 0;
};

} // namespace stopline::agent
