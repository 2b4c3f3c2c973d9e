#include "viewer/model/rank_folding.h"

#include "replay/model/describe/words.h"
#include "viewer/model/ruler.h"

#include <algorithm>

using namespace Qt::StringLiterals;

namespace stopline::viewer {

namespace {

/// The ranks of a kind that has at most this many are odd.
constexpr std::size_t kFewRanks = 3;
// The leading rows must fit into a diagram of the usual height.
constexpr std::size_t kMostOddRanks = 6;
constexpr std::size_t kMostPartners = 4;
constexpr std::size_t kMostRevealed = 4;

/// Appends rows for the other ends of the last messages of the ranks in `rows`. The latest ones come first.
void addPartners(const replay::Timeline& timeline, std::span<const RowState> states,
                 std::vector<RankRow>& rows) {
    const std::size_t leaders = rows.size();
    for (std::uint32_t back = 0; back < kComparedCalls; ++back) {
        for (std::size_t leader = 0; leader < leaders; ++leader) {
            const RankId rank{rows[leader].rank};
            const std::optional<EventIndex> event = comparedEvent(timeline, states, rank.value());
            const std::optional<replay::CallRef> last = event ? timeline.callAt(rank, *event) : std::nullopt;
            if (!last || last->call.value() < back) {
                continue;
            }
            for (const auto index :
                 timeline.messagesOf({rank, replay::CallIndex{last->call.value() - back}})) {
                const replay::Message message = timeline.messages()[index.value()];
                const int partner = (message.sender == rank ? message.receiver : message.sender).value();
                if (rows.size() < leaders + kMostPartners && partner >= 0 && partner < std::ssize(states) &&
                    !std::ranges::contains(rows, partner, &RankRow::rank)) {
                    rows.push_back({.rank = partner, .role = RowRole::Partner});
                }
            }
        }
    }
}

void addRowsOfKind(RankKind kind, bool isUnfolded, std::vector<RankRow>& rows) {
    const std::vector<int> ranks = kind.ranks;
    if (ranks.size() == 1) {
        rows.push_back({.rank = ranks.front()});
    } else if (!ranks.empty()) {
        rows.push_back({.rank = ranks.front(),
                        .role = isUnfolded ? RowRole::Unfolded : RowRole::Folded,
                        .alike = std::move(kind)});
    }
    for (std::size_t i = 1; isUnfolded && i < ranks.size(); ++i) {
        rows.push_back({.rank = ranks[i], .role = RowRole::Member});
    }
}

} // namespace

bool RankFolding::update(const replay::Timeline& timeline, std::span<const RowState> states,
                         replay::Deadline deadline) {
    if (std::ssize(states) <= kMostUnfoldedRanks) {
        m_ranks = 0;
        m_order.reset();
        return true;
    }
    std::optional<std::vector<RankKind>> kinds = m_sorter.sort(timeline, states, deadline);
    if (!kinds) {
        return false;
    }
    m_ranks = int(states.size());
    m_kinds = std::move(*kinds);
    chooseLeadingRows(timeline, states);
    arrange();
    return true;
}

void RankFolding::chooseLeadingRows(const replay::Timeline& timeline, std::span<const RowState> states) {
    m_oddRows.clear();
    for (const RankKind& kind : m_kinds) {
        // Of many ranks that have failed alike, one example is enough.
        if (kind.ranks.size() <= kFewRanks && m_oddRows.size() + kind.ranks.size() <= kMostOddRanks) {
            for (const int rank : kind.ranks) {
                m_oddRows.push_back({.rank = rank, .role = RowRole::Odd});
            }
        } else if (kind.hasFailed && m_oddRows.size() < kMostOddRanks) {
            m_oddRows.push_back({.rank = kind.ranks.front(), .role = RowRole::Odd});
        }
    }
    addPartners(timeline, states, m_oddRows);
    m_shownRows.clear();
    if (m_shown && m_shown->value() >= 0 && m_shown->value() < m_ranks) {
        m_shownRows.push_back({.rank = m_shown->value()});
        // Further rows would distract from the odd ranks.
        if (m_oddRows.empty()) {
            addPartners(timeline, states, m_shownRows);
        }
    }
}

void RankFolding::setMarked(std::vector<int> ranks) {
    m_marked = std::move(ranks);
    arrange();
}

void RankFolding::reveal(int rank) {
    if (!m_order || m_order->rowOf(rank) != nullptr) {
        return;
    }
    if (m_revealed.size() == kMostRevealed) {
        m_revealed.erase(m_revealed.begin());
    }
    m_revealed.push_back(rank);
    arrange();
}

void RankFolding::toggle(int rank) {
    const auto kind = std::ranges::find_if(
        m_kinds, [rank](const RankKind& one) { return std::ranges::binary_search(one.ranks, rank); });
    if (kind == m_kinds.end()) {
        return;
    }
    if (std::erase_if(m_unfolded, [&](int one) { return std::ranges::binary_search(kind->ranks, one); }) ==
        0) {
        m_unfolded.push_back(rank);
    }
    arrange();
}

bool RankFolding::isUnfolded(const RankKind& kind) const {
    return std::ranges::any_of(m_unfolded,
                               [&](int rank) { return std::ranges::binary_search(kind.ranks, rank); });
}

void RankFolding::arrange() {
    if (m_ranks == 0) {
        return;
    }
    const auto size = std::size_t(m_ranks);
    std::vector<bool> hasRow(size);
    std::vector<RankRow> rows = m_oddRows;
    for (const RankRow& row : rows) {
        hasRow[std::size_t(row.rank)] = true;
    }
    // A rank that the user picks from an unfolded kind stays in its place there.
    const auto staysInKind = [&](int rank) {
        const RankRow* before = m_order ? m_order->rowOf(rank) : nullptr;
        return before != nullptr && (before->role == RowRole::Member || before->role == RowRole::Unfolded) &&
               std::ranges::any_of(m_kinds, [&](const RankKind& kind) {
                   return std::ranges::binary_search(kind.ranks, rank) && isUnfolded(kind);
               });
    };
    const auto lead = [&](const RankRow& row) {
        if (const auto rank = std::size_t(row.rank); rank < size && !hasRow[rank] && !staysInKind(row.rank)) {
            hasRow[rank] = true;
            rows.push_back(row);
        }
    };
    std::ranges::for_each(m_shownRows, lead);
    for (const std::vector<int>* ranks : {&m_marked, &m_revealed}) {
        std::ranges::for_each(*ranks, [&](int rank) { lead({.rank = rank}); });
    }
    for (const RankKind& kind : m_kinds) {
        RankKind rest = kind;
        std::erase_if(rest.ranks, [&](int rank) { return bool(hasRow[std::size_t(rank)]); });
        addRowsOfKind(std::move(rest), isUnfolded(kind), rows);
    }
    if (!m_order || m_order->rows() != rows) {
        m_order = std::make_shared<const RowOrder>(std::move(rows), m_ranks);
    }
}

QString rankCountText(std::size_t count) {
    return u"%1 ranks"_s.arg(countText(count));
}

QString likenessText(const RankKind& kind) {
    constexpr qsizetype kLongestList = 60;
    QString list = rankSetText({kind.ranks.begin(), kind.ranks.end()});
    if (list.size() > kLongestList) {
        list = list.left(list.lastIndexOf(u',', kLongestList) + 1) + u"…"_s;
    }
    const std::array shared{u"the same state. Their calls were not compared"_s,
                            u"the same state and the same last MPI call"_s,
                            u"the same state and the same last %1 MPI calls"_s.arg(kind.comparedCalls),
                            u"the same state, event number and last %1 MPI calls"_s.arg(kind.comparedCalls)};
    return u"%1: %2\nThey have %3."_s.arg(rankCountText(kind.ranks.size()), list,
                                          shared.at(std::size_t(kind.likeness)));
}

} // namespace stopline::viewer
