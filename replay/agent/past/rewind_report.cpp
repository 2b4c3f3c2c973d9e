#include "replay/agent/past/rewind_report.h"

#include <cstring>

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

void RewindReport::send() {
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
                             .logBytes = m_rank.files.diskBytes(),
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
    if (std::string report = wire::encode(state); report != m_lastReport) {
        m_rank.window.send(Channel::Rewind, report);
        m_lastReport = std::move(report);
    }
}

} // namespace stopline::agent
