#include "app/views/value_axis.h"

namespace stopline::app {

using namespace replay;

double ValueAxis::fraction(double value) const {
    return fractionOfRange(m_range, value);
}

QStringList ValueAxis::labels() const {
    if (m_range.empty()) {
        return {};
    }
    for (int digits = 4; digits <= 17; ++digits) {
        QStringList ends{QString::number(m_range.low, 'g', digits),
                         QString::number(m_range.high, 'g', digits)};
        if (ends.first() != ends.last()) {
            return ends;
        }
    }
    return {QString::number(m_range.low)};
}

int ValueAxis::labelWidth(const QFontMetrics& metrics) const {
    return metrics.size(0, labels().join(u'\n')).width() + metrics.height();
}

void ValueAxis::drawLabels(QPainter& painter, const QRectF& area) const {
    const QStringList texts = labels();
    const double line = painter.fontMetrics().height();
    for (qsizetype end = 0; end < texts.size(); ++end) {
        painter.drawText(QRectF(0, y(end == 0 ? m_range.low : m_range.high, area) - line / 2,
                                area.left() - line / 2, line),
                         Qt::AlignRight, texts[end]);
    }
}

} // namespace stopline::app
