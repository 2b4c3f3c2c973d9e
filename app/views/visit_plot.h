#pragma once

#include "app/views/axis_ticks.h"
#include "replay/debugger/session/api/past_values_api.h"
#include "replay/debugger/session/inspect/array_data.h"

#include <QWidget>

namespace stopline::app {

/// The values at the visits of a line or over time, as one curve per rank. NaN and infinity are crosses above
/// the curves. PastValuesDock creates it, and its Qt parent owns it.
class VisitPlot : public QWidget {
    Q_OBJECT
  public:
    /// It keeps the reference. Call reload() when the values change.
    VisitPlot(const replay::PastValues& values, QWidget* parent);

    void reload();
    /// Plots the magnitudes on a logarithmic axis. Zeros are left out.
    void setLogarithmic(bool on);
    /// Returns nothing if the visit is not drawn.
    [[nodiscard]] std::optional<QPointF> pointOf(const seek::Visit& visit) const;

  signals:
    void visitClicked(stopline::RankId rank, std::size_t index);
    /// `level` is the value at the pointer's height, rounded as far as the axis allows.
    void menuWanted(const QPoint& globalPoint, const QString& level);

  protected:
    void contextMenuEvent(QContextMenuEvent* event) override;
    void paintEvent(QPaintEvent* event) override;
    void mousePressEvent(QMouseEvent* event) override;
    void mouseMoveEvent(QMouseEvent* event) override;

  private:
    using Pick = std::pair<const replay::RankVisits*, std::size_t>;

    /// Returns the value that the vertical axis shows for a visit.
    [[nodiscard]] std::optional<double> heightOf(const seek::Visit& visit) const;
    /// Returns the value that the horizontal axis shows for a visit of that rank.
    [[nodiscard]] static std::optional<double> positionOf(const replay::RankVisits& rank,
                                                          const seek::Visit& visit);
    [[nodiscard]] std::optional<QPointF> pointOf(const replay::RankVisits& rank,
                                                 const seek::Visit& visit) const;
    [[nodiscard]] double xOf(double position) const;
    [[nodiscard]] std::vector<AxisTick> valueTicks() const;
    [[nodiscard]] QColor colourOf(std::size_t curve) const;
    [[nodiscard]] std::optional<Pick> nearest(QPointF point) const;
    void layOut();
    void paintAxes(QPainter& painter) const;
    void paintLegend(QPainter& painter) const;
    void paintCurve(QPainter& painter, const replay::RankVisits& rank, const QColor& colour) const;

    const replay::PastValues& m_values;
    bool m_logarithmic = false;
    bool m_outdated = true; ///< It is true while the following members are out of date.
    replay::ValueRange m_range;
    replay::ValueRange m_positions;
    std::size_t m_mostPoints = 0; ///< The longest curve has so many.
    QRectF m_area;
};

} // namespace stopline::app
