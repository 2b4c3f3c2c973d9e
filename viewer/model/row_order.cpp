#include "viewer/model/row_order.h"

#include "gdbmi/base/diagnostics/assertion.h"

#include <algorithm>

namespace stopline::viewer {

RowOrder::RowOrder(std::span<const RankId> ranks) {
    for (const RankId rank : ranks) {
        m_slots.resize(std::size_t(rank.value()) + 1, int(m_rows.size()));
        m_rows.push_back({.rank = rank.value()});
    }
}

RowOrder::RowOrder(std::vector<RankRow> rows, int ranks)
    : m_rows(std::move(rows)), m_slots(std::size_t(ranks), -1), m_foldedJobSize(ranks) {
    for (int slot = 0; const RankRow& row : m_rows) {
        for (const int rank :
             row.role == RowRole::Folded ? std::span(row.alike.ranks) : std::span(&row.rank, 1)) {
            STOPLINE_ASSERT(m_slots.at(std::size_t(rank)) < 0, "a rank is in one row only");
            m_slots[std::size_t(rank)] = slot;
        }
        ++slot;
    }
    STOPLINE_ASSERT(!std::ranges::contains(m_slots, -1), "each rank is in a row");
}

int RowOrder::slotOf(int rank) const {
    return rank < std::ssize(m_slots) ? m_slots[std::size_t(std::max(rank, 0))] : int(m_rows.size());
}

const RankRow* RowOrder::rowOf(int rank) const {
    const auto slot = std::size_t(slotOf(rank));
    return slot < m_rows.size() && m_rows[slot].rank == rank ? &m_rows[slot] : nullptr;
}

} // namespace stopline::viewer
