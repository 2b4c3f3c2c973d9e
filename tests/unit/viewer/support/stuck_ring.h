// A large job with one odd rank, for the tests of folded rows.
#pragma once

#include "tests/unit/viewer/support/synthetic.h"
#include "viewer/model/row_order.h"

#include <QStringList>

namespace stopline::viewer::test {

/// After two steps of a ring, rank `odd` waits for a message from `awaited`, and the others wait in a
/// barrier.
inline Story stuckRing(int ranks, int odd, int awaited) {
    constexpr TimeNs kEnd = 200'000;
    Story story = haloStory(ranks, 2);
    for (int rank = 0; rank < ranks; ++rank) {
        if (rank == odd) {
            story.recvOpen(rank, awaited, 9, kEnd);
        } else {
            story.collectiveOpen(rank, trace::FunctionId::Barrier, kNoPeer, kEnd);
        }
    }
    return story;
}

/// Each rank is paused at its last event.
inline std::vector<RowState> pausedRows(const replay::Timeline& timeline) {
    std::vector<RowState> rows(std::size_t(timeline.rankCount()));
    for (int rank = 0; RowState & row : rows) {
        const EventIndex last = timeline.lastEvent(RankId{rank});
        row.place = {last, timeline.isBegin(RankId{rank++}, last)};
        row.mark = StopMark::Pause;
        row.icon = StateIcon::Paused;
    }
    return rows;
}

/// Returns a text such as "odd 7, partner 3, 0, folded 1 (97)". It leaves out the members of unfolded rows.
inline std::string rowsText(const RowOrder& order) {
    constexpr std::array kRoles{"", "odd ", "partner ", "folded ", "unfolded "};
    QStringList parts;
    for (const RankRow& row : order.rows()) {
        if (row.role != RowRole::Member) {
            parts << QLatin1StringView(kRoles.at(std::size_t(row.role))) + QString::number(row.rank);
        }
        if (!row.alike.ranks.empty()) {
            parts.last() += QStringLiteral(" (%1)").arg(row.alike.ranks.size());
        }
    }
    return parts.join(QStringLiteral(", ")).toStdString();
}

} // namespace stopline::viewer::test
