#include "app/views/visit_plot.h"

#include "app/views/value_axis.h"
#include "app/widgets/theme.h"
#include "replay/debugger/session/inspect/visit_values.h"
#include "replay/model/describe/words.h"

#include <QMouseEvent>
#include <QToolTip>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

VisitPlot::VisitPlot(const PastValues& values, QWidget* parent) : QWidget(parent), m_values(values) {
    setMouseTracking(true);
    setMinimumHeight(6 * fontMetrics().height());
}

void VisitPlot::reload() {
    m_outdated = true;
    update();
}

void VisitPlot::setLogarithmic(bool on) {
    m_logarithmic = on;
    reload();
}

std::optional<double> VisitPlot::heightOf(const seek::Visit& visit) const {
    const std::optional<double> value = numberOf(visit.value);
    if (!value || !m_logarithmic) {
        return value;
    }
    return *value == 0 ? std::nullopt : std::optional(std::log10(std::fabs(*value)));
}

QStringList VisitPlot::labels() const {
    const auto plain = [this](double height) { return m_logarithmic ? std::pow(10, height) : height; };
    return m_range.empty() ? QStringList() : ValueAxis({plain(m_range.low), plain(m_range.high)}).labels();
}

void VisitPlot::layOut() {
    if (std::exchange(m_outdated, false)) {
        m_range = {};
        m_lastNumber = 1;
        for (const RankVisits& rank : m_values.ranks) {
            for (const seek::Visit& visit : rank.visits) {
                m_lastNumber = std::max(m_lastNumber, visit.number);
                if (const auto height = heightOf(visit)) {
                    m_range.add(*height);
                }
            }
        }
    }
    const int line = fontMetrics().height();
    const int left = std::max(3 * line, fontMetrics().size(0, labels().join(u'\n')).width() + line);
    m_area = rect().adjusted(left, 3 * line / 2, -line, -3 * line / 2);
}

double VisitPlot::xOf(std::uint64_t number) const {
    return m_area.left() + (double(number) - 0.5) / double(m_lastNumber) * m_area.width();
}

std::optional<QPointF> VisitPlot::pointOf(const seek::Visit& visit) const {
    const auto height = heightOf(visit);
    if (!height) {
        return std::nullopt;
    }
    return QPointF(xOf(visit.number), std::isfinite(*height) ? ValueAxis(m_range).y(*height, m_area)
                                                             : m_area.top() - fontMetrics().height() * 0.75);
}

QColor VisitPlot::colourOf(std::size_t curve) const {
    constexpr int kBlue = 210;
    constexpr int kGoldenAngle = 137;
    return QColor::fromHsl(int((kBlue + kGoldenAngle * curve) % 360), 190, isDark(palette()) ? 165 : 100);
}

void VisitPlot::paintAxes(QPainter& painter) const {
    const double line = fontMetrics().height();
    const QStringList ends = labels();
    for (qsizetype end = 0; end < ends.size(); ++end) {
        const double y = ValueAxis(m_range).y(end == 0 ? m_range.low : m_range.high, m_area);
        painter.drawText(QRectF(0, y - line / 2, m_area.left() - line / 2, line), Qt::AlignRight, ends[end]);
    }
    const QRectF below(m_area.left(), m_area.bottom() + line / 3, m_area.width(), line);
    const QString first = tr("visit 1");
    const QString last = QString::number(m_lastNumber);
    painter.drawText(below, Qt::AlignLeft, first);
    painter.drawText(below, Qt::AlignRight, last);
    double x = below.left() + fontMetrics().horizontalAdvance(first) + 3 * line;
    for (std::size_t curve = 0; curve < m_values.ranks.size(); ++curve) {
        const QString name = tr("— rank %1").arg(rankText(m_values.ranks[curve].rank));
        const double width = fontMetrics().horizontalAdvance(name) + line;
        if (x + width > below.right() - fontMetrics().horizontalAdvance(last)) {
            break;
        }
        painter.setPen(colourOf(curve));
        painter.drawText(QRectF(x, below.top(), width, line), Qt::AlignLeft, name);
        x += width;
    }
}

/// All visits in one column of pixels become one vertical line, so that no spike is lost.
void VisitPlot::paintCurve(QPainter& painter, const RankVisits& rank, const QColor& colour) const {
    const bool dots = m_area.width() / double(m_lastNumber) >= 6;
    QVector<QLineF> lines;
    QVector<QLineF> crosses;
    std::optional<QPointF> previous;
    QLineF column;
    painter.setPen(colour);
    painter.setBrush(colour);
    for (const seek::Visit& visit : rank.visits) {
        const std::optional<QPointF> point = pointOf(visit);
        if (!point || point->y() < m_area.top() - 1) {
            if (point && (crosses.isEmpty() || point->x() - crosses.last().center().x() >= 1)) {
                crosses << QLineF(-3, -3, 3, 3).translated(*point) << QLineF(-3, 3, 3, -3).translated(*point);
            }
            previous.reset();
            continue;
        }
        if (lines.isEmpty() || int(point->x()) != int(column.x1())) {
            lines << QLineF(previous.value_or(*point), *point)
                  << (column = QLineF(*point, *point + QPointF(0, 1)));
        }
        lines.last() = column = QLineF(column.x1(), std::min(column.y1(), point->y()), column.x1(),
                                       std::max(column.y2(), point->y()));
        previous = point;
        if (dots) {
            painter.drawEllipse(*point, 2.5, 2.5);
        }
    }
    painter.drawLines(lines);
    painter.drawLines(crosses);
}

void VisitPlot::paintEvent(QPaintEvent* /*event*/) {
    layOut();
    QPainter painter(this);
    painter.fillRect(rect(), palette().base());
    if (std::ranges::all_of(m_values.ranks, [](const RankVisits& rank) { return rank.visits.empty(); })) {
        return;
    }
    painter.fillRect(m_area, palette().alternateBase());
    paintAxes(painter);
    painter.setRenderHint(QPainter::Antialiasing, double(m_lastNumber) < m_area.width());
    for (std::size_t curve = 0; curve < m_values.ranks.size(); ++curve) {
        const RankVisits& rank = m_values.ranks[curve];
        paintCurve(painter, rank, colourOf(curve));
    }
    for (const RankVisits& rank : m_values.ranks) {
        const bool current = m_values.current && m_values.current->first == rank.rank;
        if (const auto point = current ? pointOf(rank.visits[m_values.current->second]) : std::nullopt) {
            painter.setRenderHint(QPainter::Antialiasing);
            painter.setPen(QPen(palette().text(), 2));
            painter.setBrush(Qt::NoBrush);
            painter.drawEllipse(*point, 6, 6);
        }
    }
}

std::optional<VisitPlot::Pick> VisitPlot::nearest(QPointF point) const {
    constexpr double kReach = 20; // pixels
    std::optional<Pick> found;
    double least = kReach;
    for (const RankVisits& rank : m_values.ranks) {
        const auto xOfVisit = [this](const seek::Visit& visit) { return xOf(visit.number); };
        for (auto visit = std::ranges::lower_bound(rank.visits, point.x() - kReach, {}, xOfVisit);
             visit != rank.visits.end() && xOfVisit(*visit) < point.x() + kReach; ++visit) {
            if (const auto drawn = pointOf(*visit); drawn && QLineF(*drawn, point).length() < least) {
                least = QLineF(*drawn, point).length();
                found = {&rank, std::size_t(visit - rank.visits.begin())};
            }
        }
    }
    return found;
}

void VisitPlot::mousePressEvent(QMouseEvent* event) {
    if (const auto pick = event->button() == Qt::LeftButton ? nearest(event->position()) : std::nullopt) {
        emit visitClicked(pick->first->rank, pick->second);
    }
}

void VisitPlot::mouseMoveEvent(QMouseEvent* event) {
    const auto pick = nearest(event->position());
    setCursor(pick ? Qt::PointingHandCursor : Qt::ArrowCursor);
    if (!pick) {
        QToolTip::hideText();
        return;
    }
    const seek::Visit& visit = pick->first->visits[pick->second];
    QToolTip::showText(
        event->globalPosition().toPoint(),
        tr("rank %1, visit %2: %3")
            .arg(rankText(pick->first->rank), QString::number(visit.number), visitValueText(visit.value)),
        this);
}

} // namespace stopline::app
