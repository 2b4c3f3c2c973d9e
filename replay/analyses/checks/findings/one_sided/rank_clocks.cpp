#include "replay/analyses/checks/findings/one_sided/rank_clocks.h"

#include <algorithm>
#include <utility>

namespace stopline::replay {

RankClocks::RankClocks(std::size_t ranks)
    : m_ranks(ranks, {0, {{0, std::make_shared<const Clock>(ranks)}}}) {}

std::uint64_t RankClocks::known(RankId rank, RankId other) const {
    const State& own = m_ranks[std::size_t(rank.value())];
    return rank == other ? own.passed : (*own.changes.back().clock)[std::size_t(other.value())];
}

RankClocks::SharedClock RankClocks::unite(std::span<const RankEvent> sources) const {
    Clock all(m_ranks.size());
    const Clock* last = nullptr; // ranks share their clock after a collective
    for (const auto& [rank, event] : sources) {
        const auto index = std::size_t(rank.value());
        if (event > m_ranks[index].passed) {
            continue;
        }
        const Clock& clock =
            *std::prev(std::ranges::upper_bound(m_ranks[index].changes, event, {}, &Change::event))->clock;
        if (std::exchange(last, &clock) != &clock) {
            std::ranges::transform(all, clock, all.begin(), std::ranges::max);
        }
        all[index] = std::max(all[index], event);
    }
    return std::make_shared<const Clock>(std::move(all));
}

bool RankClocks::learn(RankId rank, const SharedClock& clock) {
    constexpr std::size_t kOverheadBytes = 64;
    State& own = state(rank);
    Clock next = *own.changes.back().clock;
    std::ranges::transform(next, *clock, next.begin(), std::ranges::max);
    if (next == *own.changes.back().clock) {
        return false;
    }
    const bool isShared = next == *clock && clock.use_count() > 2;
    m_bytes += sizeof(Change) + (isShared ? 0 : kOverheadBytes + next.size() * sizeof(next[0]));
    const SharedClock kept = next == *clock ? clock : std::make_shared<const Clock>(std::move(next));
    if (own.changes.back().event == own.passed) {
        own.changes.back().clock = kept;
    } else {
        own.changes.push_back({own.passed, kept});
    }
    return true;
}

bool RankClocks::learn(RankId rank, RankEvent source) {
    return source.event != 0 && !knows(rank, source) && learn(rank, unite({&source, 1}));
}

} // namespace stopline::replay
