#include "app/commands/recorded_end.h"

#include "replay/model/timeline/timeline.h"
#include "replay/model/timeline/waits/rank_end.h"

#include <chrono>
#include <cstddef>

namespace stopline::app {

std::optional<RecordedEnd> RecordedEnd::of(const replay::RankApi& ranks, const replay::Timeline& timeline) {
    RecordedEnd result;
    bool isCutShort = false;
    for (int i = 0; i < ranks.rankCount(); ++i) {
        const replay::RankEnd* end = timeline.endOf(RankId(i));
        if (end != nullptr && end->isFailure()) {
            return std::nullopt;
        }
        isCutShort = isCutShort || end == nullptr;
        result.m_lastEvents.push_back(timeline.lastEvent(RankId(i)));
    }
    return isCutShort ? std::optional(result) : std::nullopt;
}

bool RecordedEnd::isReached(const replay::RankApi& ranks) {
    // After the last events, a deadlock needs time to be recognised, and a loop to be entered.
    constexpr std::chrono::seconds kPatience(5);
    bool isPassed = false;
    for (std::size_t i = 0; i < m_lastEvents.size(); ++i) {
        const EventIndex now = ranks.live(RankId(int(i))).place.event;
        if (now < m_lastEvents[i]) {
            return false;
        }
        isPassed = isPassed || now > m_lastEvents[i];
    }
    if (!m_patience) {
        m_patience.emplace(kPatience);
    }
    return isPassed || m_patience->hasExpired();
}

} // namespace stopline::app
