// Lets the ranks of a large job that behave alike share a row.
#pragma once

#include "viewer/model/row_order.h"

#include <memory>

namespace stopline::viewer {

/// Each rank of a job up to this size has its own row and tile.
inline constexpr int kMostUnfoldedRanks = 64;

/// Chooses the rows of a large job. The odd ranks and their partners come first, then the ranks that the user
/// looks at, and then one row for each kind of the others. The diagram widget owns it.
class RankFolding {
  public:
    /// Call it when the timeline is replaced.
    void forgetCalls() { m_sorter.forgetCalls(); }
    /// Sorts the ranks again. It returns false if the deadline has passed; the rows then stay as they were.
    /// `states` is indexed by rank.
    bool update(const replay::Timeline& timeline, std::span<const RowState> states,
                replay::Deadline deadline = {});

    /// The shown rank and its partners have their own rows. The partners are found by the next update().
    void setShown(std::optional<RankId> rank) { m_shown = rank; }
    /// These ranks have their own rows, because marks are drawn on them.
    void setMarked(std::vector<int> ranks);
    /// Gives a hidden rank its own row. The last few of these stay, so that rows do not move under a click.
    void reveal(int rank);
    /// Unfolds or folds the row of this rank.
    void toggle(int rank);

    /// It is null for a small job. It stays the same object as long as the rows are equal.
    [[nodiscard]] const std::shared_ptr<const RowOrder>& order() const { return m_order; }

  private:
    void chooseLeadingRows(const replay::Timeline& timeline, std::span<const RowState> states);
    void arrange();
    [[nodiscard]] bool isUnfolded(const RankKind& kind) const;

    RankSorter m_sorter;
    int m_ranks = 0; ///< It is 0 for a small job.
    std::vector<RankKind> m_kinds;
    std::vector<RankRow> m_oddRows;   ///< The odd ranks are followed by their partners.
    std::vector<RankRow> m_shownRows; ///< The shown rank is followed by its partners.
    std::optional<RankId> m_shown;
    std::vector<int> m_marked;
    std::vector<int> m_revealed;
    /// The kinds that contain one of these ranks are unfolded, so they stay so when the ranks move on.
    std::vector<int> m_unfolded;
    std::shared_ptr<const RowOrder> m_order;
};

/// Returns a text such as "253 ranks".
[[nodiscard]] QString rankCountText(std::size_t count);
/// Names the ranks of a folded or unfolded row, and says what they have in common.
[[nodiscard]] QString likenessText(const RankKind& kind);

} // namespace stopline::viewer
