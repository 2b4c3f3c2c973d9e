#pragma once

#include "replay/debugger/session/api/past_values_api.h"
#include "replay/debugger/session/inspect/array_data.h"

#include <QWidget>

namespace stopline::app {

/// The values at the visits of a line, as one curve per rank. NaN and infinity are crosses above the curves.
/// PastValuesDock creates it, and its Qt parent owns it.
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

  protected:
    void paintEvent(QPaintEvent* event) override;
    void mousePressEvent(QMouseEvent* event) override;
    void mouseMoveEvent(QMouseEvent* event) override;

  private:
    using Pick = std::pair<const replay::RankVisits*, std::size_t>;

    /// Returns the value that the vertical axis shows for a visit.
    [[nodiscard]] std::optional<double> heightOf(const seek::Visit& visit) const;
    [[nodiscard]] double xOf(std::uint64_t number) const;
    [[nodiscard]] QStringList labels() const;
    [[nodiscard]] QColor colourOf(std::size_t curve) const;
    [[nodiscard]] std::optional<Pick> nearest(QPointF point) const;
    void layOut();
    void paintAxes(QPainter& painter) const;
    void paintCurve(QPainter& painter, const replay::RankVisits& rank, const QColor& colour) const;

    const replay::PastValues& m_values;
    bool m_logarithmic = false;
    bool m_outdated = true; ///< It is true while `m_range`, `m_lastNumber` and `m_area` are out of date.
    replay::ValueRange m_range;
    std::uint64_t m_lastNumber = 1;
    QRectF m_area;
};

} // namespace stopline::app
