// What the link and the server that makes it share; private to both.
#pragma once

#include "gdbmi/base/native/native_text.h"
#include "replay/protocol/agent_frames.h"
#include "replay/debugger/link/agent_link.h"
#include "replay/protocol/host/agent_mapping.h"
#include "replay/protocol/tls_channel.h"
#include "replay/debugger/link/full_trace.h"
#include "replay/debugger/link/host_link.h"
#include "replay/debugger/link/trace_range.h"

#include <QPointer>
#include <QTcpSocket>

#include <functional>
#include <list>
#include <string_view>

namespace stopline::agent {

[[nodiscard]] inline std::string_view bytesView(const QByteArray& bytes) {
    return {bytes.constData(), static_cast<std::size_t>(bytes.size())};
}

inline void writeTo(QTcpSocket& socket, TlsChannel* tls, std::string bytes) {
    if (tls != nullptr) {
        bytes = tls->encrypt(bytes);
    }
    socket.write(bytes.data(), static_cast<qint64>(bytes.size()));
}

/// MI as frames of the link's connection.
class LinkTransport : public mi::MiTransport {
  public:
    using Sender = std::function<void(const QByteArray&)>;
    explicit LinkTransport(Sender sender) : m_sender(std::move(sender)) {}
    void send(const QByteArray& bytes) override { m_sender(bytes); }
    void reopen() { m_ended = false; }
    void end(const QString& why) {
        if (!m_ended) {
            m_ended = true;
            emit closed(why);
        }
    }

  private:
    Sender m_sender;
    bool m_ended = false;
};

struct AgentLink::Impl {
    AgentLink* link = nullptr;
    std::unique_ptr<AgentSocket> socket; ///< null for a past link, a DirectLink and a relayed agent
    std::unique_ptr<RelayedAgent> relayed;
    std::optional<ResendLog> log; ///< of a direct TLS connection, and while the agent is away
    bool resumable = false; ///< the agent records, and comes back when it has lost its connection
    bool away = false;
    std::uint64_t repeatedBytes = 0; ///< of the next frames on `socket`, which have already come through the relay
    std::shared_ptr<TlsChannel> tls; ///< null on loopback
    FrameReader reader;
    FrameAddress address;
    Hello hello;
    QString name; ///< of the rank
    RankStatus status;
    trace::RankImage image;
    TimeNs clockShift = 0; ///< added to the times in `image`
    std::unique_ptr<LinkTransport> transport;
    std::list<std::function<void(bool)>> pulls;
    quint64 pullId = 0;
    TraceRange range;
    std::unique_ptr<FullTrace> full;
    int pullsWithStaging = 0;
    std::string modules;
    QByteArray values;
    std::unique_ptr<Mapping> ownMapping; ///< of a rank on this host: for the case that its agent is killed
    bool mappingWanted = true;
    bool packsStaging = false; ///< in a large job, where the whole buffers would be most of the memory
    bool closed = false;
    RewindState rewind;
    QPointer<AgentLink> past;    ///< the latest link from openPast()
    QPointer<AgentLink> carrier; ///< of a past link, which has no socket
    std::uint32_t pastCount = 0;
    std::optional<messages::PastConfig> pastConfig;

    std::function<void(Channel, std::string_view)> standIn; ///< of a DirectLink: takes the frames in place of the socket

    void send(Channel channel, std::string_view body) {
        if (standIn) {
            standIn(channel, body);
        } else if (!closed && carrier) {
            carrier->m_impl->send(Channel::Past, encodeFrame(channel, address, body));
        } else if (relayed) {
            relayed->send(channel, body);
        } else if (!closed) {
            if (log) {
                log->keep(channel, body);
            }
            write(encodeFrame(channel, address, body));
        }
    }
    void write(std::string_view frames) {
        if (socket != nullptr && socket->isOpen()) {
            tls ? socket->write(tls->encrypt(frames)) : socket->write(frames);
        }
    }
    void sendInParts(Channel channel, std::string_view bytes) {
        constexpr std::size_t kPart = kMaxFrameBytes / 4;
        for (std::size_t at = 0; at < bytes.size(); at += kPart) {
            send(channel, bytes.substr(at, kPart));
        }
    }
    void command(const Command& what) { send(Channel::Command, what.encode()); }

    void receive(std::string_view bytes);
    void attach(int descriptor, std::shared_ptr<TlsChannel> channel, FrameReader received);
    void leaveRelay(); ///< keeps its log
    void disconnected(int error);
    void fail(const QString& why); ///< end() for an error in the link itself
    void handle(const Frame& frame);
    void handleState(const messages::State& state);
    void handleProgress(const messages::Progress& progress);
    void handlePast(std::string_view bytes);
    void handleData(std::string_view body);
    void handleModules(const messages::Modules& told);
    void handleTrace(std::string_view body);
    bool takeTrace(std::string_view body, trace::RankImage& copy, TraceRange& itsRange, bool& complete);
    void readOrphan(int waitedMs, std::function<void(Orphan)> then);
    bool readMapping(); ///< of a dead rank
    [[nodiscard]] messages::Pull trace(const trace::RankImage& copy, TraceRange& itsRange); ///< asks for what the copy lacks
    void beginPull();
    void askForTrace();
    void end(const QString& why);
};

} // namespace stopline::agent
