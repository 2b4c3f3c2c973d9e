#include "app/views/visit_plot.h"

#include "app/views/value_axis.h"
#include "app/widgets/theme.h"
#include "replay/debugger/session/inspect/visit_values.h"
#include "replay/model/describe/words.h"

#include <QContextMenuEvent>
#include <QMouseEvent>
#include <QToolTip>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

VisitPlot::VisitPlot(const PastValues& values, QWidget* parent) : QWidget(parent), m_values(values) {
    setMouseTracking(true);
    setMinimumHeight(7 * fontMetrics().height());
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

std::optional<double> VisitPlot::positionOf(const RankVisits& rank, const seek::Visit& visit) {
    return rank.moments.empty() ? std::optional(double(visit.number))
                                : rank.moments.at(std::size_t(&visit - rank.visits.data())).position;
}

std::vector<AxisTick> VisitPlot::valueTicks() const {
    return ticksOf(m_range, height() / (3 * fontMetrics().height()),
                   m_logarithmic ? AxisScale::Logarithmic : AxisScale::Linear);
}

void VisitPlot::layOut() {
    if (std::exchange(m_outdated, false)) {
        m_range = {};
        m_positions = {};
        m_mostPoints = 0;
        for (const RankVisits& rank : m_values.ranks) {
            m_mostPoints = std::max(m_mostPoints, rank.visits.size());
            for (const seek::Visit& visit : rank.visits) {
                const std::optional<double> position = positionOf(rank, visit);
                if (position) {
                    m_positions.add(*position);
                }
                if (const auto height = heightOf(visit); height && position) {
                    m_range.add(*height);
                }
            }
        }
    }
    const int line = fontMetrics().height();
    int left = 3 * line;
    for (const AxisTick& tick : valueTicks()) {
        left = std::max(left, fontMetrics().horizontalAdvance(tick.label) + line);
    }
    m_area = rect().adjusted(left, 3 * line / 2, -line, -5 * line / 2);
}

double VisitPlot::xOf(double position) const {
    const double margin = fontMetrics().height() / 2.0;
    return m_area.left() + margin + ValueAxis(m_positions).fraction(position) * (m_area.width() - 2 * margin);
}

std::optional<QPointF> VisitPlot::pointOf(const seek::Visit& visit) const {
    for (const RankVisits& rank : m_values.ranks) {
        if (!rank.visits.empty() && std::less_equal()(&rank.visits.front(), &visit) &&
            std::less_equal()(&visit, &rank.visits.back())) {
            return pointOf(rank, visit);
        }
    }
    return std::nullopt;
}

std::optional<QPointF> VisitPlot::pointOf(const RankVisits& rank, const seek::Visit& visit) const {
    const auto height = heightOf(visit);
    const auto position = positionOf(rank, visit);
    if (!height || !position) {
        return std::nullopt;
    }
    return QPointF(xOf(*position), std::isfinite(*height) ? ValueAxis(m_range).y(*height, m_area)
                                                          : m_area.top() - fontMetrics().height() * 0.75);
}

QColor VisitPlot::colourOf(std::size_t curve) const {
    constexpr int kBlue = 210;
    constexpr int kGoldenAngle = 137;
    return QColor::fromHsl(int((kBlue + kGoldenAngle * curve) % 360), 190, isDark(palette()) ? 165 : 100);
}

void VisitPlot::paintAxes(QPainter& painter) const {
    constexpr int kGridOpacity = 35;
    constexpr int kLinesPerTick = 7;
    const double line = fontMetrics().height();
    const QColor text = palette().text().color();
    QColor grid = text;
    grid.setAlpha(kGridOpacity);
    for (const AxisTick& tick : valueTicks()) {
        const double y = ValueAxis(m_range).y(tick.position, m_area);
        painter.setPen(grid);
        painter.drawLine(QLineF(m_area.left(), y, m_area.right(), y));
        painter.setPen(text);
        painter.drawText(QRectF(0, y - line / 2, m_area.left() - line / 2, line), Qt::AlignRight, tick.label);
    }
    const bool isWhole =
        std::floor(m_positions.low) == m_positions.low && std::floor(m_positions.high) == m_positions.high;
    for (const AxisTick& tick : ticksOf(m_positions, int(m_area.width() / line) / kLinesPerTick,
                                        isWhole ? AxisScale::Whole : AxisScale::Linear)) {
        const double x = xOf(tick.position);
        const double half = fontMetrics().horizontalAdvance(tick.label) / 2.0;
        painter.setPen(grid);
        painter.drawLine(QLineF(x, m_area.top(), x, m_area.bottom() + line / 4));
        painter.setPen(text);
        painter.drawText(
            QRectF(std::min(x, width() - half) - half, m_area.bottom() + line / 4, 2 * half + 1, line),
            Qt::AlignLeft, tick.label);
    }
}

/// The last row has the names of the curves, and the title of the horizontal axis.
void VisitPlot::paintLegend(QPainter& painter) const {
    const double line = fontMetrics().height();
    const QRectF below(m_area.left(), height() - 1.25 * line, m_area.width(), line);
    const QString title = m_values.axis.isEmpty() ? tr("visit") : m_values.axis;
    painter.setPen(palette().text().color());
    painter.drawText(below, Qt::AlignRight, title);
    double x = below.left();
    for (std::size_t curve = 0; curve < m_values.ranks.size(); ++curve) {
        const RankVisits& rank = m_values.ranks[curve];
        const QString name =
            u"— "_s + (rank.title.isEmpty() ? tr("rank %1").arg(rankText(rank.rank)) : rank.title);
        const double width = fontMetrics().horizontalAdvance(name) + line;
        if (x + width > below.right() - fontMetrics().horizontalAdvance(title)) {
            break;
        }
        painter.setPen(colourOf(curve));
        painter.drawText(QRectF(x, below.top(), width, line), Qt::AlignLeft, name);
        x += width;
    }
}

/// All visits in one column of pixels become one vertical line, so that no spike is lost.
void VisitPlot::paintCurve(QPainter& painter, const RankVisits& rank, const QColor& colour) const {
    const bool dots = m_area.width() / double(m_mostPoints) >= 6;
    QVector<QLineF> lines;
    QVector<QLineF> crosses;
    std::optional<QPointF> previous;
    QLineF column;
    painter.setPen(colour);
    painter.setBrush(colour);
    for (const seek::Visit& visit : rank.visits) {
        const std::optional<QPointF> point = pointOf(rank, visit);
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
    paintLegend(painter);
    painter.setRenderHint(QPainter::Antialiasing, double(m_mostPoints) < m_area.width());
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
        const auto xOfVisit = [&](const seek::Visit& visit) {
            const std::optional<double> position = positionOf(rank, visit); // only the first ones can lack it
            return position ? xOf(*position) : -kReach;
        };
        for (auto visit = std::ranges::lower_bound(rank.visits, point.x() - kReach, {}, xOfVisit);
             visit != rank.visits.end() && xOfVisit(*visit) < point.x() + kReach; ++visit) {
            if (const auto drawn = pointOf(rank, *visit); drawn && QLineF(*drawn, point).length() < least) {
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

void VisitPlot::contextMenuEvent(QContextMenuEvent* event) {
    constexpr double kLevelsOfAxis = 100;
    const auto valueAt = [this](double share) {
        const double height = std::lerp(m_range.low, m_range.high, share);
        return m_logarithmic ? std::pow(10, height) : height;
    };
    const double share = (m_area.bottom() - event->pos().y()) / m_area.height();
    const double tolerance = std::fabs(valueAt(share + 1 / kLevelsOfAxis) - valueAt(share));
    QString level;
    for (int digits = 1; !m_range.empty() && digits <= std::numeric_limits<double>::max_digits10; ++digits) {
        level = QString::number(QString::number(valueAt(share), 'g', digits).toDouble(), 'g',
                                QLocale::FloatingPointShortest);
        if (std::fabs(level.toDouble() - valueAt(share)) <= tolerance) {
            break;
        }
    }
    emit menuWanted(event->globalPos(), level);
}

void VisitPlot::mouseMoveEvent(QMouseEvent* event) {
    const auto pick = nearest(event->position());
    setCursor(pick ? Qt::PointingHandCursor : Qt::ArrowCursor);
    if (!pick) {
        QToolTip::hideText();
        return;
    }
    const seek::Visit& visit = pick->first->visits[pick->second];
    const RankVisits& rank = *pick->first;
    const QString owner = rank.title.isEmpty() ? tr("rank %1").arg(rankText(rank.rank)) : rank.title;
    const QString moment =
        rank.moments.empty() ? QString() : u" (%1)"_s.arg(rank.moments.at(pick->second).label);
    QToolTip::showText(event->globalPosition().toPoint(),
                       tr("%1, visit %2%3: %4")
                           .arg(owner, QString::number(visit.number), moment, visitValueText(visit.value)),
                       this);
}

} // namespace stopline::app
