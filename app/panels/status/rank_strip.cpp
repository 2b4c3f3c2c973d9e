#include "app/panels/status/rank_strip.h"

#include "app/script/rank_icon.h"
#include "app/script/text.h"
#include "app/widgets/theme.h"
#include "replay/model/describe/words.h"
#include "viewer/model/rank_folding.h"
#include "viewer/paint/state_icon.h"

#include <QHelpEvent>
#include <QMap>
#include <QMouseEvent>
#include <QPainter>
#include <QPalette>
#include <QPen>
#include <QRect>
#include <QToolTip>

#include <algorithm>

namespace stopline::app {

using namespace replay;

namespace {
constexpr int kMargin = 8;
constexpr int kEdge = 4;            ///< above and below the tiles
constexpr int kRanksInOneRow = 16;  ///< more make the strip higher
constexpr int kSmallestWithIcon = 9; ///< pixels

/// Views with the same facts have the same text in the summary.
auto stateFacts(const RankView& view) {
    return std::tuple_cat(std::tie(view.phase, view.why, view.detail, view.callName, view.insideMpi, view.place.inside,
                                   view.silent, view.deadlocked, view.past, view.untraced, view.exitCode, view.exitSignal,
                                   view.endedWithJob, view.signalName),
                          std::tuple(view.place.event.value() == 0));
}
} // namespace

RankStrip::RankStrip(QWidget* parent) : QWidget(parent) {
    setSizePolicy(QSizePolicy::Expanding, QSizePolicy::Fixed);
    setMouseTracking(false);
    setAccessibleName(tr("Ranks"));
}

QSize RankStrip::sizeHint() const {
    return {800, fontMetrics().height() * (m_content.ranks.size() > kRanksInOneRow ? 4 : 2) + 2 * kEdge + 4};
}

QSize RankStrip::minimumSizeHint() const {
    return {360, sizeHint().height()};
}

void RankStrip::setContent(Content content) {
    const bool sameCount = content.ranks.size() == m_content.ranks.size();
    m_content = std::move(content);
    if (!sameCount) {
        updateGeometry();
    }
    layoutTiles();
    setAccessibleDescription(summary());
    update();
}

QString RankStrip::shortState(const RankView& view) {
    if (view.phase != RankPhase::Stopped || view.silent) {
        return liveStateText(view);
    }
    switch (view.why) {
    case StopWhy::MpiError:
        return tr("stopped by an MPI error");
    case StopWhy::Abort:
        return tr("aborts the job");
    case StopWhy::ExitNoFinalize:
        return tr("exits without MPI_Finalize");
    case StopWhy::Step:
    case StopWhy::Stopline:
    case StopWhy::RolledBack:
    case StopWhy::Forwarded:
        return view.past ? tr("in the past") : tr("stopped");
    default:
        return liveStateText(view);
    }
}

QString RankStrip::summary() const {
    QMap<QString, int> counts;
    const RankView* counted = nullptr;
    int* count = nullptr;
    for (const RankView& view : m_content.ranks) {
        // Most neighbours in a large job are in the same state, and its text is slow to make.
        if (counted != nullptr && stateFacts(view) == stateFacts(*counted)) {
            ++*count;
            continue;
        }
        const bool inCall = view.phase == RankPhase::Stopped && view.why == StopWhy::Paused &&
                            view.insideMpi && !view.callName.isEmpty();
        counted = &view;
        count = &counts[view.phase == RankPhase::Running || view.silent ? liveStateText(view)
                        : inCall                                        ? tr("paused in %1").arg(view.callName)
                                                                        : stateText(view)];
        ++*count;
    }
    QVector<QPair<int, QString>> sorted;
    for (auto it = counts.cbegin(); it != counts.cend(); ++it) {
        sorted.append({it.value(), it.key()});
    }
    std::stable_sort(sorted.begin(), sorted.end(),
                     [](const auto& a, const auto& b) { return a.first > b.first; });
    QStringList parts;
    for (const auto& [ranks, state] : sorted) {
        parts << QStringLiteral("%1 %2").arg(ranks).arg(state);
    }
    return parts.join(QStringLiteral("   "));
}

QString RankStrip::heading() const {
    const int omitted = m_folded ? m_folded->omittedRanks() : 0;
    const QString ranks = omitted > 0 ? tr("%1 ranks (%2 only in the diagram)").arg(m_content.ranks.size()).arg(omitted)
                                      : tr("%1 ranks").arg(m_content.ranks.size());
    return tr("%1:  %2").arg(ranks, accessibleDescription());
}

void RankStrip::resizeEvent(QResizeEvent*) {
    layoutTiles();
}

/// The largest tiles with which all ranks fit into the space right of the shown rank's block.
void RankStrip::layoutTiles() {
    const int left = std::clamp(width() / 3, 250, 520);
    const int line = fontMetrics().height();
    m_tileArea = QRect(left, kEdge, qMax(60, width() - left - kMargin), height() - 2 * kEdge - 1);
    const int count = static_cast<int>(m_content.ranks.size());
    m_folded.reset();
    if (count == 0) {
        return;
    }
    if (count <= kDetailedRanks) {
        m_gap = 4;
        const int rows = count > kRanksInOneRow || count * (line * 2 + m_gap) > m_tileArea.width() ? 2 : 1;
        m_columns = (count + rows - 1) / rows;
        const int width = qMin(line * 12, (m_tileArea.width() + m_gap) / m_columns - m_gap);
        m_tile = QSize(qMax(8, width), (m_tileArea.height() + m_gap) / rows - m_gap);
        return;
    }
    m_tileArea.setTop(kEdge + line + 2); // the counts stand above
    if (m_content.folds && m_content.folds->foldedJobSize() == count) {
        m_folded.emplace(m_content.folds, m_content.ranks, m_tileArea, font());
        return;
    }
    m_gap = 2;
    for (int size = line + 6; size >= 3; --size) {
        m_gap = size > 8 ? 2 : 1;
        m_columns = qMax(1, (m_tileArea.width() + m_gap) / (size + m_gap));
        const int rows = (count + m_columns - 1) / m_columns;
        m_columns = (count + rows - 1) / rows; // rows of the same length, not one with a few left over
        m_tile = QSize(size, size);
        if (rows * (size + m_gap) - m_gap <= m_tileArea.height()) {
            return;
        }
    }
}

QRect RankStrip::tileRect(int index) const {
    if (index < 0 || index >= m_content.ranks.size()) {
        return {};
    }
    if (m_folded) {
        const FoldedTiles::Tile* tile = m_folded->of(index);
        return tile != nullptr ? tile->rect : QRect();
    }
    const QPoint at(m_tileArea.left() + (index % m_columns) * (m_tile.width() + m_gap),
                    m_tileArea.top() + (index / m_columns) * (m_tile.height() + m_gap));
    return {at, m_tile};
}

const viewer::RankKind* RankStrip::kindAt(const QPoint& pos) const {
    const FoldedTiles::Tile* tile = m_folded ? m_folded->at(pos) : nullptr;
    return tile != nullptr && !tile->row->alike.ranks.empty() ? &tile->row->alike : nullptr;
}

int RankStrip::rankAt(const QPoint& pos) const {
    if (m_folded) {
        const FoldedTiles::Tile* tile = m_folded->at(pos);
        return tile != nullptr ? tile->row->rank : -1;
    }
    for (int i = 0; i < m_content.ranks.size(); ++i) {
        if (tileRect(i).contains(pos)) {
            return i;
        }
    }
    return -1;
}

void RankStrip::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    const QPalette& p = palette();
    painter.fillRect(rect(), p.color(QPalette::Base));
    painter.fillRect(0, height() - 1, width(), 1, p.color(QPalette::Mid));
    if (m_content.ranks.isEmpty()) {
        painter.setPen(p.color(QPalette::PlaceholderText));
        painter.drawText(rect().adjusted(2 * kMargin, 0, -kMargin, 0), Qt::AlignVCenter | Qt::TextWordWrap,
                         m_content.notice);
        return;
    }
    paintShownRank(painter, QRect(kMargin, 0, m_tileArea.left() - 2 * kMargin, height() - 1));
    paintTiles(painter);
}

void RankStrip::paintShownRank(QPainter& painter, const QRect& area) const {
    const int shown = m_content.shown.value();
    if (shown < 0 || shown >= m_content.ranks.size()) {
        return;
    }
    const RankView& view = m_content.ranks.at(shown);
    const QPalette& p = palette();
    const QColor colour = stateColour(view, isDark(p));

    QFont big = font();
    big.setPointSizeF(big.pointSizeF() * 1.6);
    big.setBold(true);
    const QString number = rankText(RankId{shown});
    const int badgeWidth = qMax(QFontMetrics(big).horizontalAdvance(number) + 16, area.height() - 2 * kEdge);
    const QRect badge(area.left(), area.top() + kEdge, badgeWidth, area.height() - 2 * kEdge);
    painter.setRenderHint(QPainter::Antialiasing);
    painter.setPen(Qt::NoPen);
    painter.setBrush(colour);
    painter.drawRoundedRect(badge, 6, 6);
    painter.setPen(textOn(colour));
    painter.setFont(big);
    painter.drawText(badge, Qt::AlignCenter, number);

    const int x = badge.right() + 12;
    const int width = area.right() - x;
    const int line = fontMetrics().height();
    const int y = area.top() + area.height() / 2 - line;
    QFont bold = font();
    bold.setBold(true);
    const auto text = [&](const QFont& f, const QColor& c, const QString& words, const QRect& room) {
        painter.setFont(f);
        painter.setPen(c);
        QRect used;
        painter.drawText(room, Qt::AlignVCenter | Qt::TextSingleLine,
                         QFontMetrics(f).elidedText(words, Qt::ElideRight, room.width()), &used);
        return used.width();
    };
    const int state = text(
        bold, p.color(QPalette::Text),
        tr("Rank %1  %2")
            .arg(view.host.isEmpty() ? number : tr("%1 on %2").arg(number, view.host.section(u'.', 0, 0)),
                 shortState(view)),
        QRect(x, y, width, line));
    QString where = locationText(view.location);
    if (const QString function = shortFunction(view.location.function); !function.isEmpty()) {
        where = where.isEmpty() ? function : tr("%1  in %2").arg(where, function);
    }
    // The place goes beside the state if the second line is taken.
    const QRect second(x, y + line + 1, width, line);
    text(font(), p.color(QPalette::Text), where, second);
    text(font(), p.color(QPalette::PlaceholderText), m_content.place,
         where.isEmpty() ? second : QRect(x + state + kMargin, y, qMax(0, width - state - kMargin), line));
}

void RankStrip::paintTiles(QPainter& painter) const {
    const QPalette& p = palette();
    const bool dark = isDark(p);
    const bool detailed = m_content.ranks.size() <= kDetailedRanks;
    if (!detailed) {
        painter.setFont(font());
        painter.setPen(p.color(QPalette::Text));
        const QString text = heading();
        const QRect area(m_tileArea.left(), kEdge - 1, m_tileArea.width(), fontMetrics().height() + 2);
        painter.drawText(area, Qt::AlignVCenter,
                         fontMetrics().elidedText(text, Qt::ElideRight, area.width()));
    }
    if (m_folded) {
        m_folded->paint(painter, p, m_content.shown, m_content.focus);
        return;
    }
    for (int i = 0; i < m_content.ranks.size() && tileRect(i).top() < height(); ++i) {
        const RankView& view = m_content.ranks.at(i);
        const QRect tile = tileRect(i);
        const QColor colour = stateColour(view, dark);
        const bool shown = m_content.shown.value() == i;
        const bool inFocus = m_content.focus.contains(RankId{i});
        painter.setRenderHint(QPainter::Antialiasing, detailed);
        painter.setPen(Qt::NoPen);
        QColor fill = colour;
        if (!inFocus) {
            fill.setAlphaF(0.38F); // outside the focus: Continue and Step leave it alone
        }
        if (detailed) {
            fill.setAlphaF(inFocus ? 0.3F : 0.08F);
        }
        painter.setBrush(fill);
        if (detailed) {
            painter.drawRoundedRect(tile, 5, 5);
            paintTile(painter, i);
        } else {
            painter.drawRect(tile);
            if (tile.height() >= kSmallestWithIcon) {
                viewer::drawStateIcon(painter, rankIcon(view), tile.adjusted(2, 2, -2, -2),
                                      inFocus ? textOn(colour) : p.color(QPalette::Text));
            }
        }
        if (view.silent) {
            painter.setBrush(Qt::NoBrush);
            painter.setPen(QPen(accent(Accent::Red, dark), detailed ? 3 : 2));
            painter.drawRect(tile.adjusted(1, 1, -1, -1));
        }
        if (shown) {
            painter.setRenderHint(QPainter::Antialiasing);
            painter.setBrush(Qt::NoBrush);
            painter.setPen(QPen(detailed ? colour : p.color(QPalette::Text), 2));
            painter.drawRoundedRect(QRectF(tile).adjusted(-1.5, -1.5, 1.5, 1.5), detailed ? 6 : 2,
                                    detailed ? 6 : 2);
        }
    }
}

/// Number and icon, and as far as there is room the event number and the call.
void RankStrip::paintTile(QPainter& painter, int rank) const {
    const RankView& view = m_content.ranks.at(rank);
    const QRect tile = tileRect(rank);
    const bool inFocus = m_content.focus.contains(RankId{rank});
    const QPalette& p = palette();
    painter.setPen(p.color(inFocus ? QPalette::Text : QPalette::PlaceholderText));
    const QRect inner = tile.adjusted(5, 1, -5, -1);
    const int line = fontMetrics().height();
    const bool twoLines = inner.height() >= 2 * line;
    const QRect first(inner.left(), twoLines ? inner.top() : inner.center().y() - line / 2 + 1, inner.width(), line);
    const int side = qMin(line - 3, inner.width() / 2);
    QFont bold = font();
    bold.setBold(true);
    painter.setFont(bold);
    QRect number;
    painter.drawText(first, Qt::AlignLeft | Qt::TextDontClip, rankText(RankId{rank}), &number);
    viewer::drawStateIcon(painter, rankIcon(view), QRect(first.right() - side + 2, first.top() + 1, side, line - 1),
                          painter.pen().color());
    if (!twoLines) {
        return;
    }
    painter.setFont(font());
    QString call = view.callName;
    call.remove(QStringLiteral("MPI_"));
    if (call.isEmpty()) {
        call = shortFunction(view.location.function);
    }
    painter.drawText(inner, Qt::AlignLeft | Qt::AlignBottom,
                     fontMetrics().elidedText(call, Qt::ElideRight, inner.width()));
    const QRect middle = first.adjusted(number.width() + 6, 0, -side - 3, 0);
    QString count = eventCountText(view.place.event);
    for (int digits = 3; digits > 0 && fontMetrics().horizontalAdvance(count) > middle.width(); --digits) {
        count = shortCountText(view.place.event.value(), digits);
    }
    if (const QString named = tr("event %1").arg(count); fontMetrics().horizontalAdvance(named) <= middle.width()) {
        count = named;
    }
    // The count shows that a rank gets on.
    if (view.phase == RankPhase::Running && view.place.event.value() > 0 &&
        fontMetrics().horizontalAdvance(count) <= middle.width()) {
        painter.drawText(middle, Qt::AlignRight, count);
    }
}

/// Whom the focus is on after a click with Ctrl (adds or takes away) or Shift (from the shown rank to this
/// one).
Focus RankStrip::focusWith(int rank, Qt::KeyboardModifiers modifiers) const {
    const Focus& now = m_content.focus;
    const int shown = m_content.shown.value();
    QVector<RankId> chosen;
    if (modifiers.testFlag(Qt::ShiftModifier)) {
        for (int i = qMin(shown, rank); i <= qMax(shown, rank); ++i) {
            chosen << RankId{i};
        }
    } else {
        // From all ranks, the shown one is the first of the chosen ones.
        chosen = now.rank    ? QVector<RankId>{*now.rank}
                 : now.all() ? QVector<RankId>{m_content.shown}
                             : now.group;
        if (chosen.contains(RankId{rank}) && chosen.size() > 1) {
            chosen.removeAll(RankId{rank});
        } else {
            chosen << RankId{rank};
        }
    }
    const Focus focus = Focus::of(chosen);
    return focus.group.size() == m_content.ranks.size() ? Focus{} : focus;
}

void RankStrip::mousePressEvent(QMouseEvent* event) {
    const int rank = rankAt(event->position().toPoint());
    if (rank < 0 || event->button() != Qt::LeftButton) {
        return;
    }
    const viewer::RankKind* kind = kindAt(event->position().toPoint());
    const bool choosesFocus = event->modifiers().testAnyFlags(Qt::ControlModifier | Qt::ShiftModifier);
    if (kind != nullptr && choosesFocus) {
        QVector<RankId> ranks;
        std::ranges::transform(kind->ranks, std::back_inserter(ranks), [](int one) { return RankId{one}; });
        emit focusWanted(Focus::of(ranks));
    } else if (kind != nullptr) {
        emit foldToggled(RankId{rank});
    } else if (choosesFocus) {
        emit focusWanted(focusWith(rank, event->modifiers()));
    } else {
        emit rankChosen(RankId{rank});
    }
}

void RankStrip::mouseDoubleClickEvent(QMouseEvent* event) {
    const int rank = rankAt(event->position().toPoint());
    if (event->modifiers() & (Qt::ControlModifier | Qt::ShiftModifier) || kindAt(event->position().toPoint()) != nullptr) {
        mousePressEvent(event); // a quick second one adds or takes away like any other
    } else if (rank >= 0 && event->button() == Qt::LeftButton) {
        emit rankFocused(RankId{rank});
    }
}

bool RankStrip::event(QEvent* event) {
    if (event->type() != QEvent::ToolTip) {
        return QWidget::event(event);
    }
    auto* help = static_cast<QHelpEvent*>(event);
    // The block of the shown rank, like its tile, has room for short names only.
    const bool block = help->pos().x() < m_tileArea.left() - kMargin;
    const int rank = block ? m_content.shown.value() : rankAt(help->pos());
    if (rank < 0 || rank >= m_content.ranks.size()) {
        QToolTip::hideText();
        return true;
    }
    if (const viewer::RankKind* kind = kindAt(help->pos())) {
        QToolTip::showText(help->globalPos(),
                           viewer::likenessText(*kind) + tr("\nClick to unfold or fold them. Ctrl+click gives them the focus."),
                           this, tileRect(rank));
        return true;
    }
    const RankView& view = m_content.ranks.at(rank);
    QString text = tr("Rank %1: %2").arg(rankText(RankId{rank})).arg(liveStateText(view));
    if (view.place.event.value() > 0) {
        text += tr(", event %1").arg(eventCountText(view.place.event));
    } else if (view.phase == RankPhase::Stopped) {
        text += tr(", before MPI_Init");
    }
    if (view.location.known()) {
        text +=
            QStringLiteral("\n") + locationText(view.location) + QStringLiteral(" ") + view.location.function;
    }
    if (!view.callName.isEmpty()) {
        text += QStringLiteral("\n") + view.callName;
    }
    if (!view.host.isEmpty()) {
        text += tr("\nHost: %1").arg(view.host);
    }
    if (!block) {
        text += QStringLiteral("\n") + tr("Click to show this rank, double-click to focus it. Ctrl+click or Shift+click "
                                          "selects several ranks.");
    }
    const QRect area = block ? QRect(0, 0, m_tileArea.left() - kMargin, height()) : tileRect(rank);
    QToolTip::showText(help->globalPos(), text, this, area);
    return true;
}

} // namespace stopline::app
