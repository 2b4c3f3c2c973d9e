// Messages.
#include "viewer/paint/diagram_painter.h"
#include "viewer/paint/paint_shapes.h"

#include <QFontMetrics>
#include <QPainter>
#include <QPainterPath>

#include <algorithm>
#include <array>
#include <cmath>

using namespace Qt::StringLiterals;

namespace stopline::viewer {

namespace {

void drawHalves(QPainter& painter, const MessageLine& line, const QPen& sender, const QPen& receiver) {
    const QPointF middle = (line.from + line.to) / 2;
    painter.setPen(sender);
    painter.drawLine(line.from, middle);
    painter.setPen(receiver);
    painter.drawLine(middle, line.to);
}

} // namespace

void DiagramPainter::drawMessage(QPainter& painter, const MessageLine& line) {
    painter.setRenderHint(QPainter::Antialiasing, true);
    const bool wrong =
        line.shape == MessageShape::UnmatchedSend || line.shape == MessageShape::UnmatchedReceive;
    QColor colour = wrong ? m_palette.style(CallStyle::Error) : m_palette.message;
    if (line.dim == Dim::All) {
        colour = m_palette.weakMessage;
    }
    const QPointF middle = (line.from + line.to) / 2;
    const double width = wrong ? 1.6 : line.shape == MessageShape::Matched ? 1.0 : 1.3;
    QPen solid(colour, width);
    QPen dashed(colour, width);
    dashed.setDashPattern({5, 4});
    painter.setBrush(Qt::NoBrush);
    switch (line.shape) {
    case MessageShape::Matched:
        if (line.self) {
            QPainterPath bow(line.from);
            bow.cubicTo(line.from + QPointF(0, 9), line.to + QPointF(0, 9), line.to);
            painter.setPen(solid);
            painter.drawPath(bow);
            return;
        }
        painter.setPen(solid);
        if (line.dim == Dim::SecondHalf) {
            painter.drawLine(line.from, middle);
            painter.setPen(QPen(m_palette.weakMessage, width));
            painter.drawLine(middle, line.to);
            colour = m_palette.weakMessage;
        } else {
            painter.drawLine(line.from, line.to);
        }
        if (line.head) {
            drawHead(painter, line.from, line.to, colour, 7);
        }
        return;
    case MessageShape::Backwards: {
        QPen dotted(m_palette.weakMessage, 1.2);
        dotted.setDashPattern({1, 3});
        painter.setPen(dotted);
        painter.drawLine(line.from, line.to);
        painter.setPen(QPen(m_palette.weakMessage, 1));
        painter.drawEllipse(middle, 2.5, 2.5);
        return;
    }
    case MessageShape::Sent:
    case MessageShape::UnmatchedSend:
        drawHalves(painter, line, solid, dashed);
        painter.setPen(QPen(colour, 1.6));
        if (wrong) {
            drawCross(painter, line.to, 4);
        } else {
            painter.setBrush(m_palette.background);
            painter.drawEllipse(line.to, 3.5, 3.5);
        }
        return;
    case MessageShape::Awaited:
    case MessageShape::UnmatchedReceive:
        drawHalves(painter, line, dashed, solid);
        painter.setPen(QPen(colour, 1.6));
        if (wrong) {
            drawCross(painter, line.from, 4);
        } else {
            // Open where the send should be, so that it is not taken for the circle of a message in flight.
            painter.setBrush(m_palette.background);
            painter.drawRect(QRectF(line.from - QPointF(3, 3), QSizeF(6, 6)));
        }
        drawHead(painter, line.from, line.to, colour, 7);
        return;
    case MessageShape::WildcardStub:
        dashed.setDashPattern({2, 2});
        painter.setPen(dashed);
        painter.drawLine(line.from, line.to);
        painter.setPen(colour);
        m_texts.draw(painter, line.from.x() - 7, line.from.y() - QFontMetrics(m_font).height() / 2.0, u"?"_s);
        return;
    }
}

void DiagramPainter::paintPending(QPainter& painter, const Geometry& geometry) {
    // The end marks of so many would overlap: they become plain lines.
    const std::size_t most = geometry.layout.level() >= RowLevel::Strip ? 64 : 400;
    std::vector<QLineF> waiting;
    std::vector<QLineF> wrong;
    for (const MessageLine& line : geometry.pending) {
        if (geometry.pending.size() <= most) {
            drawMessage(painter, line);
        } else {
            const bool never = line.shape == MessageShape::UnmatchedSend || line.shape == MessageShape::UnmatchedReceive;
            (never ? wrong : waiting).emplace_back(line.from, line.to);
        }
    }
    painter.setRenderHint(QPainter::Antialiasing, false);
    painter.setPen(QPen(m_palette.message, 1, Qt::DashLine));
    painter.drawLines(waiting.data(), int(waiting.size()));
    painter.setPen(QPen(m_palette.style(CallStyle::Error), 1, Qt::DashLine));
    painter.drawLines(wrong.data(), int(wrong.size()));
}

void DiagramPainter::paintMessages(QPainter& painter, const Geometry& geometry) {
    painter.setRenderHint(QPainter::Antialiasing, true);
    // The plain ones in one go: most of a picture's lines are of this kind.
    std::vector<QLineF> plain;
    std::vector<QLineF> overBoxes; // those that cross other rows: a seam tells them from the boxes under them
    plain.reserve(geometry.messages.size());
    const double across = 1.5 * geometry.layout.rowHeight;
    for (const MessageLine& line : geometry.messages) {
        if (line.shape == MessageShape::Matched && !line.self && line.dim == Dim::None) {
            plain.emplace_back(line.from, line.to);
            if (std::abs(line.to.y() - line.from.y()) > across) {
                overBoxes.emplace_back(line.from, line.to);
            }
        } else {
            drawMessage(painter, line);
        }
    }
    if (!geometry.messagesDense && !overBoxes.empty()) {
        QColor seam = m_palette.background;
        seam.setAlphaF(0.6F);
        painter.setPen(QPen(seam, 3));
        painter.drawLines(overBoxes.data(), int(overBoxes.size()));
    }
    QColor ink = m_palette.message;
    ink.setAlphaF(geometry.messagesDense ? 0.55F : 1.0F);
    painter.setPen(QPen(ink, 1));
    painter.drawLines(plain.data(), int(plain.size()));
    for (const MessageLine& line : geometry.messages) {
        if (line.head && line.shape == MessageShape::Matched && line.dim == Dim::None) {
            drawHead(painter, line.from, line.to, m_palette.message, 6.5);
        }
    }
    painter.setRenderHint(QPainter::Antialiasing, false);
    for (const WaitMark& wait : geometry.waits) {
        const QColor full = m_palette.style(CallStyle::Wait);
        const QColor amber = wait.dimmed ? m_palette.faded(full, kDimStrength) : full;
        const QRect area(wait.x0 + 1, wait.y1 - 4, wait.x1 - wait.x0 - 1, 4);
        painter.fillRect(area, amber);
        painter.fillRect(area, QBrush(m_palette.hatchOn(amber, wait.dimmed), Qt::BDiagPattern));
    }
}

} // namespace stopline::viewer
