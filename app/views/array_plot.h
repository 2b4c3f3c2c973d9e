#pragma once

#include "app/views/value_axis.h"

#include <QWidget>

namespace stopline::app {

/// One tile per rank on a common scale. NaN and infinity are red. ArrayDock creates it, and its Qt parent
/// owns it.
class ArrayPlot : public QWidget {
    Q_OBJECT
  public:
    enum class Style { Line, HeatMap };
    ArrayPlot(Style style, QWidget* parent) : QWidget(parent), m_style(style) {}
    void setArrays(const replay::Arrays& arrays);

  signals:
    void elementClicked(qsizetype array, qint64 element);
    void elementMenuWanted(qsizetype array, qint64 element, const QPoint& globalPoint);

  protected:
    bool event(QEvent* event) override;
    void paintEvent(QPaintEvent* event) override;

  private:
    [[nodiscard]] QRectF tile(qsizetype array) const;
    [[nodiscard]] std::optional<std::pair<qsizetype, qint64>> elementAt(const QPointF& position) const;
    [[nodiscard]] QImage heatMap(const replay::ArrayOverview& grid) const;
    void drawLine(QPainter& painter, const replay::ArrayOverview& line, const QRectF& area) const;

    Style m_style;
    replay::Arrays m_arrays;
    ValueAxis m_axis{replay::ValueRange{}};
    QVector<QImage> m_images; ///< The images are made when they are first painted.
};

} // namespace stopline::app
