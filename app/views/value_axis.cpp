#include "app/views/value_axis.h"

namespace stopline::app {

using namespace replay;

QColor heatColour(double fraction) {
    return QColor::fromRgbF(float(0.1 + 0.88 * fraction * fraction * fraction), float(0.1 + 0.82 * fraction),
                            float(0.4 + fraction - 1.15 * fraction * fraction));
}

double ValueAxis::fraction(double value) const {
    const double span = m_range.high / 2 - m_range.low / 2; // the whole difference could overflow
    return span > 0 ? (value / 2 - m_range.low / 2) / span : 0.5;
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
