#pragma once

#include "app/views/selected_cell.h"
#include "replay/debugger/session/inspect/whole_array.h"

#include <QImage>
#include <QWidget>

namespace stopline::app {

/// One plane of a distributed array, with axes, a colour scale and the borders of the ranks. Subscripts grow
/// to the right and upwards. WholeArrayView creates it, and its Qt parent owns it.
class ArrayPicture : public QWidget {
    Q_OBJECT
  public:
    struct Style {
        bool logarithmic = false; ///< If it is true, the scale is the logarithm of the absolute values.
        bool trueProportions = true;
        bool borders = true;
        bool keepsScale = false; ///< It is true if the scale covers all scans since it was turned on.
    };

    using QWidget::QWidget;
    /// Takes a complete scan of a plane, or null.
    void setScan(std::shared_ptr<const replay::ArrayScan> scan);
    void setOptions(const Style& style);
    /// The mark applies to the next scan.
    void setMark(const std::optional<ArrayMark>& mark) { m_mark = mark; }
    void setStaleGhosts(std::vector<replay::ArrayPoint> points) { m_staleGhosts = std::move(points); }
    [[nodiscard]] const std::optional<ArrayMark>& mark() const { return m_mark; }

    [[nodiscard]] const replay::ArrayScan* scan() const { return m_scan.get(); }
    /// Returns the area in which the plane is drawn.
    [[nodiscard]] QRectF plotRect() const;
    [[nodiscard]] replay::ArrayCell cellAt(const QPointF& position) const;

  signals:
    void cellClicked(const stopline::replay::ArrayCell& cell);

  protected:
    bool event(QEvent* event) override;
    void paintEvent(QPaintEvent* event) override;

  private:
    void colour();
    [[nodiscard]] const replay::ValueRange& scale() const {
        return m_style.logarithmic ? m_magnitudes : m_values;
    }
    [[nodiscard]] QStringList scaleLabels() const;
    [[nodiscard]] qint64 firstOf(std::size_t side) const;
    [[nodiscard]] qint64 lengthOf(std::size_t side) const;
    /// Returns the position of two subscripts, which need not be whole numbers.
    [[nodiscard]] QPointF pointAt(const QRectF& plot, double x, double y) const;
    void drawAxes(QPainter& painter, const QRectF& plot) const;
    void drawScale(QPainter& painter, const QRectF& plot) const;
    void drawBorders(QPainter& painter, const QRectF& plot) const;
    static constexpr double kMarkRadius = 9;

    /// There is no result unless the mark lies in the shown plane.
    [[nodiscard]] std::optional<QPointF> pointOfMark(const QRectF& plot) const;
    [[nodiscard]] replay::ArrayCell cellPickedAt(const QPointF& position) const;
    void drawSelection(QPainter& painter, const QRectF& plot) const;
    void drawStaleGhosts(QPainter& painter, const QRectF& plot) const;
    void drawMarks(QPainter& painter, const QRectF& plot) const;

    std::shared_ptr<const replay::ArrayScan> m_scan;
    std::optional<ArrayMark> m_mark;
    std::vector<replay::ArrayPoint> m_staleGhosts;
    Style m_style;
    replay::ValueRange m_values;
    replay::ValueRange m_magnitudes;
    QImage m_image;
    QVector<QPoint> m_nonFinite; ///< The cells that hold a NaN or an infinity.
};

} // namespace stopline::app
