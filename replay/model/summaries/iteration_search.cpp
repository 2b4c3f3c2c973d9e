#include "replay/model/summaries/iteration_search.h"

namespace stopline::replay {

IterationSearch::IterationSearch(const Timeline& timeline, RankId rank, std::size_t loop)
    : m_timeline(&timeline), m_rank(rank), m_loop(loop), m_finder(std::in_place, timeline, rank) {}

bool IterationSearch::advance(Deadline deadline) {
    if (m_finder) {
        if (!m_finder->advance(deadline)) {
            return false;
        }
        m_loops = m_finder->loops();
        m_finder.reset();
        if (m_loop < m_loops.size()) {
            m_iterations = std::make_shared<Iterations>(*m_timeline, m_rank, m_loops[m_loop]);
        }
    }
    return !m_iterations || m_iterations->advance(deadline);
}

bool DifferenceSearch::advance(Deadline deadline) {
    const auto order = [this](const Iterations& of) -> std::pair<std::uint32_t, TimeNs> {
        const auto number = of.nextDiffering(0);
        if (!number) {
            return {std::numeric_limits<std::uint32_t>::max(), 0};
        }
        return {*number,
                m_timeline->axisTime(of.rank(), beginEvent(*m_timeline, of.difference(*number)->call))};
    };
    while (m_next < m_ranks.size()) {
        if (!m_search) {
            m_search.emplace(*m_timeline, m_ranks[m_next], m_loop);
        }
        if (m_search->advance(deadline)) {
            if (const auto found = m_search->iterations();
                found && (!m_earliest || order(*found) < order(*m_earliest))) {
                m_earliest = found;
            }
            m_search.reset();
            ++m_next;
        }
        if (deadline.passed()) {
            break;
        }
    }
    return m_next == m_ranks.size();
}

} // namespace stopline::replay
