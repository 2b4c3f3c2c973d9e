#pragma once

#include "tracelib/format/types.h"

#include <QJsonObject>
#include <QList>
#include <QPointF>
#include <QString>

#include <vector>

namespace stopline::explain {

/// The size of a quantity over the steps, with the start of its blow-up.
struct GrowthPlot {
    struct Point {
        qint64 step = 0;
        double size = 0; ///< `size` and `change` are positive and finite.
        double change = 0;
    };
    /// The plot in pixels, for SVG and for the window. The scale is logarithmic.
    struct Drawing {
        enum class Ink : std::uint8_t { Axis, Size, Change, Start };
        struct Line {
            Ink ink;
            QList<QPointF> points;
        };
        struct Label {
            Ink ink;
            QPointF at; ///< The middle of its left or right edge.
            bool endsThere;
            QString text;
        };
        static constexpr int kHeight = 120;
        std::vector<Line> lines;
        std::vector<Label> labels;
    };

    QString subject;           ///< It is a text such as "`air`".
    QString unit;              ///< It is "step" or "iteration".
    std::vector<Point> points; ///< The points are in ascending order, and there is at least one.
    qint64 start = 0;
    RankId rank{0};
    /// An example is "air[72][256]". This and `slice` are empty if the element has no name.
    QString element = {};
    QString slice = {}; ///< The whole array.
    QString function = {};
    qint64 shownStep = 0; ///< The step at whose first call the element has its value.

    /// Returns one line, with a bar at the start.
    [[nodiscard]] QString text() const;
    [[nodiscard]] Drawing drawing(int width) const;
    [[nodiscard]] QString svg() const;
    [[nodiscard]] QJsonObject json() const;
};

} // namespace stopline::explain
