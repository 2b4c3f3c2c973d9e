#include "replay/agent/connection/host_relay.h"

#include "gdbmi/base/process/descriptors.h"
#include "replay/protocol/host/agent_hold.h"
#include "replay/protocol/link_timeout.h"
#include "replay/protocol/relay_outbox.h"

#include <algorithm>
#include <cstring>
#include <fcntl.h>
#include <map>
#include <poll.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

namespace stopline::agent {

namespace {

RelayOutbox::Time relayTime() {
    return RelayOutbox::Time(monotonicNs());
}

class HostRelay {
  public:
    explicit HostRelay(RelaySetup setup) : m_setup(std::move(setup)), m_debugger(*m_setup.debugger) {}

    void run() {
        acceptAgents();
        while (!m_agents.empty() && m_debugger.open()) {
            serve();
        }
        m_setup.listener = {};
        m_debugger.open() ? leaveDebugger() : dismissAgents();
    }

  private:
    /// The agents' frames wait in the agents while this much waits for the debugger.
    static constexpr std::size_t kQueueLimit = 1 << 20;
    static constexpr int kPartingMs = 5000;

    struct Agent {
        std::unique_ptr<Connection> connection;
        bool admitted = false; ///< it has shown the secret
        bool dismissed = false;
    };

    static pollfd waitOf(const Connection& connection, bool reads) {
        const int events = (reads ? POLLIN : 0) | (connection.queued() > 0 ? POLLOUT : 0);
        return {events != 0 ? connection.fd() : -1, short(events), 0};
    }

    void serve() {
        std::vector<pollfd> waits{waitOf(m_debugger, true), {m_setup.listener.get(), POLLIN, 0}};
        for (const auto& [number, agent] : m_agents) {
            waits.push_back(waitOf(*agent.connection, m_debugger.queued() < kQueueLimit));
        }
        ::poll(waits.data(), waits.size(), timeoutMs());
        auto wait = waits.begin() + 2;
        for (auto agent = m_agents.begin(); agent != m_agents.end(); ++wait) {
            const bool stays = wait->revents == 0 || serveAgent(agent->first, agent->second);
            agent = stays ? std::next(agent) : m_agents.erase(agent);
        }
        if (waits[0].revents != 0) {
            serveDebugger();
        }
        if (waits[1].revents != 0) {
            acceptAgents();
        }
        if (std::string due = m_outbox.takeDue(relayTime()); !due.empty()) {
            m_debugger.sendEncoded(std::move(due));
        }
    }

    [[nodiscard]] int timeoutMs() const {
        const std::optional<RelayOutbox::Time> due = m_outbox.nextDue();
        if (!due) {
            return -1;
        }
        const RelayOutbox::Time left = std::max(*due - relayTime(), RelayOutbox::Time(0));
        return int(std::chrono::ceil<std::chrono::milliseconds>(left).count());
    }

    /// Returns true if the frame is only for the host's status.
    bool takeProgress(std::uint32_t number, const Frame& frame) {
        const RelayControl control =
            frame.channel() == kRelayChannel ? RelayControl::decode(frame.body) : RelayControl();
        if (control.progress.empty()) {
            return false;
        }
        m_outbox.setProgress(number, control.progress.front(), relayTime());
        return true;
    }

    void acceptAgents() {
        for (int socket = 0;
             (socket = ::accept4(m_setup.listener.get(), nullptr, nullptr, SOCK_NONBLOCK)) >= 0;) {
            if (auto connection = std::make_unique<Connection>(socket); peerIsOwner(socket)) {
                connection->send(kRelayChannel, m_setup.greeting);
                m_agents[m_nextNumber++].connection = std::move(connection);
            }
        }
        if (errno != EAGAIN) { // out of descriptors: the next agent starts another relay
            m_setup.listener = {};
        }
    }

    /// Returns true if the Hello shows the secret.
    [[nodiscard]] bool admit(std::string_view body) {
        const std::optional<messages::Hello> hello = wire::decode<messages::Hello>(body);
        if (!hello || !equalConstantTime(hello->token, m_setup.secret)) {
            return false;
        }
        m_jobSize = std::max(m_jobSize, int(hello->size));
        m_outbox.setJobSize(m_jobSize);
        return true;
    }

    /// False if the agent has gone, or is a stranger.
    bool serveAgent(std::uint32_t number, Agent& agent) {
        agent.connection->flush();
        const bool open = agent.connection->receive();
        for (Frame frame; agent.connection->next(frame);) {
            if (!std::exchange(agent.admitted, true) &&
                (frame.channel() != Channel::Hello || !admit(frame.body))) {
                return false;
            }
            if (!takeProgress(number, frame)) {
                m_outbox.add(number, frame.channel(), frame.body, relayTime());
            }
        }
        if (!open && agent.admitted) {
            m_outbox.addEnd(number);
        }
        if (agent.dismissed && agent.connection->queued() == 0) {
            ::shutdown(agent.connection->fd(), SHUT_WR);
        }
        return open;
    }

    void serveDebugger() {
        m_debugger.flush();
        const bool sound = m_debugger.receive();
        for (Frame frame; m_debugger.next(frame);) {
            m_answered = true;
            if (frame.channel() == Channel::Config && !std::exchange(m_configured, true)) {
                const auto config = wire::decode<messages::Config>(frame.body).value_or(messages::Config());
                m_records = config.records;
                if (config.outageSeconds > 0) {
                    limitOutage(m_debugger.fd(), std::chrono::seconds(config.outageSeconds));
                }
            }
            for (const std::uint32_t number : m_splitter.agentsOf(frame)) {
                if (const auto agent = m_agents.find(number); agent != m_agents.end()) {
                    m_outbox.noteRequest(number, frame, relayTime());
                    pass(frame, agent->second);
                }
            }
        }
        if (m_splitter.broken() || (!sound && m_debugger.open())) {
            ::_exit(1); // the agents connect directly
        }
    }

    static void pass(const Frame& frame, Agent& agent) {
        agent.dismissed = agent.dismissed || isRelayEnd(frame);
        agent.connection->send(frame.channel(), frame.body);
        if (agent.dismissed && agent.connection->queued() == 0) {
            ::shutdown(agent.connection->fd(), SHUT_WR);
        }
    }

    /// Closing a socket with unread bytes would drop the unsent ones.
    void leaveDebugger() {
        m_debugger.sendEncoded(m_outbox.takeAll());
        m_debugger.flushFor(kPartingMs);
        ::shutdown(m_debugger.fd(), SHUT_WR);
        for (pollfd wait{m_debugger.fd(), POLLIN, 0};
             ::poll(&wait, 1, kPartingMs) > 0 && m_debugger.receive();) {
        }
    }

    /// A debugger that has never answered may have dropped the relay as too slow, so its agents try
    /// themselves. So do the agents of a recorder, which outlive their connections.
    void dismissAgents() {
        for (auto& [number, agent] : m_agents) {
            if (m_answered && !m_records) {
                agent.connection->send(kRelayChannel, relayEnd());
            }
        }
        std::erase_if(m_agents, [](const auto& agent) { return agent.second.connection->queued() == 0; });
        for (auto& [number, agent] : m_agents) {
            agent.connection->flushFor(kPartingMs / int(m_agents.size()));
        }
    }

    RelaySetup m_setup;
    Connection& m_debugger;
    std::map<std::uint32_t, Agent> m_agents;
    std::uint32_t m_nextNumber = 0;
    RelayOutbox m_outbox;
    FrameSplitter m_splitter;
    int m_jobSize = 0;
    bool m_answered = false;
    bool m_configured = false;
    bool m_records = false;
};

/// Gives up what the launcher has set up for a rank. It would wait for the pipes, and signal the session.
void detachFromRank(int listener, int debugger) {
    ::setsid();
    ::prctl(PR_SET_NAME, "stopline-relay");
    const int last = std::max(listener, debugger);
    process::closeDescriptorsFrom(last + 1);
    for (int fd = 0; fd < last; ++fd) {
        if (fd != listener && fd != debugger) {
            ::close(fd);
        }
    }
    if (rlimit files{}; ::getrlimit(RLIMIT_NOFILE, &files) == 0) {
        files.rlim_cur = files.rlim_max;
        ::setrlimit(RLIMIT_NOFILE, &files);
    }
    cpu_set_t all;
    std::memset(&all, 0xff, sizeof all);
    ::sched_setaffinity(0, sizeof all, &all);
}

} // namespace

void startRelay(RelaySetup setup) {
    // An agent ends its descendants with its rank, so it must not adopt this one.
    ::prctl(PR_SET_CHILD_SUBREAPER, 0);
    const pid_t child = ::fork();
    if (child == 0) {
        detachFromRank(setup.listener.get(), setup.debugger->fd());
        if (::fork() == 0) {
            HostRelay(std::move(setup)).run();
        }
        ::_exit(0);
    }
    if (child > 0) {
        ::waitpid(child, nullptr, 0);
    }
    ::prctl(PR_SET_CHILD_SUBREAPER, 1);
}

bool peerIsOwner(int socket) {
    ucred peer{};
    socklen_t size = sizeof peer;
    return ::getsockopt(socket, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 && peer.uid == ::geteuid();
}

} // namespace stopline::agent
