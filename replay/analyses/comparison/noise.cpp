#include "replay/analyses/comparison/noise.h"

#include <algorithm>

namespace stopline::compare {

void SiteNoise::addIteration(std::uint64_t iteration) {
    m_first = std::min(m_first, iteration);
    m_last = std::max(m_last, iteration);
    m_phases.set(iteration % kPeriod);
}

bool SiteNoise::hasIteration(std::uint64_t iteration) const {
    return iteration >= m_first && iteration <= m_last && m_phases.test(iteration % kPeriod);
}

void SiteNoise::learn(std::uint64_t iteration, const ValuePair& value) {
    if (value.within({value.type == trace::ValueType::Float ? 1e-5 : 1e-10})) {
        m_rounding = std::max(m_rounding, value.distance());
        return;
    }
    const std::uint64_t position = std::min(value.offset, kMostBytes);
    m_positions.resize(std::max<std::size_t>(m_positions.size(), position + 1));
    m_positions[position] = true;
    addIteration(iteration);
}

bool SiteNoise::covers(std::uint64_t iteration, const ValuePair& value) const {
    constexpr double kMargin = 100; // two runs show only a sample of the rounding errors
    const std::uint64_t position = std::min(value.offset, kMostBytes);
    const bool mayBePadding = value.guessed && value.type != trace::ValueType::Double;
    return value.within({0, kMargin * m_rounding}) ||
           (position < m_positions.size() && m_positions[position] &&
            (mayBePadding || hasIteration(iteration)));
}

} // namespace stopline::compare
