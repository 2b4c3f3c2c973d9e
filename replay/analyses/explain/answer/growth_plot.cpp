#include "replay/analyses/explain/answer/growth_plot.h"

#include "replay/analyses/checks/report/html_parts.h"

#include <QJsonArray>
#include <QRectF>

#include <algorithm>
#include <array>
#include <cmath>

namespace stopline::explain {

using namespace Qt::StringLiterals;

namespace {

/// From 0 to 1.
double logarithmicShare(double value, double low, double high) {
    const double span = std::log(high) - std::log(low);
    return span > 0 ? (std::log(std::min(value, high)) - std::log(low)) / span : 0;
}

/// The last steps of a nonlinear blow-up would flatten its start, so the scale can end below them.
double topOfScale(const GrowthPlot& plot, double low, double high) {
    constexpr double kLeastRoom = 1e3;
    const qint64 step = std::min((plot.start + plot.points.back().step) / 2, plot.points.back().step);
    const double middle = std::ranges::lower_bound(plot.points, step, {}, &GrowthPlot::Point::step)->size;
    const double top = middle * std::max(kLeastRoom, std::pow(middle / low, 2));
    return high > top * kLeastRoom ? top : high;
}

QString threeDigits(double value) {
    return QString::number(value, 'g', 3);
}

} // namespace

QString GrowthPlot::text() const {
    constexpr qint64 kMostBars = 32;
    constexpr QStringView kBars = u"▁▂▃▄▅▆▇█";
    const auto [low, high] = std::ranges::minmax(points, {}, &Point::size);
    const qint64 first = points.front().step;
    const qint64 steps = points.back().step - first + 1;
    const qint64 count = std::min(kMostBars, steps);
    const double top = topOfScale(*this, low.size, high.size);
    QString bars;
    qsizetype before = 0;
    for (qint64 bar = 1; bar <= count; ++bar) {
        const qint64 last = first + bar * steps / count - 1;
        const Point& point = *std::prev(std::ranges::upper_bound(points, last, {}, &Point::step));
        bars += kBars[std::lround(logarithmicShare(point.size, low.size, top) * double(kBars.size() - 1))];
        before += last < start ? 1 : 0;
    }
    return u"%1 %2 %3 (largest magnitude in %4, %5s %6 to %7, logarithmic; | is %5 %8)"_s.arg(
        threeDigits(points.front().size), bars.insert(before, u'|'), threeDigits(points.back().size), subject,
        unit, QString::number(first), QString::number(points.back().step), QString::number(start));
}

GrowthPlot::Drawing GrowthPlot::drawing(int width) const {
    using enum Drawing::Ink;
    constexpr double kLeft = 62;
    constexpr double kRow = 18;
    constexpr double kGap = 4;
    const QRectF frame(kLeft, kRow, width - kLeft - kGap, Drawing::kHeight - 2 * kRow);
    double low = points.front().size;
    double high = low;
    for (const Point& one : points) {
        low = std::min({low, one.size, one.change});
        high = std::max({high, one.size, one.change});
    }
    const double top = topOfScale(*this, low, high);
    const qint64 first = std::min(start, points.front().step);
    const qint64 last = std::max({start, points.back().step, first + 1});
    const auto at = [&](qint64 step, double value) {
        return QPointF(frame.left() + frame.width() * double(step - first) / double(last - first),
                       frame.bottom() - frame.height() * logarithmicShare(value, low, top));
    };
    Drawing::Line sizes{Size, {}};
    Drawing::Line changes{Change, {}};
    for (const Point& one : points) {
        sizes.points << at(one.step, one.size);
        changes.points << at(one.step, one.change);
    }
    const double mark = at(start, low).x();
    const bool isLate = mark > frame.center().x();
    const double below = frame.bottom() + kRow / 2;
    return {
        {{Axis, {frame.topLeft(), frame.bottomLeft(), frame.bottomRight()}},
         changes,
         sizes,
         {Start, {{mark, frame.top()}, {mark, frame.bottom()}}}},
        {{Axis,
          {kLeft - kGap, frame.top()},
          true,
          top < high ? u">%1"_s.arg(top, 0, 'g', 1) : threeDigits(high)},
         {Axis, {kLeft - kGap, frame.bottom()}, true, threeDigits(low)},
         {Axis, {kLeft, below}, false, QString::number(first)},
         {Axis, {frame.right(), below}, true, QString::number(last)},
         {Size, {kLeft + kGap, kRow / 2}, false, u"largest magnitude"_s},
         {Change, {frame.right(), kRow / 2}, true, u"largest change"_s},
         {Start, {mark + (isLate ? -kGap : kGap), kRow * 3 / 2}, isLate, u"%1 %2"_s.arg(unit).arg(start)}}};
}

QString GrowthPlot::svg() const {
    constexpr int kWidth = 640;
    const auto colour = [](Drawing::Ink ink) {
        return std::array{u"dim"_s, u"note"_s, u"dim"_s, u"error"_s}.at(std::size_t(ink));
    };
    const Drawing parts = drawing(kWidth);
    QString html = u"<svg role='img' width='%1' viewBox='0 0 %1 %2'><title>%3</title>"_s.arg(kWidth)
                       .arg(Drawing::kHeight)
                       .arg(replay::htmlText(text()));
    for (const Drawing::Line& line : parts.lines) {
        html += u"<polyline style='fill: none; stroke: var(--%1); stroke-width: %2' points='"_s
                    .arg(colour(line.ink))
                    .arg(line.ink == Drawing::Ink::Size ? 2 : 1);
        for (const QPointF& point : line.points) {
            html += u"%1,%2 "_s.arg(point.x(), 0, 'f', 1).arg(point.y(), 0, 'f', 1);
        }
        html += u"'/>"_s;
    }
    for (const Drawing::Label& label : parts.labels) {
        html += u"<text x='%1' y='%2' text-anchor='%3' style='fill: var(--%4)'>%5</text>"_s.arg(label.at.x())
                    .arg(label.at.y())
                    .arg(label.endsThere ? u"end"_s : u"start"_s, colour(label.ink),
                         replay::htmlText(label.text));
    }
    return html + u"</svg>\n"_s;
}

QJsonObject GrowthPlot::json() const {
    QJsonArray list;
    for (const Point& one : points) {
        list << QJsonObject{{u"step"_s, one.step}, {u"size"_s, one.size}, {u"change"_s, one.change}};
    }
    return {{u"rank"_s, rank.value()},
            {u"element"_s, element.isEmpty() ? QJsonValue() : element},
            {u"unit"_s, unit},
            {u"start"_s, start},
            {u"points"_s, list}};
}

} // namespace stopline::explain
