#include "replay/analyses/checks/findings/hangs/stall_tracker.h"

namespace stopline::replay {

void StallTracker::observe(RankId rank, EventIndex event, bool waits) {
    constexpr qint64 kLongestGapMs =
        400; // a longer one means that the observer was busy, and its news is old
    const auto index = std::size_t(rank.value());
    m_ranks.resize(std::max(m_ranks.size(), index + 1));
    std::optional<Rank>& known = m_ranks[index];
    Rank& state = known ? *known : known.emplace(Rank{});
    const qint64 now = m_clock.elapsed();
    if (state.event != event) {
        state = {event, -1, 0};
    } else if (waits && state.lastSeen >= 0) {
        const qint64 before =
            std::exchange(state.waited, state.waited + std::min(now - state.lastSeen, kLongestGapMs));
        m_news = m_news || (before < kStuckMs && state.waited >= kStuckMs);
    }
    state.lastSeen = waits ? now : -1;
}

bool StallTracker::stillPolls(RankId rank, std::uint64_t failures) {
    constexpr qint64 kSlackMs = 1500;
    Polls& polls = m_polls[rank];
    if (const std::uint64_t before = std::exchange(polls.failures, failures); before != failures) {
        // A loop that has slept is expected to sleep as long again.
        const qint64 now = m_clock.elapsed();
        const qint64 pause = now - std::exchange(polls.grewAt, now);
        qint64 patienceMs = kSlackMs;
        if (failures == 0) {
            patienceMs = 0;
        } else if (before != 0 && failures > before) {
            patienceMs = kSlackMs + pause;
        }
        polls.recent.setRemainingTime(patienceMs);
    }
    return !polls.recent.hasExpired();
}

bool StallTracker::anyPolls() const {
    return std::ranges::any_of(m_polls, [](const auto& entry) { return entry.second.failures != 0; });
}

qint64 StallTracker::waitedMs(RankId rank, EventIndex event) const {
    const auto index = std::size_t(rank.value());
    const std::optional<Rank> found = index < m_ranks.size() ? m_ranks[index] : std::nullopt;
    return found && found->event == event ? found->waited : 0;
}

bool StallTracker::allStuck() const {
    return std::ranges::all_of(m_ranks,
                               [](const auto& entry) { return !entry || entry->waited >= kStuckMs; });
}

bool StallTracker::takeNews() {
    return std::exchange(m_news, false);
}

} // namespace stopline::replay
