#include "replay/agent/past/recorder_service.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/protocol/host/agent_program.h"
#include "tracelib/format/control/recorder_holds.h"

#include <algorithm>

namespace stopline::agent {

RecorderService::RecorderService(LoggedRank& rank, const messages::Config& config) : m_rank(rank) {
    STOPLINE_ASSERT(m_rank.use == DataUse::Rewind || m_rank.use == DataUse::Recent,
                    "only a live rank with its own checkpoints is saved");
    std::uint32_t holds = 0;
    if (m_rank.use == DataUse::Recent) {
        announceFlightRecorder();
        holds = trace::kHoldAtFailure | (config.data.holdsAtNan ? trace::kHoldAtNan : 0);
    }
    m_flight.emplace(m_rank.window, m_rank.mapping, m_rank.control, m_rank.files, m_rank.checkpoints, holds);
}

/// The recorder holds the value logs of all ranks, so they share a budget. Restored ranks take their clock
/// readings from the data log.
void RecorderService::announceFlightRecorder() {
    constexpr std::uint64_t kReadingBytesOfJob = std::uint64_t{32} << 20;
    constexpr std::uint64_t kFewestReadingBytes = std::uint64_t{32} << 10;
    constexpr std::uint64_t kMostReadingBytes = std::uint64_t{2} << 20;
    const auto ranks = static_cast<std::uint64_t>(std::max(launcherPlace().size, 1));
    m_rank.control.recent.isOn = 1;
    m_rank.control.recent.readingBytes =
        std::clamp(kReadingBytesOfJob / ranks, kFewestReadingBytes, kMostReadingBytes);
    m_rank.control.recent.contributionsDescriptor = m_contributions.emplace().descriptor();
}

void RecorderService::keepLongHistory(history::RankSettings settings) {
    m_longHistory.emplace(std::move(settings), m_rank.window, m_rank.mapping, m_rank.control, m_rank.files,
                          m_flight->libraries());
}

bool RecorderService::watchesPause() const {
    return (m_longHistory && m_longHistory->watchesPause()) || m_flight->watchesPause();
}

void RecorderService::obey(const Command& command, const std::function<void()>& adoptCheckpoints) {
    if (const auto order = command.as<history::Order>(); order && m_longHistory) {
        m_longHistory->obey(*order);
        return;
    }
    const bool keeps = command.is<flight::KeepRequest>();
    if (keeps && m_longHistory) {
        m_longHistory->endPause();
    }
    adoptCheckpoints();
    if (keeps && m_contributions) {
        m_rank.sendData({DataHeader::Kind::Contributions, 0},
                        entryBytes<trace::Contribution>(m_contributions->copy()));
    }
    m_flight->obey(command);
    if (keeps && m_longHistory) {
        m_longHistory->storeLog();
    }
}

void RecorderService::reaped(pid_t pid, int status) {
    m_flight->reaped(pid, status);
    if (m_longHistory) {
        m_longHistory->reaped(pid, status);
    }
}

} // namespace stopline::agent
