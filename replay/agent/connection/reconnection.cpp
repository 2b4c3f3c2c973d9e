#include "replay/agent/connection/reconnection.h"

#include "gdbmi/base/process/file_descriptor.h"
#include "replay/protocol/host/agent_hold.h"
#include "replay/protocol/link_timeout.h"

#include <algorithm>
#include <atomic>
#include <random>
#include <sys/eventfd.h>
#include <thread>
#include <utility>

namespace stopline::agent {

/// It runs in a thread, because even looking up a name can block while the network is down.
struct Reconnection::Attempt {
    FileDescriptor event{::eventfd(0, EFD_CLOEXEC)};
    std::atomic<bool> isOver = false;
    Redialled result;
};

Reconnection::Reconnection(Connection& recorder, DebuggerAddress address, messages::Hello hello,
                           std::chrono::seconds patience)
    : m_recorder(recorder), m_address(std::move(address)), m_hello(std::move(hello)), m_patience(patience) {
    m_recorder.expectResumption();
}

pollfd Reconnection::wait() const {
    return {m_attempt ? m_attempt->event.get() : -1, POLLIN, 0};
}

Reconnection::State Reconnection::update() {
    if (m_state == State::Dismissed || m_state == State::Killed || m_recorder.open()) {
        return m_state;
    }
    const std::int64_t now = monotonicNs();
    if (m_state == State::Connected) {
        m_state = State::Interrupted;
        m_lostAt = m_nextAttempt = now;
        m_pauseNs = 0;
    }
    if (std::chrono::nanoseconds(now - m_lostAt) > m_patience) {
        m_state = State::Unreachable;
    }
    if (m_recorder.isAbandoned()) {
        m_state = State::Dismissed;
        m_attempt.reset();
    } else if (m_attempt && m_attempt->isOver) {
        finishAttempt();
    } else if (!m_attempt && now >= m_nextAttempt) {
        startAttempt();
    }
    return m_state;
}

void Reconnection::startAttempt() {
    messages::Hello hello = m_hello;
    hello.resumes = true;
    hello.received = m_recorder.receivedBytes();
    m_attempt = std::make_shared<Attempt>();
    try {
        std::thread([attempt = m_attempt, address = m_address, hello = std::move(hello)] {
            attempt->result = redialRecorder(address, hello);
            attempt->isOver = true;
            ::eventfd_write(attempt->event.get(), 1);
        }).detach();
    } catch (const std::system_error&) { // the limit of processes
        m_attempt->isOver = true;
    }
}

void Reconnection::finishAttempt() {
    constexpr std::int64_t kFirstPauseNs = 100'000'000;
    constexpr std::int64_t kLongestPauseNs = 5'000'000'000;
    const Redialled result = std::move(std::exchange(m_attempt, nullptr)->result);
    if (result.connection) {
        limitOutage(result.connection->fd(), m_patience);
        m_state = m_recorder.resume(*result.connection) ? State::Connected : State::Dismissed;
        return;
    }
    if (result.refused) {
        // Between hosts, a firewall can refuse too.
        m_state = m_address.addresses.starts_with(kTlsPrefix) ? State::Unreachable : State::Killed;
    }
    const std::int64_t now = monotonicNs();
    std::minstd_rand random{unsigned(now)}; // the agents must not return all at once
    m_pauseNs = std::clamp(2 * m_pauseNs, kFirstPauseNs, kLongestPauseNs);
    m_nextAttempt = now + std::uniform_int_distribution(m_pauseNs / 2, m_pauseNs)(random);
}

} // namespace stopline::agent
