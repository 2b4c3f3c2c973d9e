#include "replay/model/timeline/tables/timeline_events.h"

#include <algorithm>

namespace stopline::replay {

void RankEvents::notePollFailures(Added added, std::uint64_t pollFailures) {
    if (added.call == kNone || added.begin) {
        return;
    }
    m_pollFailures.growTo(added.call + std::size_t{1}, 0);
    m_pollFailures[added.call] = pollFailures;
}

/// The event is in the list of details already.
RankEvents::Added RankEvents::addIrregular(bool begin, std::uint16_t thread) {
    const std::uint64_t event = lastEvent();
    const auto open =
        std::find_if(m_open.begin(), m_open.end(), [&](const auto& entry) { return entry.first == thread; });
    if (begin) {
        const auto call = static_cast<std::uint32_t>(m_calls.size());
        m_calls.push_back({event, 0});
        m_eventCall.push_back(call);
        if (open != m_open.end()) {
            open->second = call; // the end of the call before was lost
        } else {
            m_open.emplace_back(thread, call);
        }
        return {call, true};
    }
    if (open == m_open.end()) {
        m_eventCall.push_back(kNone);
        return {kNone, false};
    }
    const std::uint32_t call = open->second;
    m_open.erase(open);
    m_calls[call].end = event;
    m_eventCall.push_back(call);
    return {call, false};
}

void RankEvents::becomeIrregular() {
    const std::uint32_t calls = callCount();
    for (std::uint32_t call = 0; call < calls; ++call) {
        m_calls.push_back({beginOf(call), endOf(call)});
        m_calls.compact();
    }
    for (std::uint64_t event = firstEvent(); event <= lastEvent(); ++event) {
        m_eventCall.push_back(callOf(event));
        m_eventCall.compact();
    }
    if (m_rows.size() % 2 == 1) {
        m_open.emplace_back(m_openThread, calls - 1);
    }
    m_regular = false;
}

std::size_t RankEvents::bytes() const {
    return m_rows.bytes() + pageTimes().size_bytes() + m_pollFailures.bytes() + m_eventCall.bytes() + m_calls.bytes();
}

std::uint64_t RankEvents::pollFailuresOf(std::uint32_t call) const {
    return call < m_pollFailures.size() ? m_pollFailures[call] : 0;
}

} // namespace stopline::replay
