// The tiles of a large job in the rank strip, where ranks that behave alike share one.
#pragma once

#include "replay/debugger/job/rank_view.h"
#include "replay/debugger/session/api/session_types.h"
#include "viewer/model/row_order.h"

#include <QFont>
#include <QRect>

class QPainter;
class QPalette;

namespace stopline::app {

/// Lays out and paints one tile for each row of the diagram. The further ranks of unfolded rows follow as
/// bare numbers, as far as there is room. RankStrip makes a new one whenever its content or size changes.
class FoldedTiles {
  public:
    struct Tile {
        QRect rect;
        const viewer::RankRow* row = nullptr;
        QString title;
        /// These two are empty unless all ranks of the tile have the same.
        QString call;
        viewer::StateIcon icon = viewer::StateIcon::None;
    };

    /// `views` has one entry for each rank of `order`.
    FoldedTiles(std::shared_ptr<const viewer::RowOrder> order, QVector<replay::RankView> views,
                const QRect& area, const QFont& font);

    /// Returns null if there is no tile.
    [[nodiscard]] const Tile* at(const QPoint& point) const;
    /// Returns the tile that has the rank, or null if there was no room for it.
    [[nodiscard]] const Tile* of(int rank) const;
    /// Returns the number of ranks for which there was no room.
    [[nodiscard]] int omittedRanks() const { return m_omitted; }
    void paint(QPainter& painter, const QPalette& palette, RankId shown, const replay::Focus& focus) const;

    /// Returns the ranks for which a tile stands.
    [[nodiscard]] static std::span<const int> ranksOf(const Tile& tile);

  private:
    [[nodiscard]] Tile tileOf(const viewer::RankRow& row) const;
    [[nodiscard]] int widthOf(const Tile& tile) const;
    void paintText(QPainter& painter, const Tile& tile) const;

    std::shared_ptr<const viewer::RowOrder> m_order;
    QVector<replay::RankView> m_views;
    QFont m_font;
    QFont m_bold;
    std::vector<Tile> m_tiles;
    int m_omitted = 0;
};

} // namespace stopline::app
