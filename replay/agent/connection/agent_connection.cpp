#include "replay/agent/connection/agent_connection.h"

#include "replay/agent/connection/agent_diagnostics.h"
#include "replay/protocol/host/agent_hold.h"

#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>
#include <utility>

namespace stopline::agent {
namespace {

int connectOne(const addrinfo& target, int timeoutMs, std::string& error) {
    const int fd = ::socket(target.ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, target.ai_protocol);
    if (fd < 0) {
        error = std::strerror(errno);
        return -1;
    }
    int problem = 0;
    if (::connect(fd, target.ai_addr, target.ai_addrlen) != 0) {
        problem = errno;
        if (problem == EINPROGRESS && timeoutMs == 0) {
            problem = 0;
        } else if (problem == EINPROGRESS) {
            pollfd wait{fd, POLLOUT, 0};
            socklen_t size = sizeof problem;
            const int ready = ::poll(&wait, 1, timeoutMs);
            if (ready == 0) {
                problem = ETIMEDOUT;
            } else if (ready < 0 || ::getsockopt(fd, SOL_SOCKET, SO_ERROR, &problem, &size) != 0) {
                problem = errno;
            }
        }
    }
    if (problem != 0) {
        error = std::strerror(problem);
        ::close(fd);
        return -1;
    }
    const int on = 1;
    ::setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    return fd;
}

} // namespace

int connectTo(const std::string& address, int timeoutMs, std::string& error) {
    const std::size_t colon = address.rfind(':');
    if (colon == std::string::npos || colon == 0) {
        error = "it is not of the form host:port";
        return -1;
    }
    std::string host = address.substr(0, colon);
    if (host.size() > 2 && host.front() == '[' && host.back() == ']') {
        host = host.substr(1, host.size() - 2);
    }
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    addrinfo* found = nullptr;
    const int result = ::getaddrinfo(host.c_str(), address.substr(colon + 1).c_str(), &hints, &found);
    if (result != 0) {
        error = ::gai_strerror(result);
        return -1;
    }
    int fd = -1;
    for (const addrinfo* target = found; target != nullptr && fd < 0; target = target->ai_next) {
        fd = connectOne(*target, timeoutMs, error);
    }
    ::freeaddrinfo(found);
    return fd;
}

Connection::Connection(int fd, std::unique_ptr<TlsChannel> tls) : m_fd(fd), m_tls(std::move(tls)) {
    int domain = 0;
    socklen_t size = sizeof domain;
    m_local = ::getsockopt(fd, SOL_SOCKET, SO_DOMAIN, &domain, &size) == 0 && domain == AF_UNIX;
}

Connection::~Connection() {
    if (m_fd >= 0) {
        ::close(m_fd);
    }
}

void Connection::send(Channel channel, std::string_view body) {
    constexpr std::size_t kMostKeptBytes = 2 * std::size_t{kMaxFrameBytes};
    if (!m_open) {
        if (m_resumable && m_log && m_log->unconfirmed().size() > kMostKeptBytes) {
            abandon();
        } else if (m_resumable && m_log) {
            m_log->keep(channel, body);
        }
        return;
    }
    logFrame("sends", channel, body);
    if (m_log) {
        m_log->keep(channel, body);
    }
    sendEncoded(encodeFrame(channel, m_address, body));
}

void Connection::sendEncoded(std::string frames) {
    enqueue(m_tls ? m_tls->encrypt(frames) : std::move(frames));
}

void Connection::outliveRelay(Redial redial) {
    m_redial = std::move(redial);
}

void Connection::bypassRelay() {
    const auto direct = std::exchange(m_redial, nullptr)(m_log->received(), m_log->confirmed());
    if (direct) {
        adoptSocket(*direct);
    }
}

void Connection::adoptSocket(Connection& other) {
    std::swap(m_fd, other.m_fd);
    m_tls = std::move(other.m_tls);
    m_open = other.m_open;
    m_local = false;
    m_reader = std::move(other.m_reader);
    m_queue = std::move(other.m_queue);
    m_sent = other.m_sent;
    m_queued = other.m_queued;
    sendEncoded(m_log->unconfirmed());
}

void Connection::expectResumption() {
    m_resumable = true;
    m_redial = nullptr;
}

bool Connection::resume(Connection& fresh) {
    Frame answer;
    if (!m_log || !fresh.next(answer) ||
        !m_log->confirm(RelayControl::decode(answer.body).received.value_or(UINT64_MAX))) {
        abandon();
        return false;
    }
    adoptSocket(fresh);
    for (Frame frame; fresh.next(frame);) {
        takeFrame(std::exchange(frame, {}));
    }
    return true;
}

void Connection::abandon() {
    m_abandoned = true;
    m_log.reset();
    m_open = m_open && !m_resumable;
}

void Connection::enqueue(std::string bytes) {
    if (bytes.empty()) {
        return;
    }
    m_queued += bytes.size();
    m_queue.push_back(std::move(bytes));
    flush();
}

void Connection::flush() {
    while (m_open && !m_queue.empty()) {
        const std::string& front = m_queue.front();
        const ssize_t sent = ::send(m_fd, front.data() + m_sent, front.size() - m_sent, MSG_NOSIGNAL);
        if (sent < 0) {
            if (errno == EINTR) {
                continue;
            }
            if (errno != EAGAIN && errno != EWOULDBLOCK) {
                m_queue.clear();
                m_sent = m_queued = 0;
                m_open = m_local; // receive() reads the peer's last frames, and then the end
            }
            return;
        }
        m_sent += static_cast<std::size_t>(sent);
        m_queued -= static_cast<std::size_t>(sent);
        if (m_sent == front.size()) {
            m_queue.pop_front();
            m_sent = 0;
        }
    }
}

void Connection::flushFor(int milliseconds) {
    const std::int64_t end = monotonicNs() + std::int64_t{milliseconds} * 1'000'000;
    const auto unconfirmed = [this] { return m_log && !m_log->unconfirmed().empty(); };
    unconfirmed() ? send(kRelayChannel, relayAsk()) : flush();
    while (m_open && (!m_queue.empty() || unconfirmed())) {
        const std::int64_t left = (end - monotonicNs()) / 1'000'000;
        pollfd wait{m_fd, static_cast<short>((m_log ? POLLIN : 0) | (m_queue.empty() ? 0 : POLLOUT)), 0};
        if (left <= 0 || ::poll(&wait, 1, static_cast<int>(left)) == 0) {
            return;
        }
        flush();
        if (m_log) {
            receive();
        }
    }
}

bool Connection::receive() {
    char buffer[65536];
    while (m_open) {
        const ssize_t got = ::recv(m_fd, buffer, sizeof buffer, 0);
        if (got > 0) {
            const std::string_view bytes(buffer, static_cast<std::size_t>(got));
            m_reader.append(m_tls ? m_tls->decrypt(bytes) : bytes);
            if (static_cast<std::size_t>(got) < sizeof buffer) {
                break;
            }
        } else if (got < 0 && errno == EINTR) {
            continue;
        } else if (got < 0 && (errno == EAGAIN || errno == EWOULDBLOCK)) {
            break;
        } else {
            m_open = false;
        }
    }
    if (m_tls) {
        enqueue(m_tls->encrypt());
        m_open = m_open && m_tls->error().empty();
    }
    for (Frame frame; m_reader.next(frame);) {
        takeFrame(std::exchange(frame, {}));
    }
    m_open = m_open && (!m_resumable || m_reader.error().empty());
    if (!m_open && m_log && m_redial) {
        bypassRelay();
    }
    return m_open && m_reader.error().empty();
}

void Connection::takeFrame(Frame frame) {
    if (const std::string answer = m_log ? m_log->take(frame) : ""; !answer.empty()) {
        send(kRelayChannel, answer);
    }
    if (!m_log || frame.channel() != kRelayChannel) {
        m_frames.push_back(std::move(frame));
    } else if (isRelayEnd(frame)) {
        abandon();
    }
}

bool Connection::next(Frame& frame) {
    if (m_frames.empty()) {
        return false;
    }
    frame = std::move(m_frames.front());
    m_frames.pop_front();
    return true;
}

} // namespace stopline::agent
