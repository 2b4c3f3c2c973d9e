#include "replay/debugger/session/core/rank_focus.h"

#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/session/api/session_events.h"

#include <utility>

namespace stopline::replay {

RankFocus::RankFocus(SessionEvents& events, const RankTable& ranks) : m_events(events), m_ranks(ranks) {}

void RankFocus::set(Focus focus) {
    if (focus.rank) {
        m_shown = *focus.rank;
    }
    if (!(m_focus == focus)) {
        m_focus = std::move(focus);
        emit m_events.focusChanged();
        emit m_events.verbsChanged();
    } else {
        emit m_events.focusChanged();
    }
}

void RankFocus::setShown(RankId rank) {
    m_shown = rank;
    emit m_events.focusChanged();
}

std::vector<RankProcess*> RankFocus::processes() const {
    if (m_focus.all()) {
        return m_ranks.processes();
    }
    std::vector<RankProcess*> chosen;
    for (const RankId rank : m_focus.rank ? QVector<RankId>{*m_focus.rank} : m_focus.group) {
        if (RankProcess* process = m_ranks.current(rank)) {
            chosen.push_back(process);
        }
    }
    return chosen;
}

void RankFocus::dropMissingRanks() {
    const int count = m_ranks.count();
    if (m_shown.value() >= count) {
        m_shown = RankId(0);
    }
    if ((m_focus.rank && m_focus.rank->value() >= count) ||
        (!m_focus.group.isEmpty() && m_focus.group.last().value() >= count)) {
        m_focus = {};
    }
}

} // namespace stopline::replay
