#include "replay/debugger/session/over_time/interval_choice.h"

#include <algorithm>

namespace stopline::replay {

std::optional<IntervalChoice::Span> IntervalChoice::next() const {
    const auto single = [](std::size_t interval) { return Span{.first = interval, .last = interval}; };
    const bool halves = m_misses > 1 && !m_isThorough;
    if (m_isOver) {
        return std::nullopt;
    }
    if (m_holding && *m_holding == m_begin) { // the step lies across the start of that interval
        return Span{.first = m_begin - 1, .last = m_begin};
    }
    if (m_holding) {
        return single(m_misses > 1 ? (m_begin + *m_holding - 1) / 2 : *m_holding - 1);
    }
    const auto first = std::find(m_suspects.begin() + std::ptrdiff_t(m_begin), m_suspects.end(), true);
    if (first == m_suspects.end()) {
        return std::nullopt;
    }
    const auto from = std::size_t(first - m_suspects.begin());
    const auto count = std::size_t(std::find(first, m_suspects.end(), false) - first);
    return single(halves && from == m_begin ? from + count / 2 : from);
}

void IntervalChoice::note(Span span, Outcome outcome) {
    const bool followsHint = !m_holding && span.first > 0 && !m_suspects.at(span.first - 1);
    m_misses = followsHint ? 1 : m_misses + 1;
    if (outcome == Outcome::NeverHolds) {
        m_begin = span.last + 1;
    } else {
        m_holding = span.first;
    }
    m_isOver = span.first != span.last || m_holding == 0U;
}

} // namespace stopline::replay
