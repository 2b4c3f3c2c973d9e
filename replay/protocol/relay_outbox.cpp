#include "replay/protocol/relay_outbox.h"

#include "replay/protocol/rewind_protocol.h"

#include <algorithm>

namespace stopline::agent {

namespace {

constexpr std::chrono::seconds kPatienceForAnswers{2};
/// Most steps end within this time.
constexpr std::chrono::milliseconds kPatienceForStop{100};
constexpr std::size_t kMostWaitingBytes = 256 << 10;

bool isPeekFrame(Channel channel, std::string_view body) {
    DataHeader header{};
    return channel == Channel::Data && takeDataHeader(body, header) && header.kind == DataHeader::Kind::Peek;
}

} // namespace

void RelayOutbox::noteRequest(std::uint32_t agent, const Frame& frame, Time now) {
    std::ptrdiff_t answers = 0;
    if (isPeekFrame(frame.channel(), frame.body) || (isJobLarge() && frame.channel() == Channel::Pull)) {
        answers = 1;
    } else if (isJobLarge() && frame.channel() == Channel::Mi) {
        answers = std::ranges::count(frame.body, '\n'); // gdb ends the answer to each line with a prompt.
    }
    if (answers == 0) {
        return;
    }
    Debt& debt = m_debts[agent];
    if (debt.answers == 0 || now >= debt.answersUntil) {
        debt.answers = 0;
        debt.answersUntil = now + kPatienceForAnswers;
    }
    debt.answers += answers;
}

/// A relayed agent sends each line of its gdb as a frame.
void RelayOutbox::noteAnswer(std::uint32_t agent, Channel channel, std::string_view body, Time now) {
    const auto found = m_debts.find(agent);
    if (found == m_debts.end()) {
        return;
    }
    Debt& debt = found->second;
    const bool isFromGdb = isJobLarge() && channel == Channel::Mi;
    if (isFromGdb && body.starts_with("*running")) {
        debt.stopUntil = now + kPatienceForStop;
    } else if (isFromGdb && body.starts_with("*stopped")) {
        debt.stopUntil = now;
    } else if (isPeekFrame(channel, body) || (isJobLarge() && channel == Channel::Trace) ||
               (isFromGdb && body.starts_with("(gdb)"))) {
        debt.answers = std::max<std::ptrdiff_t>(debt.answers - 1, 0);
    }
}

void RelayOutbox::add(std::uint32_t agent, Channel channel, std::string_view body, Time now) {
    noteAnswer(agent, channel, body, now);
    const bool mayWait = isJobLarge() ? channel != Channel::Output : isPeekFrame(channel, body);
    if (!mayWait) {
        m_framesDue = now;
    } else if (m_merger.bytes() == 0) {
        m_framesDue = now + kLongestWait;
    }
    m_status.release(agent, m_merger);
    m_merger.add(agent, channel, body);
}

void RelayOutbox::setProgress(std::uint32_t agent, const messages::Progress& progress, Time now) {
    if (m_status.empty()) {
        m_statusDue = now + HostStatus::periodOfJob(m_jobSize);
    }
    m_status.set(agent, progress);
}

void RelayOutbox::addEnd(std::uint32_t agent) {
    m_debts.erase(agent);
    m_status.release(agent, m_merger);
    m_merger.add(agent, kRelayChannel, relayEnd());
    m_framesDue = Time(0);
}

bool RelayOutbox::awaitsAnswers(Time now) const {
    return std::ranges::any_of(m_debts, [now](const auto& entry) {
        const Debt& debt = entry.second;
        return (debt.answers > 0 && now < debt.answersUntil) || now < debt.stopUntil;
    });
}

std::string RelayOutbox::takeDue(Time now) {
    if (!m_status.empty() && now >= m_statusDue) {
        // An agent's progress is newer than its other frames.
        return m_merger.take() + m_status.take();
    }
    if (m_merger.bytes() > 0 &&
        (now >= m_framesDue || m_merger.bytes() > kMostWaitingBytes || !awaitsAnswers(now))) {
        return m_merger.take();
    }
    return {};
}

std::optional<RelayOutbox::Time> RelayOutbox::nextDue() const {
    if (m_merger.bytes() == 0) {
        return m_status.empty() ? std::nullopt : std::optional(m_statusDue);
    }
    return m_status.empty() ? m_framesDue : std::min(m_framesDue, m_statusDue);
}

} // namespace stopline::agent
