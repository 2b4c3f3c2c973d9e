#include "replay/debugger/link/agent_socket.h"

#include <QSocketNotifier>

#include <array>
#include <cerrno>
#include <span>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>
#include <unordered_map>
#include <utility>

namespace stopline::agent {

class SocketPoller : public std::enable_shared_from_this<SocketPoller> {
  public:
    SocketPoller() : m_notifier(new QSocketNotifier(m_epoll, QSocketNotifier::Read)) {
        QObject::connect(m_notifier, &QSocketNotifier::activated, m_notifier, [this] { serve(); });
    }
    ~SocketPoller() {
        m_notifier->setEnabled(false);
        m_notifier->deleteLater(); // it may be emitting
        ::close(m_epoll);
    }
    SocketPoller(const SocketPoller&) = delete;
    SocketPoller& operator=(const SocketPoller&) = delete;

    static std::shared_ptr<SocketPoller> ofThisThread() {
        thread_local std::weak_ptr<SocketPoller> existing;
        auto poller = existing.lock();
        if (!poller) {
            existing = poller = std::make_shared<SocketPoller>();
        }
        return poller;
    }

    [[nodiscard]] bool add(AgentSocket& socket) {
        m_sockets[socket.m_id = ++m_lastId] = &socket;
        return control(EPOLL_CTL_ADD, socket);
    }
    void update(const AgentSocket& socket) { control(EPOLL_CTL_MOD, socket); }
    void remove(const AgentSocket& socket) {
        m_sockets.erase(socket.m_id);
        control(EPOLL_CTL_DEL, socket);
    }
    [[nodiscard]] std::span<char> buffer() { return m_buffer; }

  private:
    bool control(int operation, const AgentSocket& socket) const {
        epoll_event event{socket.m_awaitsRoom ? EPOLLIN | EPOLLOUT : EPOLLIN, {}};
        event.data.u64 = socket.m_id;
        return ::epoll_ctl(m_epoll, operation, socket.m_descriptor, &event) == 0;
    }

    /// A few sockets at a time, so that the window stays responsive. epoll takes them in turn.
    void serve() {
        const auto self = shared_from_this();
        std::array<epoll_event, 64> events{};
        const int count = ::epoll_wait(m_epoll, events.data(), int(events.size()), 0);
        for (const epoll_event& event : std::span(events.data(), std::size_t(std::max(count, 0)))) {
            const auto found = m_sockets.find(std::uint64_t(event.data.u64));
            if (found == m_sockets.end()) {
                continue; // an earlier receiver has closed it
            }
            if ((event.events & EPOLLOUT) != 0) {
                found->second->flush();
            }
            if (event.events != EPOLLOUT) {
                found->second->read();
            }
        }
    }

    int m_epoll = ::epoll_create1(EPOLL_CLOEXEC);
    QSocketNotifier* m_notifier;
    std::unordered_map<std::uint64_t, AgentSocket*> m_sockets;
    std::uint64_t m_lastId = 0;
    std::array<char, 256 << 10> m_buffer{};
};

AgentSocket::AgentSocket(int descriptor, Receiver receiver)
    : m_poller(SocketPoller::ofThisThread()), m_descriptor(descriptor), m_receiver(std::move(receiver)) {
    if (isOpen() && !m_poller->add(*this)) {
        close();
    }
}

void AgentSocket::write(std::string_view bytes) {
    if (isOpen() && m_error == 0) {
        m_unsent += bytes;
        if (!m_awaitsRoom) {
            flush();
        }
    }
}

void AgentSocket::flush() {
    while (m_sent < m_unsent.size() && m_error == 0) {
        const ssize_t sent = ::send(m_descriptor, &m_unsent[m_sent], m_unsent.size() - m_sent, MSG_NOSIGNAL);
        if (sent >= 0) {
            m_sent += std::size_t(sent);
        } else if (errno == EAGAIN) {
            break;
        } else if (errno != EINTR) {
            m_error = errno;
        }
    }
    const bool awaitsRoom = m_sent < m_unsent.size() && m_error == 0;
    if (!awaitsRoom) {
        m_unsent = std::string();
        m_sent = 0;
    }
    if (std::exchange(m_awaitsRoom, awaitsRoom) != awaitsRoom) {
        m_poller->update(*this);
    }
}

void AgentSocket::read() {
    const std::span<char> buffer = m_poller->buffer();
    const ssize_t got = ::recv(m_descriptor, buffer.data(), buffer.size(), 0);
    const int error = got < 0 ? errno : m_error;
    if (got < 0 && (error == EAGAIN || error == EINTR)) {
        return;
    }
    const Receiver receiver = m_receiver; // it may destroy this socket
    if (got > 0) {
        receiver.received({buffer.data(), std::size_t(got)});
    } else {
        close();
        m_wasReset = error == ECONNRESET || error == EPIPE;
        receiver.ended(m_wasReset ? 0 : error);
    }
}

void AgentSocket::close() {
    if (isOpen()) {
        m_poller->remove(*this);
        ::close(std::exchange(m_descriptor, -1));
    }
}

} // namespace stopline::agent
