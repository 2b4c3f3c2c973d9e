#include "app/panels/status/folded_tiles.h"

#include "app/script/rank_icon.h"
#include "app/script/text.h"
#include "app/widgets/theme.h"
#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/model/describe/words.h"
#include "viewer/model/rank_folding.h"
#include "viewer/paint/fold_mark.h"
#include "viewer/paint/state_icon.h"

#include <QPainter>
#include <QPalette>

#include <algorithm>

namespace stopline::app {

using namespace replay;
using viewer::RowRole;

namespace {

constexpr int kTileGap = 4;
constexpr int kTilePadding = 5;

QString callOrFunction(const RankView& view) {
    return view.callName.isEmpty() ? shortFunction(view.location.function)
                                   : QString(view.callName).remove(QStringLiteral("MPI_"));
}

bool hasFocus(const Focus& focus, std::span<const int> ranks) {
    return focus.all() || std::ranges::all_of(ranks, [&](int rank) {
               return focus.rank == RankId{rank} || std::ranges::binary_search(focus.group, RankId{rank});
           });
}

} // namespace

FoldedTiles::FoldedTiles(std::shared_ptr<const viewer::RowOrder> order, QVector<RankView> views,
                         const QRect& area, const QFont& font)
    : m_order(std::move(order)), m_views(std::move(views)), m_font(font), m_bold(font),
      m_omitted(int(m_views.size())) {
    STOPLINE_ASSERT(m_order->foldedJobSize() == m_views.size(), "each rank has a view");
    m_bold.setBold(true);
    const int line = QFontMetrics(font).height();
    const int height = std::max(line, (area.height() - kTileGap) / 2);
    QPoint next = area.topLeft();
    const auto place = [&](Tile tile, int width, int gap) {
        if (next.x() > area.left() && next.x() + width > area.right() + 1) {
            next = {area.left(), next.y() + height + kTileGap};
        }
        tile.rect = QRect(next, QSize(std::min(width, area.width()), height));
        next.rx() += width + gap;
        if (!area.contains(tile.rect)) {
            return false;
        }
        m_omitted -= int(ranksOf(tile).size());
        m_tiles.push_back(std::move(tile));
        return true;
    };
    for (const bool ofMembers : {false, true}) {
        for (const viewer::RankRow& row : m_order->rows()) {
            if ((row.role == RowRole::Member) != ofMembers) {
                continue;
            }
            Tile tile = tileOf(row);
            const int width = widthOf(tile);
            if (!place(std::move(tile), width, ofMembers ? 2 : kTileGap)) {
                return;
            }
        }
    }
}

std::span<const int> FoldedTiles::ranksOf(const Tile& tile) {
    return tile.row->role == RowRole::Folded ? std::span(tile.row->alike.ranks)
                                             : std::span(&tile.row->rank, 1);
}

FoldedTiles::Tile FoldedTiles::tileOf(const viewer::RankRow& row) const {
    const RankView& first = m_views.at(row.rank);
    Tile tile{.rect = {},
              .row = &row,
              .title = row.alike.ranks.empty() ? rankText(RankId{row.rank})
                                               : viewer::rankCountText(row.alike.ranks.size()),
              .call = row.role == RowRole::Member ? QString() : callOrFunction(first),
              .icon = rankIcon(first)};
    // The strip also follows ranks that run, so it can know more than the folding did.
    for (const int rank : row.alike.ranks) {
        const RankView& view = m_views.at(rank);
        if (rankIcon(view) != tile.icon) {
            tile.icon = viewer::StateIcon::None;
        }
        if (view.callName != first.callName ||
            (view.callName.isEmpty() && view.location.function != first.location.function)) {
            tile.call.clear();
        }
    }
    return tile;
}

int FoldedTiles::widthOf(const Tile& tile) const {
    constexpr int kLongestCall = 16; // characters
    const QFontMetrics metrics(m_font);
    if (tile.row->role == RowRole::Member) {
        return metrics.horizontalAdvance(tile.title) + kTilePadding;
    }
    const int symbols = tile.row->alike.ranks.empty() ? 1 : 2;
    const int call =
        std::min(metrics.horizontalAdvance(tile.call), kLongestCall * metrics.averageCharWidth());
    return QFontMetrics(m_bold).horizontalAdvance(tile.title) + symbols * metrics.height() + call +
           3 * kTilePadding;
}

const FoldedTiles::Tile* FoldedTiles::at(const QPoint& point) const {
    const auto tile =
        std::ranges::find_if(m_tiles, [&](const Tile& one) { return one.rect.contains(point); });
    return tile != m_tiles.end() ? &*tile : nullptr;
}

const FoldedTiles::Tile* FoldedTiles::of(int rank) const {
    if (rank < 0 || rank >= m_views.size()) {
        return nullptr;
    }
    const auto tile =
        std::ranges::find(m_tiles, &m_order->rows().at(std::size_t(m_order->slotOf(rank))), &Tile::row);
    return tile != m_tiles.end() ? &*tile : nullptr;
}

void FoldedTiles::paint(QPainter& painter, const QPalette& palette, RankId shown, const Focus& focus) const {
    const bool dark = isDark(palette);
    painter.setRenderHint(QPainter::Antialiasing);
    for (const Tile& tile : m_tiles) {
        const RankView& first = m_views.at(tile.row->rank);
        const bool isMixed = tile.icon != rankIcon(first);
        const QColor colour = isMixed ? palette.color(QPalette::Mid) : stateColour(first, dark);
        const bool inFocus = hasFocus(focus, ranksOf(tile));
        QColor fill = tile.row->role == RowRole::Odd ? accent(Accent::Orange, dark) : colour;
        fill.setAlphaF(inFocus ? 0.3F : 0.08F);
        painter.setBrush(fill);
        if (first.silent && !isMixed) {
            painter.setPen(QPen(accent(Accent::Red, dark), 2));
        } else if (tile.row->alike.ranks.empty() && first.rank == shown) {
            painter.setPen(QPen(colour, 2));
        } else {
            painter.setPen(Qt::NoPen);
        }
        painter.drawRoundedRect(tile.rect, 5, 5);
        painter.setPen(palette.color(inFocus ? QPalette::Text : QPalette::PlaceholderText));
        paintText(painter, tile);
    }
}

void FoldedTiles::paintText(QPainter& painter, const Tile& tile) const {
    painter.setFont(m_font);
    if (tile.row->role == RowRole::Member) {
        painter.drawText(tile.rect, Qt::AlignCenter, tile.title);
        return;
    }
    const QFontMetrics metrics(m_font);
    const QColor colour = painter.pen().color();
    QRect rest = tile.rect.adjusted(kTilePadding, 0, 0, 0);
    const auto take = [&rest](int width) {
        const QRect taken(rest.topLeft(), QSize(width, rest.height()));
        rest.setLeft(rest.left() + width);
        return taken;
    };
    if (!tile.row->alike.ranks.empty()) {
        viewer::drawFoldMark(painter, take(metrics.height()), tile.row->role, colour);
    }
    painter.setFont(m_bold);
    painter.drawText(take(QFontMetrics(m_bold).horizontalAdvance(tile.title) + 2), Qt::AlignVCenter,
                     tile.title);
    viewer::drawStateIcon(painter, tile.icon, take(metrics.height()).adjusted(2, 0, -2, 0), colour);
    painter.setFont(m_font);
    painter.drawText(rest, Qt::AlignVCenter, metrics.elidedText(tile.call, Qt::ElideRight, rest.width()));
}

} // namespace stopline::app
