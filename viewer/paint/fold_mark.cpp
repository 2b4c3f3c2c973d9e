#include "viewer/paint/fold_mark.h"

#include <QPainter>

namespace stopline::viewer {

void drawFoldMark(QPainter& painter, const QRectF& area, RowRole role, const QColor& colour) {
    const double radius = std::min(area.width(), area.height()) / 3;
    painter.save();
    painter.setRenderHint(QPainter::Antialiasing);
    painter.setPen(Qt::NoPen);
    painter.setBrush(colour);
    painter.translate(area.center());
    painter.rotate(role == RowRole::Folded ? 0 : 90);
    painter.drawPolygon(QPolygonF({{-radius / 2, -radius}, {radius, 0}, {-radius / 2, radius}}));
    painter.restore();
}

} // namespace stopline::viewer
