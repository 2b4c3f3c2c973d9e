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
        double size = 0; ///< positive and finite, as the next one
        double change = 0;
    };
    /// For SVG and for the window, in pixels. The scale is logarithmic.
    struct Drawing {
        enum class Ink : std::uint8_t { Axis, Size, Change, Start };
        struct Line {
            Ink ink;
            QList<QPointF> points;
        };
        struct Label {
            Ink ink;
            QPointF at; ///< the middle of its left or right edge
            bool endsThere;
            QString text;
        };
        static constexpr int kHeight = 120;
        std::vector<Line> lines;
        std::vector<Label> labels;
    };

    QString subject;           ///< "`air`"
    QString unit;              ///< "step" or "iteration"
    std::vector<Point> points; ///< ascending; not empty
    qint64 start = 0;
    RankId rank{0};
    QString element = {}; ///< "air[72][256]"; empty if it has no name, as the next one
    QString slice = {};   ///< the whole array
    QString function = {};
    qint64 shownStep = 0; ///< at whose first call the element has its value

    /// One line, with a bar at the start.
    [[nodiscard]] QString text() const;
    [[nodiscard]] Drawing drawing(int width) const;
    [[nodiscard]] QString svg() const;
    [[nodiscard]] QJsonObject json() const;
};

} // namespace stopline::explain
