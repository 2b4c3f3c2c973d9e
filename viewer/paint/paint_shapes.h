// Shapes that several parts of the painter use.
#pragma once

#include <QColor>
#include <QLineF>
#include <QPainter>
#include <QPointF>

#include <algorithm>
#include <array>
#include <cmath>

namespace stopline::viewer {

/// The head of an arrow that ends in `to`.
inline void drawHead(QPainter& painter, const QPointF& from, const QPointF& to, const QColor& colour,
                     double size) {
    const double length = std::hypot(to.x() - from.x(), to.y() - from.y());
    if (length < 1) {
        return;
    }
    const double ux = (to.x() - from.x()) / length;
    const double uy = (to.y() - from.y()) / length;
    const std::array<QPointF, 3> tip{
        to, QPointF(to.x() - size * ux - size * 0.42 * uy, to.y() - size * uy + size * 0.42 * ux),
        QPointF(to.x() - size * ux + size * 0.42 * uy, to.y() - size * uy - size * 0.42 * ux)};
    painter.setPen(Qt::NoPen);
    painter.setBrush(colour);
    painter.drawConvexPolygon(tip.data(), int(tip.size()));
}

inline bool crosses(const QLineF& line, const QRectF& area) {
    if (area.contains(line.p1()) || area.contains(line.p2())) {
        return true;
    }
    const std::array<QLineF, 4> sides{
        QLineF{area.topLeft(), area.topRight()}, QLineF{area.topRight(), area.bottomRight()},
        QLineF{area.bottomRight(), area.bottomLeft()}, QLineF{area.bottomLeft(), area.topLeft()}};
    return std::ranges::any_of(sides, [&line](const QLineF& side) {
        return side.intersects(line, nullptr) == QLineF::BoundedIntersection;
    });
}

inline void drawCross(QPainter& painter, const QPointF& at, double r) {
    painter.drawLine(QPointF(at.x() - r, at.y() - r), QPointF(at.x() + r, at.y() + r));
    painter.drawLine(QPointF(at.x() - r, at.y() + r), QPointF(at.x() + r, at.y() - r));
}

} // namespace stopline::viewer
