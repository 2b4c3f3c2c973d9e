#include "replay/agent/past/rewind_report.h"

#include <cstring>
#include <utility>

namespace stopline::agent {

namespace {

/// Completes "the rank ...".
const char* hazardText(trace::ForkHazard hazard) {
    switch (hazard) {
    case trace::ForkHazard::PinnedMemory:
        return "has registered memory for RDMA, and its host lacks copy-on-fork";
    case trace::ForkHazard::ExcludedMemory:
        return "has registered memory that a fork would lack (MADV_DONTFORK)";
    case trace::ForkHazard::Requested:
        return "has STOPLINE_SHADOW_CHECKPOINTS set";
    case trace::ForkHazard::None:
        break;
    }
    return "";
}

} // namespace

std::uint64_t RewindReport::logBytes(Report report) {
    const std::uint64_t calls = m_rank.files.end().calls;
    const bool rests = std::exchange(m_calls, calls) == calls;
    if (m_sizeTicks.takeTick() || rests || report == Report::Exact) {
        m_logBytes = m_rank.files.diskBytes();
    }
    return m_logBytes;
}

void RewindReport::send(Report report) {
    if (const std::string_view checkpoints = entryBytes(m_rank.checkpoints.all());
        checkpoints != m_lastCheckpoints) {
        m_lastCheckpoints = checkpoints;
        m_rank.sendData({DataHeader::Kind::Checkpoints, 0}, checkpoints);
    }
    const trace::DataControl& control = m_rank.control;
    messages::LogState state{.limit = control.limit.load(),
                             .refusal = control.refusal.load(),
                             .diskError = control.diskError.load(),
                             .directory = m_log.space().directory(),
                             .logBytes = logBytes(report),
                             .memoryBudget = m_budgets.memory().share(),
                             .diskBudget = m_log.space().share(),
                             .replayBytes = m_budgets.memory().replayBytes(),
                             .forkHazard = hazardText(control.forkHazard.load()),
                             .shadowFailure = m_follower.failure(),
                             .alone = {.ended = control.replay.ended.load(), .why = reasonOf(control.replay)},
                             .storedCalls = control.replay.end.calls};
    if (control.replay.differs.load() != 0) {
        const trace::Difference& difference = control.replay.difference;
        state.alone.differsSince = difference.event;
        state.alone.difference.assign(difference.cause, ::strnlen(difference.cause, sizeof difference.cause));
    }
    if (std::string encoded = wire::encode(state); encoded != m_lastReport) {
        m_rank.window.send(Channel::Rewind, encoded);
        m_lastReport = std::move(encoded);
    }
}

} // namespace stopline::agent
