#include "replay/model/recording/replay_logs_maker.h"

#include "gdbmi/base/diagnostics/assertion.h"

#include <utility>

namespace stopline::replay {

ReplayLogsMaker::ReplayLogsMaker(Sources sources, ReplayLogs logs, std::vector<std::uint64_t> enough)
    : m_sources(sources), m_logs(std::move(logs)), m_enough(std::move(enough)) {
    STOPLINE_ASSERT(m_logs.ranks.empty(), "the maker starts without the log of any rank");
}

std::shared_ptr<const ReplayLogs> ReplayLogsMaker::step() {
    const std::size_t rank = m_logs.ranks.size();
    if (rank == m_logs.of.last.size()) {
        return std::make_shared<const ReplayLogs>(std::move(m_logs));
    }
    if (m_maker == nullptr) {
        beginRank(rank);
    }
    if (!m_maker->advance() || (rank < m_enough.size() && m_maker->settled() > m_enough[rank])) {
        m_logs.ranks.push_back(m_maker->finish());
        m_maker.reset();
    }
    return nullptr;
}

void ReplayLogsMaker::beginRank(std::size_t rank) {
    // Marks are found in the whole recording, whatever else is known of its races.
    const bool racing = m_logs.marks == nullptr && rank < m_sources.races.size();
    m_maker = std::make_unique<OrderLogMaker>(
        m_sources.timeline, RankId(std::int32_t(rank)), m_logs.of.openFailures[rank],
        rank < m_sources.planned.size() ? m_sources.planned[rank] : OrderEntries(), m_logs.marks.get(),
        racing ? &m_sources.races[rank] : nullptr);
}

} // namespace stopline::replay
