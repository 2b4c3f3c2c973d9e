#include "app/analysis/matrix_view.h"

#include "app/script/text.h"
#include "viewer/model/ruler.h"
#include "viewer/paint/palette.h"

#include <QHelpEvent>
#include <QPainter>
#include <QToolTip>

#include <numeric>

namespace stopline::app {

using namespace replay;

void MatrixView::setTraffic(std::vector<Traffic> traffic, int ranks) {
    m_traffic = std::move(traffic);
    m_ranks = ranks;
    update();
}

void MatrixView::setShowsBytes(bool bytes) {
    m_bytes = bytes;
    update();
}

MatrixView::Grid MatrixView::grid() const {
    constexpr int kSmallestCell = 2;
    const int line = fontMetrics().height();
    Grid made;
    made.origin = {line + fontMetrics().horizontalAdvance(rankText(RankId{std::max(0, m_ranks - 1)})) + 10,
                   2 * line + 2};
    const QSize room(width() - made.origin.x() - 8, height() - made.origin.y() - line - 10);
    const int most = std::max(1, std::min(room.width(), room.height()) / kSmallestCell);
    made.ranksPerCell = std::max(1, (m_ranks + most - 1) / most);
    made.cells = std::max(1, (m_ranks + made.ranksPerCell - 1) / made.ranksPerCell);
    made.cell = {std::clamp(room.width() / made.cells, 1, 5 * line),
                 std::clamp(room.height() / made.cells, 1, 3 * line)};
    return made;
}

QRect MatrixView::cellRect(RankId sender, RankId receiver) const {
    const Grid cells = grid();
    return cells.rect(sender.value() / cells.ranksPerCell, receiver.value() / cells.ranksPerCell);
}

QString MatrixView::valueText(std::uint64_t value) const {
    return m_bytes ? bytesText(value) : shortCountText(value);
}

QColor MatrixView::colourOf(double share) const {
    constexpr double kFaintest = 0.15; // one message differs from none
    return viewer::Palette::mixed(palette().color(QPalette::Link), palette().color(QPalette::Base),
                                  kFaintest + (1 - kFaintest) * share);
}

QString MatrixView::textAt(QPoint point) const {
    const Grid cells = grid();
    if (m_traffic.empty() || !cells.bounds().contains(point)) {
        return {};
    }
    const int row = (point.y() - cells.origin.y()) / cells.cell.height();
    const int column = (point.x() - cells.origin.x()) / cells.cell.width();
    Traffic sum;
    for (const Traffic& pair : m_traffic) {
        if (pair.sender.value() / cells.ranksPerCell == row &&
            pair.receiver.value() / cells.ranksPerCell == column) {
            sum.messages += pair.messages;
            sum.bytes += pair.bytes;
        }
    }
    const auto ranksOf = [&](int cell) {
        QVector<int> ranks(std::min(cells.ranksPerCell, m_ranks - cell * cells.ranksPerCell));
        std::iota(ranks.begin(), ranks.end(), cell * cells.ranksPerCell);
        return rankSetText(ranks);
    };
    return tr("From %1 to %2: %L3 %4, %5")
        .arg(ranksOf(row), ranksOf(column))
        .arg(sum.messages)
        .arg(sum.messages == 1 ? tr("message") : tr("messages"), bytesText(sum.bytes));
}

bool MatrixView::event(QEvent* event) {
    if (event->type() != QEvent::ToolTip) {
        return QWidget::event(event);
    }
    const auto* help = static_cast<QHelpEvent*>(event);
    QToolTip::showText(help->globalPos(), textAt(help->pos()), this);
    return true;
}

void MatrixView::paintEvent(QPaintEvent* /*event*/) {
    QPainter painter(this);
    painter.fillRect(rect(), palette().base());
    if (m_traffic.empty()) {
        painter.setPen(palette().color(QPalette::PlaceholderText));
        painter.drawText(rect(), Qt::AlignCenter | Qt::TextWordWrap, tr("No point-to-point messages."));
        return;
    }
    const Grid cells = grid();
    std::vector<std::optional<std::uint64_t>> sums(std::size_t(cells.cells) * std::size_t(cells.cells));
    std::uint64_t most = 1;
    for (const Traffic& pair : m_traffic) {
        if (pair.receiver.value() < m_ranks) {
            const int cell = pair.sender.value() / cells.ranksPerCell * cells.cells +
                             pair.receiver.value() / cells.ranksPerCell;
            auto& sum = sums[std::size_t(cell)];
            sum = sum.value_or(0) + (m_bytes ? pair.bytes : pair.messages);
            most = std::max(most, *sum);
        }
    }
    const int gap = std::min(cells.cell.width(), cells.cell.height()) >= 6 ? 1 : 0;
    const bool numbers = cells.cell.height() >= fontMetrics().ascent() &&
                         cells.cell.width() > fontMetrics().horizontalAdvance(valueText(most));
    for (std::size_t i = 0; i < sums.size(); ++i) {
        const QRect area = cells.rect(int(i) / cells.cells, int(i) % cells.cells).adjusted(0, 0, -gap, -gap);
        const QColor colour =
            sums[i] ? colourOf(double(*sums[i]) / double(most)) : palette().color(QPalette::AlternateBase);
        painter.fillRect(area, colour);
        if (sums[i] && numbers && fontMetrics().horizontalAdvance(valueText(*sums[i])) <= area.width()) {
            painter.setPen(viewer::Palette::textOn(colour));
            painter.drawText(area, Qt::AlignCenter, valueText(*sums[i]));
        }
    }
    paintAxes(painter, cells, most);
}

void MatrixView::paintAxes(QPainter& painter, const Grid& cells, std::uint64_t most) const {
    const int line = fontMetrics().height();
    const QRect all = cells.bounds();
    constexpr int kCentred = Qt::AlignCenter | Qt::TextDontClip;
    const auto everyRow = viewer::niceStep(double(fontMetrics().ascent()) / cells.cell.height());
    const auto everyColumn = viewer::niceStep(double(all.left() - line - 6) / cells.cell.width());
    painter.setPen(palette().color(QPalette::Text));
    for (int i = 0; i < cells.cells; ++i) {
        const QString name = rankText(RankId{i * cells.ranksPerCell});
        const QRect diagonal = cells.rect(i, i);
        if (i % everyRow == 0) {
            painter.drawText(QRect(line, diagonal.top(), all.left() - line, diagonal.height()), kCentred,
                             name);
        }
        if (i % everyColumn == 0) {
            painter.drawText(QRect(diagonal.left(), line, diagonal.width(), line), kCentred, name);
        }
    }
    const QRect scale(all.left(), all.bottom() + 6, 4 * line, line);
    QLinearGradient shades(scale.topLeft(), scale.topRight());
    shades.setStops({{0, colourOf(0)}, {1, colourOf(1)}});
    painter.fillRect(scale.adjusted(0, 3, 0, -3), shades);
    painter.drawText(scale.right() + 6, scale.top() + fontMetrics().ascent(),
                     tr("up to %1").arg(valueText(most)));
    painter.setPen(palette().color(QPalette::PlaceholderText));
    painter.drawText(QRect(all.left(), 0, all.width(), line), kCentred, tr("receiver"));
    painter.rotate(-90);
    painter.drawText(QRect(-all.bottom(), 0, all.height(), line), kCentred, tr("sender"));
}

} // namespace stopline::app
