#include "viewer/paint/state_icon.h"

#include <QPainter>

namespace stopline::viewer {

namespace {

constexpr double kIconGrid = 12; ///< the side of the square in which the shapes are given

void strokeIcon(QPainter& painter, std::initializer_list<QPointF> points) {
    painter.drawPolyline(points.begin(), int(points.size()));
}

void fillIcon(QPainter& painter, std::initializer_list<QPointF> points) {
    const QPen pen = painter.pen();
    painter.setPen(Qt::NoPen);
    painter.drawPolygon(points.begin(), int(points.size()));
    painter.setPen(pen);
}

void drawIconShape(QPainter& painter, StateIcon icon) {
    switch (icon) {
    case StateIcon::None:
        break;
    case StateIcon::Waiting: // an hourglass
        fillIcon(painter, {{2, 1}, {10, 1}, {2, 11}, {10, 11}});
        break;
    case StateIcon::Running:
        fillIcon(painter, {{2.5, 1}, {11, 6}, {2.5, 11}});
        break;
    case StateIcon::Deadlocked: // a padlock
        fillIcon(painter, {{1.5, 5}, {10.5, 5}, {10.5, 11.5}, {1.5, 11.5}});
        strokeIcon(painter, {{3.7, 5}, {3.7, 2.4}, {5, 1.2}, {7, 1.2}, {8.3, 2.4}, {8.3, 5}});
        break;
    case StateIcon::Paused:
        painter.fillRect(QRectF(2, 1.5, 3, 9), painter.brush());
        painter.fillRect(QRectF(7, 1.5, 3, 9), painter.brush());
        break;
    case StateIcon::Breakpoint:
        painter.drawEllipse(QPointF(6, 6), 3.6, 3.6);
        break;
    case StateIcon::Step:
        strokeIcon(painter, {{2, 1.5}, {2, 7.5}, {7, 7.5}});
        fillIcon(painter, {{6.5, 3.5}, {11.5, 7.5}, {6.5, 11.5}});
        break;
    case StateIcon::Stopline: // a flag, like the cap of its stop post
        strokeIcon(painter, {{2.5, 1.5}, {2.5, 11}});
        fillIcon(painter, {{2.5, 0.5}, {11.5, 4}, {2.5, 7.5}});
        break;
    case StateIcon::Back:
        strokeIcon(painter, {{5, 6}, {10.5, 6}});
        fillIcon(painter, {{6, 1.5}, {0.5, 6}, {6, 10.5}});
        break;
    case StateIcon::Forward:
        strokeIcon(painter, {{1.5, 6}, {7, 6}});
        fillIcon(painter, {{6, 1.5}, {11.5, 6}, {6, 10.5}});
        break;
    case StateIcon::Error: // a bolt
        fillIcon(painter, {{8, 0}, {1.5, 7}, {5.3, 7}, {4, 12}, {10.5, 4.8}, {6.7, 4.8}});
        break;
    case StateIcon::Finished:
        strokeIcon(painter, {{1.5, 6.5}, {4.7, 9.7}, {10.5, 2.5}});
        break;
    case StateIcon::Killed:
        painter.fillRect(QRectF(2, 2, 8, 8), painter.brush());
        break;
    }
}

} // namespace

void drawStateIcon(QPainter& painter, StateIcon icon, const QRectF& area, const QColor& colour) {
    const double scale = std::min(area.width(), area.height()) / kIconGrid;
    painter.save();
    painter.setRenderHint(QPainter::Antialiasing);
    painter.translate(area.center());
    painter.scale(scale, scale);
    painter.translate(-kIconGrid / 2, -kIconGrid / 2);
    painter.setPen(QPen(colour, 1.8, Qt::SolidLine, Qt::RoundCap, Qt::RoundJoin));
    painter.setBrush(colour);
    drawIconShape(painter, icon);
    painter.restore();
}

} // namespace stopline::viewer
