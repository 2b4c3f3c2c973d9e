// Which ranks have rows in the diagram, and in which order.
#pragma once

#include "viewer/model/rank_kinds.h"

namespace stopline::viewer {

/// The reason why a rank has its row.
enum class RowRole : std::uint8_t {
    Plain,    ///< The user has asked for the rank.
    Odd,      ///< Few ranks are like it, or it has failed.
    Partner,  ///< It has lately exchanged a message with an odd rank, or with the shown one.
    Folded,   ///< It stands for the ranks in `alike`, whose rows are hidden.
    Unfolded, ///< It is the first of the ranks in `alike`, whose rows follow.
    Member,   ///< It is one of those further ranks.
};

struct RankRow {
    int rank = 0;
    RowRole role = RowRole::Plain;
    /// The ranks of a folded or unfolded row, beginning with `rank`. Other rows have none.
    RankKind alike{};
    friend bool operator==(const RankRow&, const RankRow&) = default;
};

/// A list of rows. A slot is a position in that list. It never changes, so that layouts can share it.
class RowOrder {
  public:
    /// The rows of a filter, whose ranks ascend.
    explicit RowOrder(std::span<const RankId> ranks);
    /// The rows of a folded job. Each of its ranks has a row, or is hidden in one.
    RowOrder(std::vector<RankRow> rows, int ranks);

    [[nodiscard]] const std::vector<RankRow>& rows() const { return m_rows; }
    /// Returns the number of ranks of a folded job, and 0 for a filter.
    [[nodiscard]] int foldedJobSize() const { return m_foldedJobSize; }
    /// For a hidden rank, it returns the slot of its folded row, or of the next rank that passes the filter.
    [[nodiscard]] int slotOf(int rank) const;
    /// Returns null for a hidden rank.
    [[nodiscard]] const RankRow* rowOf(int rank) const;

  private:
    std::vector<RankRow> m_rows;
    std::vector<int> m_slots; ///< They are indexed by rank.
    int m_foldedJobSize = 0;
};

} // namespace stopline::viewer
