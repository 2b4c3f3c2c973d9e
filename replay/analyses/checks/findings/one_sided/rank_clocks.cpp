#include "replay/analyses/checks/findings/one_sided/rank_clocks.h"

#include <algorithm>
#include <utility>

namespace stopline::replay {

struct RankClocks::Table {
    std::uint64_t number = 0;
    std::vector<std::uint64_t> sources; ///< It includes the tables with these numbers, which ascend.
    std::vector<std::uint64_t> events;  ///< It is indexed by rank.
    mutable bool isCounted = false;     ///< Its memory is in bytes().
};

struct RankClocks::Entry {
    std::uint64_t rank : 24;
    std::uint64_t event : 40;

    bool operator==(const Entry&) const = default;
};

struct RankClocks::Clock {
    SharedTable table;
    std::vector<Entry> later; ///< The ranks ascend, and each event is later than that of the table.
    mutable bool isCounted = false;

    [[nodiscard]] bool hasSameForm(const Clock& other) const {
        return table == other.table && later == other.later;
    }
};

RankClocks::RankClocks(std::size_t ranks) : m_ranks(ranks) {
    m_zeros = newTable({}, {}); // It gets the number 0.
    const SharedClock start = std::make_shared<const Clock>(Clock{.table = m_zeros, .later = {}});
    for (State& rank : m_ranks) {
        rank.changes.push_back({0, start});
    }
}

std::uint64_t RankClocks::known(RankId rank, RankId other) const {
    const State& own = m_ranks[std::size_t(rank.value())];
    if (rank == other) {
        return own.passed;
    }
    const Clock& clock = *own.changes.back().clock;
    const auto index = std::uint64_t(other.value());
    const auto entry =
        std::ranges::partition_point(clock.later, [index](Entry one) { return one.rank < index; });
    return entry != clock.later.end() && entry->rank == index ? entry->event : clock.table->events[index];
}

RankClocks::SharedTable RankClocks::newTable(std::span<const SharedTable> sources,
                                             std::span<const Entry> entries) {
    Table table{.number = m_tables++, .sources = {}, .events = std::vector<std::uint64_t>(m_ranks.size())};
    for (const SharedTable& source : sources) {
        table.sources.push_back(source->number);
        std::ranges::transform(table.events, source->events, table.events.begin(), std::ranges::max);
    }
    for (const Entry entry : entries) {
        table.events[entry.rank] = std::max<std::uint64_t>(table.events[entry.rank], entry.event);
    }
    return std::make_shared<const Table>(std::move(table));
}

RankClocks::Clock RankClocks::combine(std::vector<SharedTable> tables, std::vector<Entry> entries) {
    constexpr std::size_t kFewEntries = 32;
    constexpr std::size_t kRanksPerEntry = 4;
    std::ranges::sort(tables, {}, &Table::number);
    tables.erase(std::unique(tables.begin(), tables.end()), tables.end());
    const SharedTable newest = tables.empty() ? m_zeros : tables.back();
    const auto isInNewest = [&newest](const SharedTable& one) {
        return one->number == 0 || one == newest || std::ranges::binary_search(newest->sources, one->number);
    };
    Clock clock{.table = newest, .later = {}};
    if (!std::ranges::all_of(tables, isInNewest)) {
        if (!m_lastUnion || !std::ranges::equal(m_lastUnion->sources, tables, {}, {}, &Table::number)) {
            m_lastUnion = newTable(tables, {});
        }
        clock.table = m_lastUnion;
    }
    std::erase_if(entries, [&clock](Entry one) { return one.event <= clock.table->events[one.rank]; });
    // The latest entry of a rank comes first, and is the one that stays.
    std::ranges::sort(entries, [](Entry one, Entry other) {
        return one.rank != other.rank ? one.rank < other.rank : one.event > other.event;
    });
    const auto end = std::unique(entries.begin(), entries.end(),
                                 [](Entry one, Entry other) { return one.rank == other.rank; });
    clock.later.assign(entries.begin(), end);
    if (clock.later.size() > std::max(kFewEntries, m_ranks.size() / kRanksPerEntry)) {
        return {.table = newTable(tables, clock.later), .later = {}};
    }
    return clock;
}

RankClocks::SharedClock RankClocks::unite(std::span<const RankEvent> sources) {
    std::vector<SharedTable> tables;
    std::vector<Entry> entries;
    const Clock* last = nullptr; // ranks share their clock after a collective
    for (const auto& [rank, event] : sources) {
        if (event > passed(rank)) {
            continue;
        }
        const Clock& clock =
            *std::prev(std::ranges::upper_bound(state(rank).changes, event, {}, &Change::event))->clock;
        if (std::exchange(last, &clock) != &clock) {
            tables.push_back(clock.table);
            entries.insert(entries.end(), clock.later.begin(), clock.later.end());
        }
        entries.push_back({.rank = std::uint64_t(rank.value()), .event = event});
    }
    return std::make_shared<const Clock>(combine(std::move(tables), std::move(entries)));
}

void RankClocks::learn(RankId rank, const SharedClock& clock) {
    constexpr std::size_t kOverheadBytes = 32;
    State& own = state(rank);
    const Clock& former = *own.changes.back().clock;
    std::vector<Entry> entries = former.later;
    entries.insert(entries.end(), clock->later.begin(), clock->later.end());
    Clock next = combine({former.table, clock->table}, std::move(entries));
    if (next.hasSameForm(former)) {
        return;
    }
    const SharedClock kept =
        next.hasSameForm(*clock) ? clock : std::make_shared<const Clock>(std::move(next));
    m_bytes += sizeof(Change);
    if (!std::exchange(kept->isCounted, true)) {
        m_bytes += kOverheadBytes + sizeof(Clock) + std::span(kept->later).size_bytes();
    }
    if (!std::exchange(kept->table->isCounted, true)) {
        m_bytes += kOverheadBytes + sizeof(Table) + std::span(kept->table->events).size_bytes();
    }
    if (own.changes.back().event == own.passed) {
        own.changes.back().clock = kept;
    } else {
        own.changes.push_back({own.passed, kept});
    }
}

void RankClocks::learn(RankId rank, RankEvent source) {
    if (source.event != 0 && !knows(rank, source)) {
        learn(rank, unite({&source, 1}));
    }
}

} // namespace stopline::replay
