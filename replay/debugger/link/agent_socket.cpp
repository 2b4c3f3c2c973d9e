#include "replay/debugger/link/agent_socket.h"

#include <QDeadlineTimer>
#include <QSocketNotifier>
#include <QTimer>

#include <array>
#include <cerrno>
#include <deque>
#include <span>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>
#include <unordered_map>
#include <utility>

namespace stopline::agent {

class SocketPoller : public std::enable_shared_from_this<SocketPoller> {
  public:
    SocketPoller()
        : m_notifier(new QSocketNotifier(m_epoll, QSocketNotifier::Read)),
          m_nextTurn(new QTimer(m_notifier)) {
        m_nextTurn->setSingleShot(true);
        m_nextTurn->callOnTimeout([this] { serve(); });
        QObject::connect(m_notifier, &QSocketNotifier::activated, m_notifier, [this] {
            if (!m_nextTurn->isActive()) {
                serve();
            }
        });
    }
    ~SocketPoller() {
        m_nextTurn->stop();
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
    void wake(const AgentSocket& socket) {
        m_due.push_back({.socket = socket.m_id, .events = kWake});
        m_nextTurn->start(0);
    }
    [[nodiscard]] std::span<char> buffer() { return m_buffer; }
    [[nodiscard]] bool isDelayed() const { return !m_delay.hasExpired(); }

  private:
    struct Due {
        std::uint64_t socket = 0;
        std::uint32_t events = 0; ///< These are epoll's, or kWake.
    };
    static constexpr std::uint32_t kWake = 0;

    bool control(int operation, const AgentSocket& socket) const {
        epoll_event event{socket.m_awaitsRoom ? EPOLLIN | EPOLLOUT : EPOLLIN, {}};
        event.data.u64 = socket.m_id;
        return ::epoll_ctl(m_epoll, operation, socket.m_descriptor, &event) == 0;
    }

    /// epoll reports the ready sockets in turn.
    void collect() {
        std::array<epoll_event, 64> events{};
        const int count = ::epoll_wait(m_epoll, events.data(), int(events.size()), 0);
        for (const epoll_event& event : std::span(events.data(), std::size_t(std::max(count, 0)))) {
            m_due.push_back({.socket = event.data.u64, .events = event.events});
        }
    }

    /// One read can hold the answers of a whole host, so the window gets a turn after a short time.
    void serve() {
        constexpr std::chrono::milliseconds kTurn{15};
        constexpr std::chrono::milliseconds kDelayLasts{1000};
        const auto self = shared_from_this();
        if (m_due.empty()) {
            collect();
        }
        for (const QDeadlineTimer end(kTurn, Qt::PreciseTimer); !m_due.empty() && !end.hasExpired();) {
            const Due next = m_due.front();
            m_due.pop_front();
            serveOne(next);
        }
        if (m_due.empty()) {
            m_nextTurn->stop();
        } else {
            m_delay.setRemainingTime(kDelayLasts);
            m_nextTurn->start(0);
        }
    }

    void serveOne(const Due& due) {
        const auto found = m_sockets.find(due.socket);
        if (found == m_sockets.end()) {
            return; // an earlier receiver has closed it
        }
        AgentSocket& socket = *found->second;
        if ((due.events & EPOLLOUT) != 0) {
            socket.flush();
        }
        if (due.events == kWake) {
            const auto received = socket.m_receiver.received; // it may destroy the socket
            received({});
        } else if (due.events != EPOLLOUT) {
            socket.read();
        }
    }

    int m_epoll = ::epoll_create1(EPOLL_CLOEXEC);
    QSocketNotifier* m_notifier;
    QTimer* m_nextTurn; ///< It is a child of the notifier.
    std::deque<Due> m_due;
    QDeadlineTimer m_delay{0};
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

void AgentSocket::wakeReceiver() {
    m_poller->wake(*this);
}

bool AgentSocket::isInputDelayed() {
    return SocketPoller::ofThisThread()->isDelayed();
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
