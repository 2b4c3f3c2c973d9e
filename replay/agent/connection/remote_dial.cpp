#include "replay/agent/connection/remote_dial.h"

#include "replay/agent/connection/host_relay.h"
#include "replay/protocol/host/agent_hold.h"
#include "replay/protocol/sha256.h"

#include <algorithm>
#include <csignal>
#include <cstring>
#include <deque>
#include <limits>
#include <poll.h>
#include <random>
#include <sstream>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>
#include <vector>

namespace stopline::agent {
namespace {

constexpr int kLocalConnectMs = 10'000;
constexpr int kNextAddressMs = 100;
constexpr std::int64_t kReachNs = 5'000'000'000;
/// The debugger may be busy with a thousand other agents.
constexpr std::int64_t kHandshakeNs = 20'000'000'000;

/// The attempt to reach one address.
class DialAttempt {
  public:
    DialAttempt(std::string address, const std::string& secret) : m_address(std::move(address)) {
        if (const int fd = connectTo(m_address, 0, m_failure); fd >= 0) {
            m_failure.clear();
            m_connection = std::make_unique<Connection>(
                fd, std::make_unique<TlsChannel>(TlsChannel::Side::Agent, secret));
        }
    }

    [[nodiscard]] bool failed() const { return !m_failure.empty(); }
    [[nodiscard]] bool mayWorkLater() const { return !m_rejected; }
    [[nodiscard]] std::string failure() const { return m_address + " (" + m_failure + ")"; }
    [[nodiscard]] pollfd wait() const {
        return {failed() ? -1 : m_connection->fd(), static_cast<short>(m_reached ? POLLIN : POLLOUT), 0};
    }

    /// Returns the connection once it is authenticated.
    std::unique_ptr<Connection> advance(bool ready) {
        if (failed()) {
            return nullptr;
        }
        if (ready) {
            int problem = 0;
            socklen_t size = sizeof problem;
            ::getsockopt(m_connection->fd(), SOL_SOCKET, SO_ERROR, &problem, &size);
            if (problem != 0 && !m_reached) {
                m_failure = std::strerror(problem);
                m_rejected = problem == ECONNREFUSED; // the debugger listens before it starts the launcher
            } else if (!m_connection->receive()) {
                m_rejected = monotonicNs() - m_start < kDroppedAsSlowNs;
                m_failure = m_rejected
                                ? "authentication failed: the listener does not share this job's secret"
                                : "the connection was closed";
            } else if (m_connection->authenticated()) {
                return std::move(m_connection);
            }
            m_reached = true;
        }
        if (!failed() && monotonicNs() - m_start > (m_reached ? kHandshakeNs : kReachNs)) {
            m_failure = "no answer";
        }
        return nullptr;
    }

  private:
    std::string m_address;
    std::string m_failure;
    std::unique_ptr<Connection> m_connection;
    std::int64_t m_start = monotonicNs();
    bool m_reached = false;
    bool m_rejected = false;
};

/// Tries each address once. After a failure, `hopeful` tells whether another round may succeed.
std::unique_ptr<Connection> dialOnce(const std::string& addresses, const std::string& secret,
                                     std::string& error, bool& hopeful) {
    if (!addresses.starts_with(kTlsPrefix)) {
        const int fd = connectTo(addresses, kLocalConnectMs, error);
        hopeful = error == std::strerror(ETIMEDOUT);
        error = addresses + ": " + error;
        return fd < 0 ? nullptr : std::make_unique<Connection>(fd);
    }
    std::istringstream untried(addresses.substr(std::strlen(kTlsPrefix)));
    std::deque<DialAttempt> attempts;
    // The next address is tried when the earlier ones have failed or stay silent, without giving them up.
    for (bool idle = true, pending = true; pending || untried;) {
        if (std::string address; (idle || !pending) && std::getline(untried, address, kAddressSeparator)) {
            attempts.emplace_back(address, secret);
        }
        std::vector<pollfd> waits;
        waits.reserve(attempts.size());
        for (const DialAttempt& attempt : attempts) {
            waits.push_back(attempt.wait());
        }
        idle = ::poll(waits.data(), waits.size(), kNextAddressMs) == 0;
        pending = false;
        for (std::size_t i = 0; i < attempts.size(); ++i) {
            if (auto connection = attempts[i].advance(waits[i].revents != 0)) {
                return connection;
            }
            pending = pending || !attempts[i].failed();
        }
    }
    hopeful = std::ranges::any_of(attempts, &DialAttempt::mayWorkLater);
    error.clear();
    for (const DialAttempt& attempt : attempts) {
        error += (error.empty() ? "" : ", ") + attempt.failure();
    }
    return nullptr;
}

/// False if the launcher ends the job meanwhile, or dies. The agent has blocked these signals.
bool sleepUnlessEnded(std::int64_t milliseconds) {
    sigset_t ending;
    ::sigemptyset(&ending);
    ::sigaddset(&ending, SIGTERM);
    ::sigaddset(&ending, SIGINT);
    const timespec pause{milliseconds / 1000, milliseconds % 1000 * 1'000'000};
    return ::sigtimedwait(&ending, nullptr, &pause) < 0;
}

/// How long the agents of a job of this size repeat their attempts, with growing pauses.
std::int64_t dialPatienceMs(int ranks) {
    constexpr std::int64_t kLeastMs = 10'000;
    constexpr std::int64_t kPerRankMs = 20;
    constexpr std::int64_t kMostMs = 600'000;
    return std::min(kLeastMs + kPerRankMs * ranks, kMostMs);
}

/// Call it before Hello. Empty without an answer.
std::optional<std::int64_t> measureClockOffset(Connection& debugger) {
    // The error is at most half of the round trip, so the shortest of several counts.
    constexpr int kRounds = 16;
    constexpr std::int64_t kBudgetNs = 1'000'000'000;
    const std::int64_t start = monotonicNs();
    std::int64_t shortest = std::numeric_limits<std::int64_t>::max();
    std::optional<std::int64_t> offset;
    for (int round = 0; round < kRounds && monotonicNs() - start < kBudgetNs; ++round) {
        const std::int64_t sent = monotonicNs();
        debugger.send(kClockChannel, std::string_view());
        Frame answer;
        while (!debugger.next(answer)) {
            pollfd wait{debugger.fd(), POLLIN, 0};
            if (::poll(&wait, 1, kHandshakeNs / 1'000'000) <= 0 || !debugger.receive()) {
                return offset;
            }
        }
        if (const std::int64_t trip = monotonicNs() - sent; trip < shortest) {
            shortest = trip;
            offset = wire::decode<messages::Clock>(answer.body).value_or(messages::Clock()).nowNs -
                     (sent + trip / 2);
        }
    }
    return offset;
}

/// The abstract socket of a host's relay. It leaves no file, and binding it elects the agent that starts the
/// relay. All users see its name, which therefore must not reveal the secret.
class RelayName {
  public:
    RelayName(const std::string& secret, const std::string& host) {
        Sha256 hash;
        hash.add("relay " + host + ' ' + secret);
        const std::string name = "stopline-relay-" + hash.finish();
        m_size =
            socklen_t(offsetof(sockaddr_un, sun_path) + 1 + name.copy(m_address.sun_path + 1, name.size()));
    }

    /// Invalid if another agent was first.
    [[nodiscard]] FileDescriptor listen() const {
        FileDescriptor socket(open());
        const bool listens = socket.valid() && ::bind(socket.get(), address(), m_size) == 0 &&
                             ::listen(socket.get(), SOMAXCONN) == 0;
        return listens ? std::move(socket) : FileDescriptor();
    }

    /// Null if nobody listens yet, or the queue is full.
    [[nodiscard]] std::unique_ptr<Connection> connect() const {
        auto connection = std::make_unique<Connection>(open());
        return connection->fd() >= 0 && ::connect(connection->fd(), address(), m_size) == 0
                   ? std::move(connection)
                   : nullptr;
    }

  private:
    static int open() { return ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0); }
    [[nodiscard]] const sockaddr* address() const { return reinterpret_cast<const sockaddr*>(&m_address); }

    sockaddr_un m_address{AF_UNIX, {}};
    socklen_t m_size = 0;
};

/// The relay greets once it has reached the debugger. The route is empty if it has not by the deadline.
DebuggerRoute awaitRelay(std::unique_ptr<Connection> relay, std::int64_t deadline) {
    constexpr int kLookMs = 200;
    Frame greeting;
    while (!relay->next(greeting)) {
        sigset_t pending;
        ::sigpending(&pending);
        pollfd wait{relay->fd(), POLLIN, 0};
        if (monotonicNs() > deadline || ::sigismember(&pending, SIGTERM) == 1 ||
            (::poll(&wait, 1, kLookMs) > 0 && !relay->receive())) {
            return {};
        }
    }
    return {std::move(relay), RelayControl::decode(greeting.body).clockOffsetNs, true};
}

} // namespace

std::unique_ptr<Connection> dialDebugger(const DebuggerAddress& debugger, std::int64_t since,
                                         std::string& error) {
    constexpr std::int64_t kFirstPauseMs = 200;
    constexpr std::int64_t kLongestPauseMs = 10'000;
    std::minstd_rand random{unsigned(since) ^ unsigned(::getpid())}; // the agents must not return all at once
    for (std::int64_t pause = kFirstPauseMs;; pause = std::min(2 * pause, kLongestPauseMs)) {
        bool hopeful = false;
        if (auto connection = dialOnce(debugger.addresses, debugger.secret, error, hopeful)) {
            return connection;
        }
        const std::int64_t left = dialPatienceMs(debugger.ranks) - (monotonicNs() - since) / 1'000'000;
        if (!hopeful || left <= 0 ||
            !sleepUnlessEnded(std::min(left, std::uniform_int_distribution(pause / 2, pause)(random)))) {
            return nullptr;
        }
    }
}

Redialled redialRecorder(const DebuggerAddress& recorder, const messages::Hello& hello) {
    std::string error;
    bool hopeful = false;
    std::unique_ptr<Connection> connection = dialOnce(recorder.addresses, recorder.secret, error, hopeful);
    if (!connection) {
        const bool isLocal = !recorder.addresses.starts_with(kTlsPrefix);
        return {.connection = nullptr,
                .refused = isLocal ? error.ends_with(std::strerror(ECONNREFUSED)) : !hopeful};
    }
    connection->send(Channel::Hello, wire::encode(hello));
    while (!connection->hasFrames()) {
        pollfd wait{connection->fd(), short(POLLIN | (connection->queued() > 0 ? POLLOUT : 0)), 0};
        if (!connection->open() || ::poll(&wait, 1, kHandshakeNs / 1'000'000) <= 0) {
            return {};
        }
        connection->flush();
        connection->receive();
    }
    return {.connection = std::move(connection)};
}

DebuggerRoute reachDebugger(const DebuggerAddress& debugger, const std::string& host, std::string& error) {
    constexpr int kMostElections = 50;
    constexpr useconds_t kElectionUs = 20'000;
    const std::int64_t start = monotonicNs();
    const bool shares = !host.empty() && debugger.addresses.starts_with(kTlsPrefix);
    std::unique_ptr<Connection> relay;
    for (int election = 0; shares && !relay && election < kMostElections; ++election) {
        const RelayName name(debugger.secret, host);
        FileDescriptor listener = name.listen();
        relay = name.connect();
        if (!relay) {
            ::usleep(kElectionUs);
        } else if (listener.valid()) {
            auto shared = dialDebugger(debugger, start, error);
            if (!shared) {
                return {};
            }
            const std::string greeting = RelayControl{.clockOffsetNs = measureClockOffset(*shared)}.encode();
            const messages::Hello hello{
                .token = debugger.secret, .version = kProtocolVersion, .host = host, .isRelay = true};
            shared->send(Channel::Hello, wire::encode(hello));
            startRelay({std::move(listener), std::move(shared), debugger.secret, greeting});
        }
    }
    if (relay && peerIsOwner(relay->fd())) {
        const std::int64_t deadline = start + dialPatienceMs(debugger.ranks) * 1'000'000 + 2 * kHandshakeNs;
        if (DebuggerRoute route = awaitRelay(std::move(relay), deadline); route.connection) {
            return route;
        }
    }
    DebuggerRoute route{dialDebugger(debugger, start, error)};
    if (route.connection && route.connection->authenticated()) {
        route.clockOffsetNs = measureClockOffset(*route.connection);
    }
    return route;
}

} // namespace stopline::agent
