// The door: who may connect, and what it takes.
#include "replay/debugger/link/agent_link_impl.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/process/host_facts.h"
#include "replay/debugger/link/listen_address.h"
#include "replay/protocol/link_timeout.h"

#include <QHostAddress>
#include <QPointer>
#include <QRandomGenerator>
#include <QSysInfo>
#include <QTcpServer>
#include <QTimer>

#include <algorithm>
#include <ctime>
#include <fcntl.h>
#include <map>
#include <unistd.h>

namespace stopline::agent {
namespace {

/// Before a connection has shown the token it may not say much, nor take long, nor come in any number.
constexpr std::uint32_t kHelloLimit = 64 * 1024;
constexpr int kHelloTimeoutMs = 5000;
constexpr int kMaxStrangers = 512;
/// Further connections wait in the kernel, so that all agents of a large job can come at once.
constexpr int kBacklog = 4096;

qint64 monotonicNow() {
    timespec now{};
    ::clock_gettime(CLOCK_MONOTONIC, &now);
    return qint64{now.tv_sec} * 1'000'000'000 + now.tv_nsec;
}

std::string agentKey(const messages::Hello& hello) {
    return std::to_string(hello.rank) + ' ' + std::to_string(hello.pid) + ' ' + hello.host;
}

} // namespace

struct AgentServer::Impl {
    AgentServer* server = nullptr;
    QTcpServer listener;
    QByteArray token;
    QString address;
    int strangers = 0;
    bool encrypted = false;
    const QString boot = QString::fromStdString(process::bootId());
    const QString hostName = QSysInfo::machineHostName();
    std::vector<std::shared_ptr<HostLink>> hosts;
    std::map<std::string, QPointer<AgentLink>> linksByAgent; ///< those over TLS, for agents that come back

    void acceptPending();
    void strangerLeft();
    void accept(QTcpSocket* socket);
    void reject(QTcpSocket* socket, const QString& why);
    /// Empty, or why this Hello does not open the door.
    [[nodiscard]] QString check(const Frame& frame, const messages::Hello& fields) const;
    [[nodiscard]] bool isRemote(const messages::Hello& hello) const;
    [[nodiscard]] AgentLink* newLink(const messages::Hello& hello, bool overTls);
    /// These take over an authenticated connection. `reader` holds what has followed its Hello.
    void admitAgent(int descriptor, const messages::Hello& hello, std::shared_ptr<TlsChannel> tls, FrameReader reader);
    void admitHost(int descriptor, std::shared_ptr<TlsChannel> tls, FrameReader reader);
    void resumeAgent(int descriptor, const messages::Hello& hello, std::shared_ptr<TlsChannel> tls, FrameReader reader);
    void admitRelayed(HostLink& host, std::uint32_t number, const Frame& frame);
    /// Null if the agent has no open link.
    [[nodiscard]] AgentLink* linkOf(const messages::Hello& hello) const;
};

AgentServer::AgentServer(QObject* parent) : QObject(parent), m_impl(std::make_unique<Impl>()) {
    m_impl->server = this;
    renewToken();
    connect(&m_impl->listener, &QTcpServer::newConnection, this, [this] { m_impl->acceptPending(); });
}

AgentServer::~AgentServer() {
    close();
}

QString AgentServer::listen(bool allAddresses) {
    return listen(ListenAddress{allAddresses ? QHostAddress::Any : QHostAddress::LocalHost});
}

QString AgentServer::listen(const ListenAddress& where) {
    close();
    renewToken();
    m_impl->listener.setListenBacklogSize(kBacklog);
    if (!m_impl->listener.listen(where.address, where.port)) {
        return QStringLiteral("Cannot listen for the ranks' agents: %1.").arg(m_impl->listener.errorString());
    }
    m_impl->encrypted = !where.isLocal();
    m_impl->address = where.announcement(m_impl->listener.serverPort());
    return {};
}

QString AgentServer::connectAddress() const {
    return m_impl->address;
}

QString AgentServer::token() const {
    return QString::fromLatin1(m_impl->token);
}

void AgentServer::renewToken() {
    quint32 words[8];
    QRandomGenerator::system()->fillRange(words);
    m_impl->token = QByteArray(reinterpret_cast<const char*>(words), sizeof words).toHex();
    diagnostics::hideInLog(m_impl->token.toStdString());
}

void AgentServer::close() {
    m_impl->listener.close();
    m_impl->address.clear();
    for (const auto& host : std::exchange(m_impl->hosts, {})) {
        host->stopAdmitting();
    }
    for (const auto& [key, link] : std::exchange(m_impl->linksByAgent, {})) {
        AgentLink::Impl* impl = link ? link->m_impl.get() : nullptr;
        if (impl != nullptr && std::exchange(impl->resumable, false) && impl->away) {
            QTimer::singleShot(0, link, [impl] { impl->disconnected(ETIMEDOUT); });
        }
    }
}

void AgentServer::Impl::reject(QTcpSocket* socket, const QString& why) {
    socket->disconnect(server);
    socket->abort();
    socket->deleteLater();
    strangerLeft();
    emit server->rejected(why);
}

QString AgentServer::Impl::check(const Frame& frame, const messages::Hello& fields) const {
    if (frame.channel() != Channel::Hello) {
        return QStringLiteral("it did not begin with Hello");
    }
    if (!equalConstantTime(fields.token, bytesView(token))) {
        return QStringLiteral("it does not know this launch's token");
    }
    if (fields.version != kProtocolVersion) {
        return QStringLiteral("it speaks version %1 of the agent protocol, this window version %2")
            .arg(fields.version)
            .arg(kProtocolVersion);
    }
    if (!fields.isRelay && (fields.rank < 0 || fields.rank > INT32_MAX)) {
        return QStringLiteral("it names no rank");
    }
    return {};
}

// The listener stops accepting when its own short queue is full.
void AgentServer::Impl::acceptPending() {
    while (strangers < kMaxStrangers && listener.hasPendingConnections()) {
        accept(listener.nextPendingConnection());
    }
    if (listener.hasPendingConnections()) {
        for (QTcpSocket* queued : listener.findChildren<QTcpSocket*>()) {
            queued->setReadBufferSize(kHelloLimit);
        }
    }
}

void AgentServer::Impl::strangerLeft() {
    --strangers;
    if (listener.hasPendingConnections()) {
        QTimer::singleShot(0, server, [this] { acceptPending(); });
    }
}

void AgentServer::Impl::accept(QTcpSocket* socket) {
    ++strangers;
    socket->setReadBufferSize(kHelloLimit);
    socket->setParent(server);
    socket->setSocketOption(QAbstractSocket::LowDelayOption, 1);
    const QString peer = socket->peerAddress().toString();
    auto* timer = new QTimer(socket);
    timer->setSingleShot(true);
    const auto reader = std::make_shared<FrameReader>(kHelloLimit);
    QObject::connect(timer, &QTimer::timeout, server, [this, socket, peer] {
        reject(socket, QStringLiteral("Connection from %1 dropped: it said nothing.").arg(peer));
    });
    QObject::connect(socket, &QTcpSocket::disconnected, server, [this, socket, peer] {
        reject(socket, QStringLiteral("Connection from %1 ended before it showed the token.").arg(peer));
    });
    const auto tls = encrypted ? std::make_shared<TlsChannel>(TlsChannel::Side::Debugger, token.toStdString()) : nullptr;
    const auto received = std::make_shared<qsizetype>(0);
    const auto read = [this, socket, peer, timer, reader, tls, received] {
        const QByteArray bytes = socket->readAll();
        *received += bytes.size();
        reader->append(tls ? tls->decrypt(bytesView(bytes)) : bytesView(bytes));
        if (*received > 2 * qsizetype{kHelloLimit} || (tls && !tls->error().empty())) {
            reject(socket, QStringLiteral("Connection from %1 dropped: it did not authenticate.").arg(peer));
            return;
        }
        Frame frame;
        bool whole = reader->next(frame);
        if (tls) {
            std::string answers;
            for (; whole && frame.channel() == kClockChannel; whole = reader->next(frame)) {
                answers += encodeFrame(kClockChannel, {}, wire::encode(messages::Clock{.nowNs = monotonicNow()}));
                timer->start();
            }
            writeTo(*socket, tls.get(), answers);
        }
        if (!whole) {
            if (!reader->error().empty()) {
                reject(socket, QStringLiteral("Connection from %1 dropped: %2.")
                                   .arg(peer, QString::fromStdString(reader->error())));
            }
            return;
        }
        const auto fields = wire::decode<messages::Hello>(frame.body).value_or(messages::Hello());
        if (const QString wrong = check(frame, fields); !wrong.isEmpty()) {
            reject(socket, QStringLiteral("Connection from %1 dropped: %2.").arg(peer, wrong));
            return;
        }
        delete timer;
        strangerLeft();
        socket->disconnect(server);
        socket->flush();
        const int descriptor = ::fcntl(int(socket->socketDescriptor()), F_DUPFD_CLOEXEC, 0);
        socket->abort();
        socket->deleteLater();
        if (tls && isRemote(fields)) {
            limitOutage(descriptor, linkTimeout());
        }
        reader->setLimit(kMaxFrameBytes);
        if (fields.isRelay) {
            admitHost(descriptor, tls, std::move(*reader));
        } else if (fields.resumes) {
            resumeAgent(descriptor, fields, tls, std::move(*reader));
        } else {
            admitAgent(descriptor, fields, tls, std::move(*reader));
        }
    };
    QObject::connect(socket, &QTcpSocket::readyRead, server, read);
    timer->start(kHelloTimeoutMs);
    if (socket->bytesAvailable() > 0) {
        read();
    }
}

bool AgentServer::Impl::isRemote(const messages::Hello& hello) const {
    return fromNative(hello.host) != hostName || (hello.boot && fromNative(*hello.boot) != boot);
}

AgentLink* AgentServer::Impl::newLink(const messages::Hello& fields, bool overTls) {
    auto* link = new AgentLink;
    link->setParent(server);
    AgentLink::Impl& impl = *link->m_impl;
    impl.hello.rank = static_cast<std::int32_t>(fields.rank);
    const QString spawned = fromNative(fields.spawned);
    impl.hello.job = spawned.section(u' ', 0, 0).toULongLong(nullptr, 16);
    impl.hello.spawner = spawned.section(u' ', 1, 1);
    impl.name = QString::number(impl.hello.rank);
    impl.hello.size = fields.size;
    impl.hello.host = fromNative(fields.host);
    impl.hello.program = fromNative(fields.program);
    impl.hello.command = fields.command;
    impl.hello.threads = fields.threads;
    impl.hello.directory = fromNative(fields.directory);
    impl.hello.agentPid = fields.pid;
    impl.hello.clockOffsetNs = fromNative(fields.boot.value_or("")) == boot ? 0 : monotonicNow() - fields.clockNs;
    impl.hello.remote = overTls && isRemote(fields);
    if (impl.hello.remote) {
        impl.hello.clockOffsetNs = fields.clockOffsetNs.value_or(impl.hello.clockOffsetNs);
    }
    impl.address.rank = static_cast<std::uint32_t>(impl.hello.rank);
    if (overTls) {
        linksByAgent[agentKey(fields)] = link;
    }
    return link;
}

AgentLink* AgentServer::Impl::linkOf(const messages::Hello& hello) const {
    const auto found = linksByAgent.find(agentKey(hello));
    return found != linksByAgent.end() && found->second && found->second->connected() ? found->second.data() : nullptr;
}

void AgentServer::Impl::admitAgent(int descriptor, const messages::Hello& hello, std::shared_ptr<TlsChannel> tls, FrameReader reader) {
    // An agent whose relay has died goes on with its link. It has none if its first Hello was lost.
    AgentLink* known = hello.resentFrom ? linkOf(hello) : nullptr;
    known = known != nullptr && known->m_impl->relayed ? known : nullptr;
    ResendLog log = known != nullptr ? known->m_impl->relayed->log() : ResendLog();
    const std::uint64_t resent = hello.resentFrom.value_or(0);
    if (!log.confirm(hello.received) || resent > log.received()) {
        ::close(descriptor);
        emit server->rejected(QStringLiteral("Connection from %1 dropped: it continues none that is open.").arg(fromNative(hello.host)));
        return;
    }
    const QPointer<AgentLink> link(known != nullptr ? known : newLink(hello, tls != nullptr));
    AgentLink::Impl& impl = *link->m_impl;
    impl.relayed.reset();
    impl.repeatedBytes = log.received() - resent;
    if (tls) {
        impl.log = log;
    }
    impl.attach(descriptor, std::move(tls), std::move(reader));
    if (known == nullptr) {
        emit server->agentConnected(link);
    } else {
        STOPLINE_LOG("the agent of rank ", impl.name.toStdString(), " has lost its relay, and is connected directly");
        impl.write(log.unconfirmed());
    }
    if (!link.isNull()) {
        impl.receive({}); // what came in one piece with the Hello
    }
    if (!link.isNull() && !impl.socket->isOpen()) {
        impl.disconnected(0);
    }
}

/// The old connection may still look open here.
void AgentServer::Impl::resumeAgent(int descriptor, const messages::Hello& hello, std::shared_ptr<TlsChannel> tls, FrameReader reader) {
    AgentLink* link = linkOf(hello);
    if (link == nullptr || !link->m_impl->resumable) {
        const std::string refusal = encodeFrame(kRelayChannel, {}, relayEnd());
        AgentSocket(descriptor, {}).write(tls ? tls->encrypt(refusal) : refusal);
        return;
    }
    AgentLink::Impl& impl = *link->m_impl;
    if (!(impl.relayed ? impl.relayed->log() : *impl.log).confirm(hello.received)) {
        ::close(descriptor); // an attempt that the agent has given up
        return;
    }
    STOPLINE_LOG("the agent of rank ", impl.name.toStdString(), " has reconnected");
    impl.leaveRelay();
    impl.repeatedBytes = 0;
    impl.attach(descriptor, std::move(tls), std::move(reader));
    impl.send(kRelayChannel, RelayControl{.received = impl.log->received()}.encode());
    impl.write(impl.log->unconfirmed());
    impl.away = false;
    emit link->fault(QString::fromLatin1(kLinkRestoredCode), {}, {});
    if (!impl.socket->isOpen()) {
        impl.disconnected(EMFILE);
    }
}

void AgentServer::Impl::admitHost(int descriptor, std::shared_ptr<TlsChannel> tls, FrameReader reader) {
    const auto greet = [guard = QPointer(server)](HostLink& host, std::uint32_t number, const Frame& frame) {
        if (guard && guard->m_impl->listener.isListening()) {
            guard->m_impl->admitRelayed(host, number, frame);
        } else if (!isRelayEnd(frame)) {
            host.dismiss(number);
        }
    };
    std::erase_if(hosts, [](const auto& host) { return host->isOver(); });
    hosts.push_back(std::make_shared<HostLink>(descriptor, std::move(tls), std::move(reader), greet));
}

void AgentServer::Impl::admitRelayed(HostLink& host, std::uint32_t number, const Frame& frame) {
    const auto decoded = frame.channel() == Channel::Hello ? wire::decode<messages::Hello>(frame.body) : std::nullopt;
    if (!decoded) {
        return; // the agent has been dismissed, and does not know that yet
    }
    const messages::Hello& hello = *decoded;
    if (const QString wrong = hello.isRelay ? QStringLiteral("it is a relay") : check(frame, hello); !wrong.isEmpty()) {
        host.dismiss(number);
        emit server->rejected(QStringLiteral("Connection from %1 dropped: %2.").arg(fromNative(hello.host), wrong));
        return;
    }
    AgentLink* link = newLink(hello, host.encrypted());
    AgentLink::Impl* impl = link->m_impl.get();
    impl->relayed = std::make_unique<RelayedAgent>(host, number,
                                                   RelayedAgent::Receiver{[impl](const Frame& next) { impl->handle(next); },
                                                                          [impl](int error) { impl->disconnected(error); },
                                                                          [impl](const messages::Progress& now) { impl->handleProgress(now); }});
    emit server->agentConnected(link);
}

} // namespace stopline::agent
