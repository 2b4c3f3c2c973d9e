#include "app/views/array_plot.h"

#include "app/widgets/theme.h"
#include "replay/model/describe/words.h"

#include <QHelpEvent>
#include <QToolTip>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

void ArrayPlot::setArrays(const Arrays& arrays) {
    m_arrays = arrays;
    m_images.clear();
    ValueRange range;
    for (const auto& array : arrays) {
        range.add(array->range());
    }
    m_axis = ValueAxis(range);
    update();
}

QRectF ArrayPlot::tile(qsizetype array) const {
    const int line = fontMetrics().height();
    const QRectF all = rect().adjusted(
        m_axis.labelWidth(fontMetrics()) + (m_style == Style::HeatMap ? line : 0), 0, 0, -line / 2);
    const qsizetype count = m_arrays.size();
    const qsizetype rows = std::clamp<qsizetype>(
        qsizetype(std::sqrt(double(count) * std::max(1.0, all.height()) / std::max(1.0, all.width()))), 1,
        count);
    const qsizetype columns = (count + rows - 1) / rows;
    const qsizetype row = array / columns;
    const QSizeF cell(all.width() / double(columns), all.height() / double(rows));
    return QRectF(all.topLeft() +
                      QPointF(double(array % columns) * cell.width(), double(row) * cell.height()),
                  cell)
        .adjusted(0, line + 2, -4, 0);
}

QImage ArrayPlot::heatMap(const ArrayOverview& grid) const {
    QImage image(int(grid.width), int(grid.height), QImage::Format_ARGB32);
    for (int index = 0; index < std::ssize(grid.cells); ++index) {
        const ValueRange& cell = grid.cells[std::size_t(index)];
        const double largest = std::abs(cell.low) > std::abs(cell.high) ? cell.low : cell.high;
        QColor colour;
        if (cell.nonFinite) {
            colour = QColor(Qt::red);
        } else if (cell.empty()) {
            colour = QColor(Qt::transparent);
        } else {
            colour = heatColour(m_axis.fraction(largest));
        }
        image.setPixelColor(index % image.width(), index / image.width(), colour);
    }
    return image;
}

void ArrayPlot::drawLine(QPainter& painter, const ArrayOverview& line, const QRectF& area) const {
    painter.fillRect(area, palette().alternateBase());
    QPolygonF points;
    QVector<QLineF> gaps;
    for (std::size_t index = 0; index < line.cells.size(); ++index) {
        const ValueRange& cell = line.cells[index];
        const double at = area.left() + (double(index) + 0.5) * area.width() / double(line.width);
        if (cell.nonFinite) {
            gaps << QLineF(at, area.top(), at, area.bottom());
        }
        if (!cell.empty()) {
            points << QPointF(at, m_axis.y(cell.low, area)) << QPointF(at, m_axis.y(cell.high, area));
        }
    }
    painter.setPen(accent(Accent::Blue, isDark(palette())));
    painter.drawPolyline(points);
    painter.setPen(accent(Accent::Red, isDark(palette())));
    painter.drawLines(gaps);
}

void ArrayPlot::paintEvent(QPaintEvent* /*event*/) {
    QPainter painter(this);
    painter.fillRect(rect(), palette().base());
    if (m_arrays.isEmpty()) {
        return;
    }
    const int line = fontMetrics().height();
    QRectF scale = tile(0);
    if (m_style == Style::HeatMap) {
        scale.setCoords(scale.left() - line, scale.top(), scale.left() - 6,
                        tile(m_arrays.size() - 1).bottom());
        QLinearGradient gradient(scale.bottomLeft(), scale.topLeft());
        for (int step = 0; step <= 10; ++step) {
            gradient.setColorAt(step / 10.0, heatColour(step / 10.0));
        }
        painter.fillRect(scale, gradient);
    }
    m_axis.drawLabels(painter, scale);
    for (qsizetype index = 0; index < m_arrays.size(); ++index) {
        const ArrayData& array = *m_arrays[index];
        const QRectF area = tile(index);
        QString title = rankText(array.rank());
        for (const QString& longer :
             {tr("rank %1").arg(title), tr("rank %1  %2").arg(title, array.layout().shapeText())}) {
            title = fontMetrics().horizontalAdvance(longer) + line < area.width() ? longer : title;
        }
        painter.setPen(array.range().nonFinite ? accent(Accent::Red, isDark(palette()))
                                               : palette().color(QPalette::Text));
        painter.drawText(QRectF(area.left(), area.top() - line, area.width(), line), title);
        if (m_style == Style::Line) {
            drawLine(painter, array.line(), area);
            continue;
        }
        if (m_images.size() == index) {
            m_images << heatMap(array.grid());
        }
        painter.drawImage(area, m_images[index]);
        // Scaling down may skip a cell, so the red ones are drawn again.
        const ArrayOverview& grid = array.grid();
        for (qint64 cell = 0; array.range().nonFinite && cell < std::ssize(grid.cells); ++cell) {
            if (const qint64 row = cell / grid.width; grid.cells[std::size_t(cell)].nonFinite) {
                painter.fillRect(
                    QRectF(area.left() + area.width() * double(cell % grid.width) / double(grid.width),
                           area.top() + area.height() * double(row) / double(grid.height), 3, 3),
                    Qt::red);
            }
        }
    }
}

std::optional<std::pair<qsizetype, qint64>> ArrayPlot::elementAt(const QPointF& position) const {
    for (qsizetype index = 0; index < m_arrays.size(); ++index) {
        const QRectF area = tile(index);
        const ArrayData& array = *m_arrays[index];
        if (!area.contains(position) || array.count() == 0) {
            continue;
        }
        const qint64 columns = m_style == Style::HeatMap && array.layout().columns() > 1
                                   ? array.layout().columns()
                                   : array.count();
        const auto pick = [](double part, qint64 count) {
            return std::clamp<qint64>(qint64(part * double(count)), 0, count - 1);
        };
        return std::pair(index, pick((position.y() - area.top()) / area.height(), array.count() / columns) *
                                        columns +
                                    pick((position.x() - area.left()) / area.width(), columns));
    }
    return std::nullopt;
}

bool ArrayPlot::event(QEvent* event) {
    if (event->type() == QEvent::ToolTip) {
        const auto* help = static_cast<QHelpEvent*>(event);
        if (const auto found = elementAt(help->pos())) {
            const ArrayData& array = *m_arrays[found->first];
            QToolTip::showText(
                help->globalPos(),
                u"%1 = %2"_s.arg(array.layout().label(found->second), array.text(found->second)), this);
            return true;
        }
    } else if (event->type() == QEvent::MouseButtonPress) {
        const auto* press = static_cast<QMouseEvent*>(event);
        if (const auto found = elementAt(press->position()); found && press->button() == Qt::LeftButton) {
            emit elementClicked(found->first, found->second);
        }
    } else if (event->type() == QEvent::ContextMenu) {
        const auto* request = static_cast<QContextMenuEvent*>(event);
        if (const auto found = elementAt(request->pos())) {
            emit elementMenuWanted(found->first, found->second, request->globalPos());
            return true;
        }
    }
    return QWidget::event(event);
}

} // namespace stopline::app
