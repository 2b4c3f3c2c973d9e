#include "viewer/paint/spread_overlay.h"

#include "viewer/geometry/geometry_builder.h"
#include "viewer/paint/paint_shapes.h"

namespace stopline::viewer {

void SpreadOverlay::paint(QPainter& painter, const Palette& palette, const DiagramModel& model,
                          const Geometry& geometry) const {
    const RowLayout& layout = geometry.layout;
    const double right = geometry.view.width;
    const auto pointOf = [&](RankId rank, EventIndex event) -> std::optional<QPointF> {
        if (rank.value() < 0 || rank.value() >= model.ranks() || !layout.shows(rank.value()) ||
            layout.standsForMany(rank.value())) {
            return std::nullopt;
        }
        return QPointF(geometry.view.toPixel(model.position(rank.value(), event, geometry.axis)),
                       layout.centre(rank.value()));
    };
    const QColor colour = palette.difference;
    painter.save();
    for (const SpreadMark& mark : m_marks) {
        if (const auto start = pointOf(mark.rank, mark.event); start && start->x() < right) {
            const QRectF row(QPointF(std::max(start->x(), 0.0), layout.top(mark.rank.value())),
                             QPointF(right, layout.bottom(mark.rank.value())));
            painter.fillRect(row, QColor(colour.red(), colour.green(), colour.blue(), 36));
            painter.fillRect(row.adjusted(0, row.height() - std::min(row.height() / 3, 2.0), 0, 0), colour);
        }
    }
    painter.setRenderHint(QPainter::Antialiasing);
    const double radius = std::clamp(layout.rowHeight / 3.0, 3.0, 8.0);
    for (const SpreadMark& mark : m_marks) {
        auto to = pointOf(mark.rank, mark.event);
        auto from = pointOf(mark.sender, mark.sent);
        if (to && from && clipLine(*from, *to, -20, -20, right + 20, layout.viewportHeight + 20)) {
            for (const QPen& pen : {QPen(palette.background, 4), QPen(colour, 2)}) {
                painter.setPen(pen);
                painter.drawLine(*from, *to);
            }
            drawHead(painter, *from, *to, colour, 10);
        }
    }
    for (const SpreadMark& mark : m_marks) {
        const auto at = mark.sender.value() < 0 ? pointOf(mark.rank, mark.event) : std::nullopt;
        if (at && at->x() > -radius && at->x() < right + radius) {
            painter.setPen(QPen(palette.background, 1.5));
            painter.setBrush(colour);
            painter.drawConvexPolygon(QPolygonF({*at + QPointF(0, -radius), *at + QPointF(radius, 0),
                                                 *at + QPointF(0, radius), *at + QPointF(-radius, 0)}));
        }
    }
    painter.restore();
}

} // namespace stopline::viewer
