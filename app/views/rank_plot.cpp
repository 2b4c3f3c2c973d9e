#include "app/views/rank_plot.h"

#include "app/views/value_axis.h"
#include "app/widgets/theme.h"
#include "replay/model/describe/words.h"

#include <QMouseEvent>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

void RankPlot::setValues(const QVector<AnswerGroup>& groups, int rankCount) {
    m_groups = groups;
    m_groups.removeIf([](const AnswerGroup& group) { return !group.number; });
    m_rankCount = std::max(rankCount, 1);
    m_range = {};
    for (const AnswerGroup& group : std::as_const(m_groups)) {
        m_range.add(double(*group.number));
    }
    setVisible(!m_groups.isEmpty());
    update();
}

QRectF RankPlot::area() const {
    const int line = fontMetrics().height();
    return rect().adjusted(std::max(3 * line, ValueAxis(m_range).labelWidth(fontMetrics())), line, -line,
                           -2 * line);
}

void RankPlot::paintEvent(QPaintEvent* /*event*/) {
    QPainter painter(this);
    const QRectF box = area();
    const ValueAxis axis(m_range);
    const double slot = box.width() / m_rankCount;
    const double line = fontMetrics().height();
    painter.fillRect(rect(), palette().base());
    painter.fillRect(box, palette().alternateBase());
    axis.drawLabels(painter, box);
    const double baseline = box.bottom() + line * 0.6;
    painter.drawText(QRectF(0, baseline, box.left() - line / 2, line), Qt::AlignRight, tr("rank"));
    const int every = int(std::ceil(2.5 * line / std::max(slot, 0.01)));
    for (int rank = 0; rank < m_rankCount; rank += every) {
        painter.drawText(QRectF(box.left() + rank * slot, baseline, slot, line),
                         Qt::AlignHCenter | Qt::TextDontClip, rankText(RankId(rank)));
    }
    painter.setRenderHint(QPainter::Antialiasing);
    const double radius = std::clamp(slot / 3, 2.0, 4.0);
    for (const AnswerGroup& group : std::as_const(m_groups)) {
        const bool finite = std::isfinite(*group.number);
        Accent tone = Accent::Blue;
        if (!finite) {
            tone = Accent::Red;
        } else if (group.outlier) {
            tone = Accent::Orange;
        }
        const QColor colour = accent(tone, isDark(palette()));
        painter.setPen(colour);
        painter.setBrush(colour);
        for (const RankId rank : group.ranks) {
            const QRectF band(box.left() + rank.value() * slot, box.top(), slot, box.height());
            const QPointF point(band.center().x(), axis.y(double(*group.number), box));
            if (!finite) {
                painter.fillRect(band, QColor(colour.red(), colour.green(), colour.blue(), 50));
                painter.drawText(band, Qt::AlignCenter | Qt::TextDontClip, u"×"_s);
            } else if (group.outlier) {
                painter.drawRect(QRectF(point - QPointF(4, 4), QSizeF(8, 8)));
            } else {
                painter.drawEllipse(point, radius, radius);
            }
        }
    }
}

void RankPlot::mousePressEvent(QMouseEvent* event) {
    const double part = (event->position().x() - area().left()) / area().width();
    if (part >= 0 && part < 1) {
        emit rankClicked(RankId(int(part * m_rankCount)));
    }
}

} // namespace stopline::app
