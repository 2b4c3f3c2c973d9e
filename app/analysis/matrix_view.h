#pragma once

#include "replay/model/summaries/range_profile.h"

#include <QWidget>

namespace stopline::app {

/// A heat map of messages, with a row for each sender and a column for each receiver. Where there are more
/// ranks than room, a cell sums several. MatrixDock creates it, and its Qt parent owns it.
class MatrixView : public QWidget {
  public:
    explicit MatrixView(QWidget* parent) : QWidget(parent) { setMinimumSize(120, 60); }
    void setTraffic(std::vector<replay::Traffic> traffic, int ranks);
    void setShowsBytes(bool bytes);
    /// Returns the tooltip of the cell at a point. The result is empty outside the matrix.
    [[nodiscard]] QString textAt(QPoint point) const;
    [[nodiscard]] QRect cellRect(RankId sender, RankId receiver) const;

  protected:
    bool event(QEvent* event) override;
    void paintEvent(QPaintEvent* event) override;

  private:
    struct Grid {
        QPoint origin;
        QSize cell;
        int ranksPerCell = 1;
        int cells = 0; ///< The number of cells on each side.

        [[nodiscard]] QRect rect(int row, int column) const {
            return {origin + QPoint(column * cell.width(), row * cell.height()), cell};
        }
        [[nodiscard]] QRect bounds() const { return {origin, cell * cells}; }
    };
    [[nodiscard]] Grid grid() const;
    [[nodiscard]] QString valueText(std::uint64_t value) const;
    [[nodiscard]] QColor colourOf(double share) const;
    void paintAxes(QPainter& painter, const Grid& cells, std::uint64_t most) const;

    std::vector<replay::Traffic> m_traffic;
    int m_ranks = 0;
    bool m_bytes = false;
};

} // namespace stopline::app
