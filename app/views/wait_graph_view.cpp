#include "app/views/wait_graph_view.h"

#include <QMouseEvent>
#include <QPainter>
#include <QPainterPath>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

constexpr qreal kNodeGap = 26;
constexpr qreal kNarrowestNode = 76;
constexpr qreal kWidestNode = 190;

} // namespace

WaitGraphView::WaitGraphView(QWidget* parent) : QWidget(parent) {
    setAccessibleName(tr("Wait-for graph"));
    setToolTip(
        tr("An arrow leads from a waiting rank to the rank that it waits for. Click a box to see its call."));
    setMinimumSize(240, 7 * fontMetrics().height());
}

void WaitGraphView::setFinding(const Finding& finding) {
    m_finding = finding;
    setAccessibleDescription(finding.text);
    update();
}

int WaitGraphView::nodeCount() const {
    return std::min(int(m_finding.sides.size()), std::max(1, int(width() / (kNarrowestNode + kNodeGap))));
}

QRectF WaitGraphView::nodeRect(int index) const {
    const qreal pitch = std::min(kWidestNode + 2 * kNodeGap, qreal(width()) / std::max(1, nodeCount()));
    QRectF node(0, 0, std::min(kWidestNode, pitch - kNodeGap), 3 * fontMetrics().height() + 8);
    node.moveCenter({width() / 2.0 + (index - (nodeCount() - 1) / 2.0) * pitch, height() / 2.0});
    return node;
}

/// Arcs to the right pass above the nodes, and those to the left below.
void WaitGraphView::drawWait(QPainter& painter, int from, int to) const {
    const QRectF source = nodeRect(from);
    const qreal direction = to >= from ? 1 : -1;
    const qreal y = to >= from ? source.top() : source.bottom();
    const qreal rise = direction * std::min(source.top() * 1.2, 22.0 + 14 * std::abs(to - from));
    const qreal inset = to == from ? -12 : direction * source.width() / 4;
    const QPointF start(source.center().x() + inset, y);
    const QPointF end(nodeRect(to).center().x() - inset, y);
    QPainterPath arc(start);
    arc.cubicTo(start - QPointF(0, rise), end - QPointF(0, rise), end);
    painter.strokePath(arc, QPen(palette().text(), 1.5));
    QLineF barb(end, arc.pointAtPercent(arc.percentAtLength(arc.length() - 9)));
    const qreal angle = barb.angle();
    QPainterPath head(end);
    for (const qreal turn : {-25, 25}) {
        barb.setAngle(angle + turn);
        head.lineTo(barb.p2());
    }
    painter.fillPath(head, palette().text());
}

void WaitGraphView::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    painter.setRenderHint(QPainter::Antialiasing);
    painter.fillRect(rect(), palette().base());
    for (const auto& [from, to] : m_finding.waits) {
        if (std::max(from, to) < nodeCount()) {
            drawWait(painter, from, to);
        }
    }
    for (int i = 0; i < nodeCount(); ++i) {
        const FindingSide& side = m_finding.sides[std::size_t(i)];
        const QRectF node = nodeRect(i);
        const bool waits = std::ranges::count(m_finding.waits, i, &std::pair<int, int>::first) > 0;
        QColor colour = waits ? QColor(0xd5, 0x5e, 0x00) : QColor(Qt::gray);
        painter.setPen(QPen(colour, 1.5));
        colour.setAlpha(40);
        painter.setBrush(colour);
        painter.drawRoundedRect(node, 4, 4);
        QStringList lines{ranksPhrase(side.ranks), side.label, side.source.shortText()};
        for (QString& line : lines) {
            line = fontMetrics().elidedText(line, Qt::ElideMiddle, int(node.width()) - 6);
        }
        painter.setPen(palette().text().color());
        painter.drawText(node, Qt::AlignCenter, lines.join(u'\n'));
    }
    if (const int hidden = int(m_finding.sides.size()) - nodeCount(); hidden > 0) {
        painter.drawText(rect().adjusted(0, 0, -4, -2), Qt::AlignRight | Qt::AlignBottom,
                         tr("%1 more in the list").arg(hidden));
    }
}

void WaitGraphView::mousePressEvent(QMouseEvent* event) {
    for (int i = 0; i < nodeCount(); ++i) {
        if (nodeRect(i).contains(event->position())) {
            emit sideChosen(i);
        }
    }
}

} // namespace stopline::app
