#include "app/views/array_picture.h"

#include "app/views/value_axis.h"
#include "replay/model/describe/words.h"

#include <QHelpEvent>
#include <QSet>
#include <QToolTip>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

/// The smallest of 1, 2, 5, 10, ... that is not below `least`.
qint64 roundTickStep(double least) {
    for (qint64 power = 1;; power *= 10) {
        for (const qint64 factor : {1, 2, 5}) {
            if (double(factor * power) >= least) {
                return factor * power;
            }
        }
    }
}

} // namespace

void ArrayPicture::setScan(std::shared_ptr<const ArrayScan> scan) {
    m_scan = std::move(scan);
    colour();
}

void ArrayPicture::setOptions(const Style& style) {
    m_style = style;
    colour();
}

void ArrayPicture::colour() {
    update();
    m_nonFinite.clear();
    if (!m_style.keepsScale) {
        m_values = m_magnitudes = {};
    }
    if (!m_scan) {
        return;
    }
    m_values.add(m_scan->range());
    m_magnitudes.add(m_scan->magnitudes());
    const auto scaled = [this](double value) {
        return m_style.logarithmic ? std::log(std::abs(value)) : value;
    };
    const ValueAxis axis({scaled(scale().low), scaled(scale().high)});
    m_image = QImage(int(m_scan->cells(0)), int(m_scan->cells(1)), QImage::Format_ARGB32);
    for (int y = 0; y < m_image.height(); ++y) {
        for (int x = 0; x < m_image.width(); ++x) {
            const ArrayCell& cell = m_scan->cell(x, y);
            const bool finite = std::isfinite(cell.value);
            if (!finite) {
                m_nonFinite << QPoint(x, y);
            }
            QColor colour;
            if (cell.block == nullptr) {
                colour = QColor(Qt::transparent);
            } else if (!finite) {
                colour = QColor(Qt::red);
            } else if (m_style.logarithmic && cell.value == 0) {
                colour = QColor(Qt::black);
            } else {
                colour = heatColour(axis.fraction(scaled(cell.value)));
            }
            m_image.setPixel(x, m_image.height() - 1 - y, colour.rgba());
        }
    }
}

qint64 ArrayPicture::firstOf(std::size_t side) const {
    return m_scan->array().origin.at(m_scan->axis(side));
}

qint64 ArrayPicture::lengthOf(std::size_t side) const {
    return m_scan->array().extent.at(m_scan->axis(side));
}

QStringList ArrayPicture::scaleLabels() const {
    QStringList labels = ValueAxis(scale()).labels();
    if (labels.size() == 2 && labels.first().size() < 12) {
        const double middle = m_style.logarithmic ? std::sqrt(scale().low) * std::sqrt(scale().high)
                                                  : scale().low / 2 + scale().high / 2;
        labels.insert(1, QString::number(middle, 'g', 4));
    }
    return labels;
}

QRectF ArrayPicture::plotRect() const {
    if (!m_scan) {
        return {};
    }
    const QFontMetrics metrics = fontMetrics();
    const double line = metrics.height();
    const double left = std::max(metrics.horizontalAdvance(QString::number(firstOf(1))),
                                 metrics.horizontalAdvance(QString::number(firstOf(1) + lengthOf(1))));
    const double right = metrics.size(0, scaleLabels().join(u'\n')).width() + 3 * line;
    const QRectF room = QRectF(rect()).adjusted(left + line, line / 2, -right, -1.5 * line);
    QSizeF size = room.size();
    if (m_style.trueProportions && m_scan->array().dimensions > 1) {
        size = QSizeF(double(lengthOf(0)), double(lengthOf(1))).scaled(size, Qt::KeepAspectRatio);
    }
    size = size.expandedTo({line, line}); // a thin array stays visible
    return {room.center() - QPointF(size.width(), size.height()) / 2, size};
}

QPointF ArrayPicture::pointAt(const QRectF& plot, double x, double y) const {
    return {plot.left() + (x - double(firstOf(0))) / double(lengthOf(0)) * plot.width(),
            plot.bottom() - (y - double(firstOf(1))) / double(lengthOf(1)) * plot.height()};
}

ArrayCell ArrayPicture::cellAt(const QPointF& position) const {
    const QRectF plot = plotRect();
    if (!plot.contains(position)) {
        return {};
    }
    const auto along = [this](std::size_t side, double part) {
        return std::min(qint64(part * double(lengthOf(side))), lengthOf(side) - 1) /
               m_scan->elementsPerCell(side);
    };
    return m_scan->cell(along(0, (position.x() - plot.left()) / plot.width()),
                        along(1, (plot.bottom() - position.y()) / plot.height()));
}

void ArrayPicture::drawAxes(QPainter& painter, const QRectF& plot) const {
    const double line = fontMetrics().height();
    const double label =
        fontMetrics().horizontalAdvance(QString::number(firstOf(0) + lengthOf(0))) + 1.5 * line;
    painter.setPen(palette().color(QPalette::Text));
    for (std::size_t side = 0; side < std::min<std::size_t>(2, m_scan->array().dimensions); ++side) {
        const qint64 first = firstOf(side);
        const qint64 step = roundTickStep(double(lengthOf(side)) *
                                          (side == 0 ? label / plot.width() : 1.5 * line / plot.height()));
        for (qint64 tick = first / step * step; tick < first + lengthOf(side); tick += step) {
            if (tick < first) {
                continue;
            }
            const QPointF at = pointAt(plot, double(tick) + 0.5, double(tick) + 0.5);
            if (side == 0) {
                painter.drawLine(QLineF(at.x(), plot.bottom(), at.x(), plot.bottom() + 3));
                painter.drawText(QRectF(at.x() - label, plot.bottom() + 3, 2 * label, line), Qt::AlignCenter,
                                 QString::number(tick));
            } else {
                painter.drawLine(QLineF(plot.left() - 3, at.y(), plot.left(), at.y()));
                painter.drawText(QRectF(0, at.y() - line / 2, plot.left() - 5, line), Qt::AlignRight,
                                 QString::number(tick));
            }
        }
    }
}

void ArrayPicture::drawScale(QPainter& painter, const QRectF& plot) const {
    const double line = fontMetrics().height();
    const QRectF bar(plot.right() + line, line / 2, line, height() - 2 * line);
    QLinearGradient gradient(bar.bottomLeft(), bar.topLeft());
    for (int step = 0; step <= 10; ++step) {
        gradient.setColorAt(step / 10.0, heatColour(step / 10.0));
    }
    painter.fillRect(bar, gradient);
    const QStringList labels = scaleLabels();
    for (qsizetype i = 0; i < labels.size(); ++i) {
        const double part = labels.size() == 1 ? 0.5 : double(i) / double(labels.size() - 1);
        painter.drawText(
            QRectF(bar.right() + 4, bar.bottom() - part * bar.height() - line / 2, width(), line), labels[i]);
    }
}

void ArrayPicture::drawBorders(QPainter& painter, const QRectF& plot) const {
    const std::size_t x = m_scan->axis(0);
    const std::size_t y = m_scan->axis(1);
    for (const ArrayBlock& block : m_scan->array().blocks) {
        if (!m_scan->crosses(block)) {
            continue;
        }
        const QRectF box(
            pointAt(plot, double(block.origin.at(x)), double(block.origin.at(y) + block.extent.at(y))),
            pointAt(plot, double(block.origin.at(x) + block.extent.at(x)), double(block.origin.at(y))));
        painter.setPen(QColor(255, 255, 255, 130));
        painter.drawRect(box);
        const QString rank = rankText(block.data->rank());
        const QRectF tag(box.topLeft(), fontMetrics().size(0, rank) + QSize(4, 0));
        if (box.width() > 4 * tag.width() && box.height() > 3 * tag.height()) { // the cells show through
            painter.setPen(Qt::black);
            painter.drawText(tag.translated(1, 1), Qt::AlignCenter, rank);
            painter.setPen(Qt::white);
            painter.drawText(tag, Qt::AlignCenter, rank);
        }
    }
}

/// Crosses keep a single NaN visible at any size, and without its colour.
void ArrayPicture::drawMarks(QPainter& painter, const QRectF& plot) const {
    constexpr int kApart = 14;
    constexpr double kArm = 3.5;
    QSet<QPoint> taken;
    QVector<QLineF> lines;
    for (const QPoint& cell : m_nonFinite) {
        const ArrayPoint& point = m_scan->cell(cell.x(), cell.y()).point;
        const QPointF at =
            pointAt(plot, double(point.at(m_scan->axis(0))) + 0.5, double(point.at(m_scan->axis(1))) + 0.5);
        if (const QPoint square(int(at.x()) / kApart, int(at.y()) / kApart); !taken.contains(square)) {
            taken << square;
            lines << QLineF(-kArm, -kArm, kArm, kArm).translated(at)
                  << QLineF(-kArm, kArm, kArm, -kArm).translated(at);
        }
    }
    painter.setRenderHint(QPainter::Antialiasing);
    for (const QPen& pen : {QPen(Qt::white, 3.5), QPen(Qt::red, 1.5)}) {
        painter.setPen(pen);
        painter.drawLines(lines);
    }
}

void ArrayPicture::drawStaleGhosts(QPainter& painter, const QRectF& plot) const {
    constexpr int kApart = 10;
    constexpr QRectF kSquare(-2.5, -2.5, 5, 5);
    QHash<QPoint, QRectF> squares;
    for (const ArrayPoint& point : m_staleGhosts) {
        if (m_scan->holds(point)) {
            const QPointF at = pointAt(plot, double(point.at(m_scan->axis(0))) + 0.5,
                                       double(point.at(m_scan->axis(1))) + 0.5);
            squares.insert({int(at.x()) / kApart, int(at.y()) / kApart}, kSquare.translated(at));
        }
    }
    painter.setBrush(Qt::NoBrush);
    for (const QPen& pen : {QPen(Qt::black, 3), QPen(Qt::white, 1)}) {
        painter.setPen(pen);
        painter.drawRects(squares.values());
    }
}

std::optional<QPointF> ArrayPicture::pointOfMark(const QRectF& plot) const {
    if (!m_mark) {
        return std::nullopt;
    }
    const QPointF at = pointAt(plot, double(m_mark->point.at(m_scan->axis(0))) + 0.5,
                               double(m_mark->point.at(m_scan->axis(1))) + 0.5);
    const std::size_t fixed = 3 - m_scan->axis(0) - m_scan->axis(1);
    return cellAt(at).point.at(fixed) == m_mark->point.at(fixed) ? std::optional(at) : std::nullopt;
}

/// If the cells are too small to be hit, the whole ring of the mark stands for its cell.
ArrayCell ArrayPicture::cellPickedAt(const QPointF& position) const {
    const std::optional<QPointF> mark = m_scan ? pointOfMark(plotRect()) : std::nullopt;
    if (mark && QLineF(*mark, position).length() <= kMarkRadius) {
        const QPointF cell = pointAt(plotRect(), 1, 1) - pointAt(plotRect(), 0, 0);
        if (std::min(std::abs(cell.x()), std::abs(cell.y())) < kMarkRadius) {
            return cellAt(*mark);
        }
    }
    return cellAt(position);
}

void ArrayPicture::drawSelection(QPainter& painter, const QRectF& plot) const {
    const std::optional<QPointF> mark = pointOfMark(plot);
    if (!mark) {
        return;
    }
    const QPointF at = *mark;
    painter.setBrush(Qt::NoBrush);
    for (const QPen& pen : {QPen(Qt::white, 4), QPen(Qt::black, 1.5)}) {
        painter.setPen(pen);
        painter.drawEllipse(at, kMarkRadius, kMarkRadius);
    }
    QRectF box(QPointF(), fontMetrics().size(0, m_mark->text) + QSize(8, 2));
    const double aside = box.width() / 2 + 2 * kMarkRadius;
    box.moveCenter(at + QPointF(at.x() > plot.center().x() ? -aside : aside, 0));
    painter.fillRect(box, palette().base());
    painter.setPen(palette().color(QPalette::Text));
    painter.drawText(box, Qt::AlignCenter, m_mark->text);
}

void ArrayPicture::paintEvent(QPaintEvent* /*event*/) {
    QPainter painter(this);
    painter.fillRect(rect(), palette().base());
    if (!m_scan) {
        return;
    }
    const QRectF plot = plotRect();
    painter.fillRect(plot,
                     QBrush(palette().color(QPalette::PlaceholderText), Qt::BDiagPattern)); // no rank has it
    // The last cells may hold fewer elements than the others.
    const QSizeF cells(double(lengthOf(0)) / double(m_scan->elementsPerCell(0)),
                       double(lengthOf(1)) / double(m_scan->elementsPerCell(1)));
    painter.drawImage(plot, m_image, QRectF(QPointF(0, m_image.height() - cells.height()), cells));
    drawAxes(painter, plot);
    drawScale(painter, plot);
    if (m_style.borders) {
        drawBorders(painter, plot);
    }
    drawStaleGhosts(painter, plot);
    drawMarks(painter, plot);
    drawSelection(painter, plot);
}

bool ArrayPicture::event(QEvent* event) {
    if (const auto* help = event->type() == QEvent::ToolTip ? dynamic_cast<QHelpEvent*>(event) : nullptr) {
        if (const ArrayCell cell = cellPickedAt(help->pos()); cell.block != nullptr) {
            const ArrayData& slice = *cell.block->data;
            QToolTip::showText(help->globalPos(),
                               tr("%1 = %2\n%3 on rank %4\nClick to see where it came from")
                                   .arg(m_scan->array().label(cell.point), cell.text(),
                                        slice.layout().label(cell.element()), rankText(slice.rank())),
                               this);
            return true;
        }
    } else if (const auto* mouse =
                   event->type() == QEvent::MouseButtonPress ? dynamic_cast<QMouseEvent*>(event) : nullptr) {
        if (const ArrayCell cell = cellPickedAt(mouse->position());
            cell.block != nullptr && mouse->button() == Qt::LeftButton) {
            emit cellClicked(cell);
        }
    }
    return QWidget::event(event);
}

} // namespace stopline::app
