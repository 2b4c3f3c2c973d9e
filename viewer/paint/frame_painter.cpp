#include "viewer/paint/frame_painter.h"

#include "viewer/model/call_text.h"
#include "viewer/model/rank_folding.h"
#include "viewer/paint/fold_mark.h"
#include "viewer/paint/diagram_painter.h"
#include "viewer/paint/state_icon.h"
#include "replay/model/describe/words.h"

#include <QFontMetrics>
#include <QPainter>

#include <algorithm>
#include <cstdlib>

using namespace Qt::StringLiterals;

namespace stopline::viewer {

namespace {

/// The widest label of a job's folded rows has a rank, a badge, a fold mark and the number of all ranks.
int widthOfFoldLabel(QFont font, int ranks) {
    constexpr int kGaps = 32; // those of paintLabels()
    if (ranks <= kMostUnfoldedRanks) {
        return 0;
    }
    font.setBold(true);
    const QString text = rankText(RankId{ranks - 1}) + u"WW"_s + rankCountText(std::size_t(ranks));
    return QFontMetrics(font).horizontalAdvance(text) + kGaps;
}

} // namespace

std::vector<RulerTick> rulerTicks(const AxisView& view, Axis axis, const QFontMetrics& metrics) {
    const double widest = metrics.horizontalAdvance(u"000.000 ms"_s) + 24;
    const QString lastLabel = axis == Axis::Time ? timeLabel(view.end, niceStep(view.unitsPerPixel() * widest), view.end)
                                                 : QString::number(view.end / kUnitsPerEvent);
    const double longest = metrics.horizontalAdvance(lastLabel) + 16;
    return axis == Axis::Time ? timeTicks(view, std::max(widest, longest)) : eventTicks(view, std::max(widest * 0.6, longest));
}

FrameLayout FrameLayout::of(const QSize& size, const QFont& font, int ranks, bool stops, bool iterations) {
    const QFontMetrics metrics(font);
    const int line = metrics.height();
    const int width = std::max(1, size.width());
    const int height = std::max(1, size.height());
    FrameLayout frame;
    const int wanted = std::max(metrics.horizontalAdvance(u"0000  X  MPI_Sendrecv_r"_s), widthOfFoldLabel(font, ranks));
    const int slim = metrics.horizontalAdvance(u"000 X "_s) + 8;
    const int labels = width >= 4 * wanted ? wanted : width >= 3 * slim ? slim : 0;
    const bool isLow = height < 17 * line; // the lanes need the room
    int y = 0;
    if (height >= 10 * line) {
        const int overview = isLow ? line : std::clamp(height / 14, 24, 48);
        frame.overview = QRect(labels, y, width - labels, overview);
        y += overview;
    }
    if (height >= 4 * line) {
        frame.ruler = QRect(labels, y, width - labels, line + (isLow ? 2 : 6));
        y += frame.ruler.height();
        if (iterations) {
            frame.iterations = QRect(labels, y, width - labels, line + (isLow ? 1 : 3));
            y += frame.iterations.height();
        }
        if (stops && !isLow) {
            frame.stopNumbers = QRect(labels, y, width - labels, line + 1);
            y += frame.stopNumbers.height();
        }
    }
    int bottom = height;
    if (height >= 7 * line) {
        const int footer = line + (isLow ? 2 : 6);
        bottom -= footer;
        const int button = metrics.horizontalAdvance(u"Legend"_s) + 16;
        frame.corner = QRect(0, bottom, width, footer);
        frame.legendButton = QRect(width - button, bottom, button, footer);
    }
    frame.plot = QRect(labels, y, std::max(1, width - labels), std::max(1, bottom - y));
    frame.labels = QRect(0, y, labels, frame.plot.height());
    return frame;
}

void FramePainter::paint(QPainter& painter, const FrameLayout& frame, const FrameContent& content,
                         const Geometry& geometry, const QImage& overview) const {
    painter.setFont(m_font);
    paintLabels(painter, frame, content, geometry);
    paintOverview(painter, frame, geometry, overview);
    if (content.iterations && !frame.iterations.isEmpty()) {
        paintIterations(painter, frame, *content.iterations);
    }
    paintRuler(painter, frame, content, geometry);
    if (!frame.corner.isEmpty()) {
        painter.fillRect(frame.corner, m_palette.frame);
        painter.fillRect(frame.corner.left(), frame.corner.top(), frame.corner.width(), 1,
                         m_palette.separator);
        const QFontMetrics metrics(m_font);
        const int room = frame.legendButton.left() - frame.corner.left() - 16;
        painter.setPen(m_palette.weakText);
        painter.drawText(frame.corner.adjusted(8, 1, 0, 0), Qt::AlignLeft | Qt::AlignVCenter,
                         metrics.elidedText(content.cornerText, Qt::ElideRight, room));
        paintStateKey(painter, frame.corner.adjusted(metrics.horizontalAdvance(content.cornerText) + 24, 1, -frame.legendButton.width(), 0));
        painter.fillRect(frame.legendButton.left(), frame.corner.top() + 1, 1, frame.corner.height() - 1,
                         m_palette.separator);
        painter.setPen(m_palette.text);
        painter.drawText(frame.legendButton, Qt::AlignCenter, u"Legend"_s);
    }
    if (content.overflow && geometry.layout.contentHeight() > 0) {
        const double share = double(geometry.layout.viewportHeight) / geometry.layout.contentHeight();
        const double from = double(geometry.layout.scroll) / geometry.layout.contentHeight();
        const int height = frame.plot.height();
        QColor bar = m_palette.weakText;
        bar.setAlphaF(0.5F);
        painter.fillRect(QRectF(frame.plot.right() - 3, frame.plot.top() + from * height, 3,
                                std::max(12.0, share * height)),
                         bar);
    }
}

void FramePainter::paintLabels(QPainter& painter, const FrameLayout& frame, const FrameContent& content,
                               const Geometry& geometry) const {
    if (frame.labels.width() <= 0) {
        return;
    }
    const QFontMetrics metrics(m_font);
    painter.fillRect(QRect(0, 0, frame.labels.width(), frame.labels.bottom() + 1), m_palette.frame);
    painter.save();
    painter.setClipRect(frame.labels);
    const int height = geometry.layout.rowHeight;
    const int every = std::max(1, (metrics.height() + height - 1) / height);
    QFont widest = m_font; // as the focused ones are written
    widest.setBold(true);
    const int number = std::max(metrics.horizontalAdvance(u"99"_s),
                                QFontMetrics(widest).horizontalAdvance(rankText(RankId{std::max(0, geometry.layout.rows - 1)})));
    const int letter = metrics.horizontalAdvance(u'W');
    QFont bold = m_font;
    bold.setBold(true);
    int focused = -1;
    for (const RowMarks& row : geometry.rows) {
        focused = row.focused ? row.row : focused;
    }
    for (const RowMarks& row : geometry.rows) {
        const int top = frame.labels.top() + row.top;
        if (row.focused) {
            painter.fillRect(0, top, frame.labels.width(), height,
                             m_palette.faded(m_palette.selection, 0.14));
            painter.fillRect(0, top, 3, height, m_palette.selection);
        }
        if (every == 1) {
            painter.fillRect(0, top + height - 1, frame.labels.width(), 1,
                             m_palette.faded(m_palette.separator, 0.5));
        }
        const int slot = geometry.layout.slotOf(row.row);
        const bool crowded = focused >= 0 && !row.focused && std::abs(slot - geometry.layout.slotOf(focused)) < every;
        if ((slot % every != 0 && !row.focused) || crowded) {
            continue;
        }
        // A text higher than its row stands out of it, but not out of the labels.
        const int raised = std::max(frame.labels.top(), top + height / 2 - metrics.height() / 2);
        const QRect line(0, every == 1 ? top : raised, frame.labels.width(),
                         every == 1 ? height : metrics.height());
        painter.setFont(row.focused ? bold : m_font);
        painter.setPen(m_palette.text);
        const RankRow* folded = geometry.layout.isFolded() ? geometry.layout.order->rowOf(row.row) : nullptr;
        const RowRole role = folded != nullptr ? folded->role : RowRole::Plain;
        const QRect numberArea(8, line.top(), number, line.height());
        if (role == RowRole::Folded) {
            drawFoldMark(painter, numberArea.adjusted(number - letter, 0, 0, 0), role, m_palette.text);
        } else {
            painter.drawText(numberArea, Qt::AlignRight | Qt::AlignVCenter, rankText(RankId{row.row}));
        }
        if (role == RowRole::Odd) {
            painter.fillRect(frame.labels.width() - 4, top, 3, height, m_palette.difference);
        }
        if (std::size_t(row.row) >= content.rows.size()) {
            continue;
        }
        const RowState& state = content.rows[std::size_t(row.row)];
        int x = 8 + number + 8;
        if (state.icon != StateIcon::None || !state.stateLetter.isEmpty()) {
            const QRect badge(x, line.center().y() - metrics.height() / 2 + 1, letter + 6,
                              metrics.height() - 1);
            const bool wrong = state.mark == StopMark::Error || state.mark == StopMark::Signal ||
                               state.icon == StateIcon::Error || state.icon == StateIcon::Deadlocked;
            const QColor colour = wrong           ? m_palette.style(CallStyle::Error)
                                  : state.running ? m_palette.style(CallStyle::Collective)
                                                  : m_palette.faded(m_palette.text, 0.16);
            if (height >= metrics.height() - 2) {
                painter.setRenderHint(QPainter::Antialiasing, true);
                painter.setPen(Qt::NoPen);
                painter.setBrush(colour);
                painter.drawRoundedRect(badge, 3, 3);
                painter.setRenderHint(QPainter::Antialiasing, false);
                painter.setPen(Palette::textOn(colour));
            }
            if (state.icon == StateIcon::None) {
                painter.drawText(badge, Qt::AlignCenter, state.stateLetter);
            } else {
                drawStateIcon(painter, state.icon, QRectF(badge).adjusted(0, 1.5, 0, -1.5), painter.pen().color());
            }
        }
        x += letter + 14;
        painter.setFont(row.focused ? bold : m_font);
        painter.setPen(row.focused ? m_palette.text : m_palette.weakText);
        const QFontMetrics used(painter.font());
        if (role == RowRole::Unfolded) {
            drawFoldMark(painter, QRect(x - 6, line.top(), letter, line.height()), role, m_palette.text);
            x += letter - 4;
        }
        const bool namesKind = role == RowRole::Folded || role == RowRole::Unfolded;
        if (namesKind) {
            painter.setPen(m_palette.text);
        }
        const QString label = namesKind ? rankCountText(folded->alike.ranks.size()) : state.label;
        const int room = frame.labels.width() - x - 6;
        if (room > used.averageCharWidth() * 4) {
            painter.drawText(QRect(x, line.top(), room, line.height()), Qt::AlignLeft | Qt::AlignVCenter,
                             used.elidedText(label, Qt::ElideRight, room));
        }
    }
    painter.restore();
    painter.fillRect(frame.labels.right(), 0, 1, frame.labels.bottom() + 1, m_palette.separator);
}

void FramePainter::paintRuler(QPainter& painter, const FrameLayout& frame, const FrameContent& content,
                              const Geometry& geometry) const {
    if (frame.ruler.isEmpty()) {
        return;
    }
    const QFontMetrics metrics(m_font);
    painter.setFont(m_font);
    painter.fillRect(frame.ruler, m_palette.frame);
    painter.save();
    painter.setClipRect(frame.ruler);
    for (const RulerTick& tick : content.ticks) {
        const int x = frame.ruler.left() + int(tick.pixel);
        painter.fillRect(x, frame.ruler.bottom() - 4, 1, 5, m_palette.weakText);
        painter.setPen(m_palette.weakText);
        if (x + 4 + metrics.horizontalAdvance(tick.label) <= frame.ruler.right()) { // never half a number
            painter.drawText(QPointF(x + 4, frame.ruler.top() + (frame.ruler.height() - metrics.height()) / 2 + metrics.ascent()), tick.label);
        }
    }
    painter.restore();
    // The axis' own name sits over the labels: it never hides a number.
    if (frame.labels.width() > 0) {
        const QString name = content.axis == Axis::Time     ? u"time (approx.)"_s
                             : content.axis == Axis::Events ? u"event number"_s
                                                            : u"logical time"_s;
        painter.setPen(m_palette.weakText);
        painter.drawText(QRect(8, frame.ruler.top(), frame.labels.width() - 14, frame.ruler.height()),
                         Qt::AlignLeft | Qt::AlignVCenter,
                         metrics.elidedText(name, Qt::ElideRight, frame.labels.width() - 14));
    }
    if (!frame.stopNumbers.isEmpty()) {
        painter.fillRect(frame.stopNumbers, m_palette.frame);
        painter.save();
        painter.setClipRect(frame.stopNumbers);
        int taken = frame.stopNumbers.right() + 100;
        // From the newest: where there is no room the older numbers give way.
        for (auto stop = geometry.stops.rbegin(); stop != geometry.stops.rend(); ++stop) {
            if (!stop->rulerX) {
                continue;
            }
            const int x = frame.stopNumbers.left() + *stop->rulerX;
            const QString text = u'#' + QString::number(stop->number);
            const int width = metrics.horizontalAdvance(text);
            const int left =
                std::clamp(x - width / 2, frame.stopNumbers.left() + 2,
                           std::max(frame.stopNumbers.left() + 2, frame.stopNumbers.right() - width - 2));
            painter.fillRect(x, frame.stopNumbers.bottom() - 2, 1, 3, m_palette.stop);
            if (left + width + 4 <= taken) {
                painter.setPen(m_palette.text);
                painter.drawText(QPointF(left, frame.stopNumbers.top() + metrics.ascent() - 1), text);
                taken = left;
            }
        }
        painter.restore();
        if (frame.labels.width() > 0) {
            painter.setPen(m_palette.weakText);
            painter.drawText(
                QRect(8, frame.stopNumbers.top() - 1, frame.labels.width() - 14, frame.stopNumbers.height()),
                Qt::AlignLeft | Qt::AlignVCenter, u"stops"_s);
        }
    }
    const int bottom = frame.plot.top() - 1;
    painter.fillRect(0, bottom, frame.plot.right() + 1, 1, m_palette.separator);
}

void FramePainter::paintIterations(QPainter& painter, const FrameLayout& frame, const IterationRuler& ruler) const {
    const QRect& area = frame.iterations;
    const QFontMetrics metrics(m_font);
    const auto band = [&](const IterationRuler::Span& span) {
        return QRectF(area.left() + span.left, area.top(), span.right - span.left, area.height() - 1) & area;
    };
    painter.setFont(m_font);
    painter.fillRect(area, m_palette.frame);
    painter.fillRect(band(ruler.loop), m_palette.faded(m_palette.selection, 0.14));
    for (const IterationRuler::Span& span : ruler.differing) {
        painter.fillRect(band(span), m_palette.faded(m_palette.future, 0.3));
        painter.fillRect(band(span).adjusted(0, area.height() - 4, 0, 0), m_palette.future);
    }
    painter.setPen(m_palette.text);
    for (const RulerTick& tick : ruler.ticks) {
        const int x = area.left() + int(tick.pixel);
        painter.fillRect(QRect(x, area.top(), 1, area.height()) & area, m_palette.weakText);
        if (x + 4 + metrics.horizontalAdvance(tick.label) <= area.right()) {
            painter.drawText(x + 4, area.top() + metrics.ascent(), tick.label);
        }
    }
    const QRect name(8, area.top(), frame.labels.width() - 14, area.height());
    painter.setPen(m_palette.weakText);
    painter.drawText(
        name, Qt::AlignLeft | Qt::AlignVCenter,
        metrics.elidedText((ruler.showsTimeSteps ? u"time step (rank %1)"_s : u"iteration (rank %1)"_s)
                               .arg(rankText(ruler.rank)),
                           Qt::ElideRight, name.width()));
}

void FramePainter::paintStateKey(QPainter& painter, const QRect& area) const {
    constexpr std::array kShown{CallStyle::Send, CallStyle::Receive, CallStyle::Wait, CallStyle::Collective};
    constexpr int kSwatch = 9;
    const auto widthOf = [&](CallStyle state) { return painter.fontMetrics().horizontalAdvance(stateName(state)) + kSwatch + 12; };
    int x = area.right();
    for (const CallStyle state : kShown) {
        x -= widthOf(state);
    }
    if (x < area.left()) {
        return;
    }
    for (const CallStyle state : kShown) {
        painter.fillRect(x, area.center().y() - kSwatch / 2, kSwatch, kSwatch, m_palette.style(state));
        painter.drawText(QRect(x + kSwatch + 3, area.top(), widthOf(state), area.height()), Qt::AlignVCenter, stateName(state));
        x += widthOf(state);
    }
}

void FramePainter::paintOverview(QPainter& painter, const FrameLayout& frame, const Geometry& geometry,
                                 const QImage& overview) const {
    if (frame.overview.isEmpty()) {
        return;
    }
    const QRect inner = frame.overview.adjusted(0, 0, 0, -1);
    painter.fillRect(frame.overview, m_palette.frame);
    painter.drawImage(inner.topLeft(), overview);
    painter.fillRect(frame.overview.left(), frame.overview.bottom(), frame.overview.width(), 1,
                     m_palette.separator);
    if (frame.labels.width() > 0) {
        painter.setFont(m_font);
        painter.setPen(m_palette.weakText);
        painter.drawText(QRect(8, frame.overview.top(), frame.labels.width() - 14, frame.overview.height()),
                         Qt::AlignLeft | Qt::AlignVCenter,
                         std::ranges::any_of(geometry.rows, &RowMarks::isPartial) ? u"loaded events"_s : u"whole run"_s);
    }
}

void FramePainter::paintLens(QPainter& painter, const QRect& area, const Lens& lens) const {
    QColor shade = m_palette.background;
    shade.setAlphaF(0.62F);
    const QRectF left(area.left(), area.top(), lens.left, area.height() - 1);
    const QRectF right(area.left() + lens.right, area.top(), area.width() - lens.right, area.height() - 1);
    painter.fillRect(left, shade);
    painter.fillRect(right, shade);
    painter.setPen(QPen(m_palette.selection, 1.5));
    painter.setBrush(Qt::NoBrush);
    painter.drawRect(QRectF(area.left() + lens.left + 0.75, area.top() + 0.75,
                            std::max(1.0, lens.right - lens.left - 1.5), area.height() - 2.5));
}

} // namespace stopline::viewer
