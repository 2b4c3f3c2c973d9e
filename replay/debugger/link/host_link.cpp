#include "replay/debugger/link/host_link.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/diagnostics/debug_log.h"

#include <utility>

namespace stopline::agent {

HostLink::HostLink(int descriptor, std::shared_ptr<TlsChannel> tls, FrameReader reader, Greeter greeter)
    : m_socket(descriptor,
               {[this](std::string_view bytes) { receive(bytes); }, [this](int error) { onEnded(error); }}),
      m_tls(std::move(tls)), m_reader(std::move(reader)), m_greeter(std::move(greeter)) {
    m_return.setSingleShot(true);
    m_return.callOnTimeout([this] { endAgents(0); });
    m_socket.wakeReceiver();
}

void HostLink::receive(std::string_view bytes) {
    const auto self = shared_from_this();
    m_tls ? m_reader.append(m_tls->decrypt(bytes)) : m_reader.append(bytes);
    for (Frame frame; m_reader.next(frame);) {
        const std::vector<std::uint32_t> numbers = m_splitter.agentsOf(frame);
        if (!numbers.empty() && frame.channel() == kRelayChannel) {
            if (const RelayControl control = RelayControl::decode(frame.body); !control.progress.empty()) {
                takeStatus(numbers, control.progress);
                continue;
            }
        }
        if (!numbers.empty() && frame.channel() == Channel::Mi) {
            STOPLINE_LOG("a relay passes one line of ", numbers.size(), " gdbs");
        }
        for (const std::uint32_t number : numbers) {
            const auto agent = m_agents.find(number);
            agent != m_agents.end() ? agent->second->take(frame) : m_greeter(*this, number, frame);
        }
    }
    if (m_splitter.broken() || !m_reader.error().empty() || (m_tls && !m_tls->error().empty())) {
        m_socket.close();
        onEnded(0);
    }
}

void HostLink::takeStatus(std::span<const std::uint32_t> agents,
                          std::span<const messages::Progress> progress) {
    for (std::size_t i = 0; i < agents.size(); ++i) {
        if (const auto agent = m_agents.find(agents[i]); agent != m_agents.end()) {
            const auto progressed = agent->second->m_receiver.progressed;
            progressed(progress[std::min(i, progress.size() - 1)]);
        }
    }
}

void HostLink::send(std::uint32_t agent, Channel channel, std::string_view body) {
    constexpr std::size_t kMostPendingBytes = 256 << 10;
    if (!m_socket.isOpen()) {
        return;
    }
    // A command goes to many ranks in one turn of the event loop.
    if (m_merger.bytes() == 0) {
        QMetaObject::invokeMethod(
            &m_return, [this] { flush(); }, Qt::QueuedConnection);
    }
    m_merger.add(agent, channel, body);
    if (m_merger.bytes() > kMostPendingBytes || !m_admits) {
        flush();
    }
}

void HostLink::flush() {
    if (const std::string pairs = m_merger.take(); !pairs.empty() && m_socket.isOpen()) {
        m_tls ? m_socket.write(m_tls->encrypt(pairs)) : m_socket.write(pairs);
    }
}

void HostLink::dismiss(std::uint32_t agent) {
    send(agent, kRelayChannel, relayEnd());
    flush(); // the caller may go on to wait for the launcher
}

void HostLink::stopAdmitting() {
    flush();
    m_admits = false;
    if (m_return.isActive()) {
        m_return.start(0);
    }
}

void HostLink::onEnded(int error) {
    constexpr std::chrono::seconds kReturnTime(20);
    STOPLINE_LOG("a relay of ", m_agents.size(), " agents has gone, error ", error);
    error == 0 && m_admits ? m_return.start(kReturnTime) : endAgents(error);
}

void HostLink::endAgents(int error) {
    const auto self = shared_from_this();
    while (!m_agents.empty()) {
        m_agents.begin()->second->end(error);
    }
}

RelayedAgent::RelayedAgent(HostLink& host, std::uint32_t number, Receiver receiver)
    : m_host(host.shared_from_this()), m_number(number), m_receiver(std::move(receiver)) {
    const bool isNew = host.m_agents.emplace(number, this).second;
    STOPLINE_ASSERT(isNew, "an agent has one link");
}

RelayedAgent::~RelayedAgent() {
    if (m_host->m_agents.erase(m_number) != 0) {
        m_host->dismiss(m_number);
    }
}

void RelayedAgent::send(Channel channel, std::string_view body) {
    constexpr std::size_t kAskEveryBytes = 2048;
    const std::size_t before = m_log.unconfirmed().size();
    m_log.keep(channel, body);
    m_host->send(m_number, channel, body);
    // An agent confirms too rarely by itself for a debugger that has a log for each of 100,000 ranks.
    if (channel == Channel::Config ||
        before / kAskEveryBytes != m_log.unconfirmed().size() / kAskEveryBytes) {
        m_host->send(m_number, kRelayChannel, relayAsk());
    }
}

void RelayedAgent::take(const Frame& frame) {
    if (const std::string answer = m_log.take(frame); !answer.empty()) {
        m_host->send(m_number, kRelayChannel, answer);
    }
    if (isRelayEnd(frame)) {
        m_hasLeft = true;
        end(0);
    } else if (frame.channel() != kRelayChannel) {
        const auto received = m_receiver.received;
        received(frame);
    }
}

void RelayedAgent::end(int error) {
    m_host->m_agents.erase(m_number);
    const auto ended = m_receiver.ended;
    ended(error);
}

} // namespace stopline::agent
