#include "viewer/paint/chain_overlay.h"

#include "viewer/geometry/geometry_builder.h"
#include "viewer/paint/paint_shapes.h"

#include <QPainter>

#include <algorithm>

namespace stopline::viewer {

namespace {

constexpr double kBadgeRadius = 10;
constexpr std::size_t kMostBadges = 12;

QRectF badgeRect(QPointF centre) {
    return {centre - QPointF(kBadgeRadius, kBadgeRadius), QSizeF(2 * kBadgeRadius, 2 * kBadgeRadius)};
}

} // namespace

void ChainOverlay::setLinks(std::vector<ChainLink> links) {
    m_links = std::move(links);
    m_current.reset();
    m_badges.clear();
}

const ChainLink* ChainOverlay::link(std::optional<int> index) const {
    return index && std::size_t(*index) < m_links.size() ? &m_links[std::size_t(*index)] : nullptr;
}

void ChainOverlay::place(const DiagramModel& model, const Geometry& geometry) {
    m_plot = QRectF(0, 0, geometry.view.width, geometry.layout.viewportHeight);
    m_badges.clear();
    for (std::size_t i = 0; i < m_links.size(); ++i) {
        const int rank = m_links[i].rank.value();
        if (rank < 0 || rank >= model.ranks() || !geometry.layout.shows(rank)) {
            continue;
        }
        // The badges of a long chain would push each other far from their events.
        const bool inner = !m_links[i].standsAlone && i > 0 && i + 1 < m_links.size() &&
                           m_links[i - 1].rank.value() == rank && m_links[i + 1].rank.value() == rank;
        if (inner && m_links.size() > kMostBadges && int(i) != m_current) {
            continue;
        }
        QPointF centre(geometry.view.toPixel(model.position(rank, m_links[i].event, geometry.axis)),
                       geometry.layout.centre(rank));
        const auto overlaps = [&](const Badge& other) {
            return badgeRect(other.centre).intersects(badgeRect(centre));
        };
        // Later links are earlier in the run, so they move left unless the edge is near.
        const double shift = (centre.x() > 10 * kBadgeRadius ? -1 : 1) * (kBadgeRadius + 1);
        while (m_plot.contains(centre) && std::ranges::any_of(m_badges, overlaps)) {
            centre.rx() += shift;
        }
        m_badges.push_back({int(i), centre});
    }
}

std::optional<int> ChainOverlay::linkAt(QPointF plotPoint) const {
    for (const Badge& badge : m_badges) {
        if (m_plot.contains(plotPoint) && badgeRect(badge.centre).contains(plotPoint)) {
            return badge.index;
        }
    }
    return std::nullopt;
}

void ChainOverlay::paintArrows(QPainter& painter, const Palette& palette) const {
    for (std::size_t i = 1; i < m_badges.size(); ++i) {
        QLineF line(m_badges[i].centre, m_badges[i - 1].centre);
        if (line.length() < 3 * kBadgeRadius || link(m_badges[i].index)->standsAlone ||
            link(m_badges[i - 1].index)->standsAlone) {
            continue;
        }
        line.setLength(line.length() - kBadgeRadius);
        QPointF from = line.p1();
        QPointF to = line.p2();
        if (clipLine(from, to, -20, -20, m_plot.right() + 20, m_plot.bottom() + 20)) {
            for (const QPen& pen : {QPen(palette.background, 5), QPen(palette.race, 2)}) {
                painter.setPen(pen);
                painter.drawLine(from, to);
            }
            drawHead(painter, from, to, palette.race, 10);
        }
    }
}

void ChainOverlay::paintLabels(QPainter& painter, const Palette& palette) const {
    constexpr int kWidestLabel = 260;
    const QFontMetrics metrics = painter.fontMetrics();
    std::vector<Badge> order = m_badges;
    std::ranges::stable_partition(order, [this](const Badge& badge) { return badge.index == m_current; });
    std::vector<QRectF> taken(order.size());
    std::ranges::transform(order, taken.begin(), badgeRect, &Badge::centre);
    for (const Badge& badge : order) {
        const QString text = metrics.elidedText(link(badge.index)->label, Qt::ElideRight, kWidestLabel);
        if (text.isEmpty() || !m_plot.contains(badge.centre)) {
            continue;
        }
        const QSizeF size(metrics.horizontalAdvance(text) + 10, metrics.height() + 2);
        const double left =
            std::max(1.0, std::min(badge.centre.x() - size.width() / 2, m_plot.right() - size.width() - 1));
        for (const double offset : {-kBadgeRadius - 2 - size.height(), kBadgeRadius + 2}) {
            const QRectF area(QPointF(left, badge.centre.y() + offset), size);
            if (m_plot.contains(area) &&
                std::ranges::none_of(taken, [&](const QRectF& other) { return other.intersects(area); })) {
                painter.setPen(palette.race);
                painter.setBrush(palette.background);
                painter.drawRoundedRect(area, 4, 4);
                painter.setPen(palette.text);
                painter.drawText(area, Qt::AlignCenter, text);
                taken.push_back(area);
                break;
            }
        }
    }
}

void ChainOverlay::paint(QPainter& painter, const Palette& palette) const {
    painter.save();
    painter.setRenderHint(QPainter::Antialiasing);
    paintArrows(painter, palette);
    paintLabels(painter, palette);
    for (const Badge& badge : m_badges) {
        if (const QRectF area = badgeRect(badge.centre); m_plot.intersects(area)) {
            const QColor fill = badge.index == m_current ? palette.race : palette.background;
            painter.setPen(QPen(palette.race, 2));
            painter.setBrush(fill);
            painter.drawEllipse(area);
            painter.setPen(Palette::textOn(fill));
            const QString& text = link(badge.index)->badge;
            painter.drawText(area, Qt::AlignCenter | Qt::TextDontClip,
                             text.isEmpty() ? QString::number(badge.index + 1) : text);
        }
    }
    painter.restore();
}

} // namespace stopline::viewer
