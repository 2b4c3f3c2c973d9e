#pragma once

#include "app/array_files/heat_colour.h"
#include "replay/debugger/session/inspect/array_data.h"

#include <QPainter>
#include <QPalette>

namespace stopline::app {

/// The vertical axis of a plot.
class ValueAxis {
  public:
    explicit ValueAxis(const replay::ValueRange& range) : m_range(range) {}
    /// Returns 0 at the minimum and 1 at the maximum.
    [[nodiscard]] double fraction(double value) const;
    [[nodiscard]] double y(double value, const QRectF& area) const {
        return area.bottom() - fraction(value) * area.height();
    }
    [[nodiscard]] int labelWidth(const QFontMetrics& metrics) const;
    /// Draws the labels to the left of `area`.
    void drawLabels(QPainter& painter, const QRectF& area) const;
    /// Returns the labels of the minimum and, unless it is equal, of the maximum.
    [[nodiscard]] QStringList labels() const;

  private:
    replay::ValueRange m_range;
};

} // namespace stopline::app
