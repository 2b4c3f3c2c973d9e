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
    const auto text = [](const auto& word) { return std::to_string(static_cast<int>(word.load())); };
    Fields fields{{"limit", text(m_rank.control.limit)},
                  {"refusal", text(m_rank.control.refusal)},
                  {"error", text(m_rank.control.diskError)},
                  {"logdir", m_log.space().directory()},
                  {"logbytes", std::to_string(m_rank.files.diskBytes())},
                  {"memory", std::to_string(m_budgets.memory().share())},
                  {"replays", std::to_string(m_budgets.memory().replayBytes())},
                  {"hazard", hazardText(m_rank.control.forkHazard.load())},
                  {"shadowfailure", m_follower.failure()},
                  {"disk", std::to_string(m_log.space().share())},
                  {"ended", text(m_rank.control.replay.ended)},
                  {"why", reasonOf(m_rank.control.replay)}};
    if (m_rank.control.replay.differs.load() != 0) {
        const trace::Difference& difference = m_rank.control.replay.difference;
        fields["since"] = std::to_string(difference.event);
        fields["differs"].assign(difference.cause, ::strnlen(difference.cause, sizeof difference.cause));
    }
    if (fields != m_lastReport) {
        m_rank.window.send(Channel::Rewind, fields);
        m_lastReport = std::move(fields);
    }
}

} // namespace stopline::agent
