#include "replay/analyses/checks/findings/hangs/wait_graph.h"

#include <set>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

constexpr std::size_t kRanksDrawnApart = 4;

QVector<RankId> awaitedIn(std::span<const SharedClause> clauses) {
    QVector<RankId> ranks;
    for (const std::int32_t rank : ranksOfClauses(clauses)) {
        ranks << RankId(rank);
    }
    return ranks;
}

} // namespace

void WaitGraph::add(FindingSide side, std::vector<SharedClause> awaited, const QString& detail) {
    m_members.push_back({std::move(side), std::move(awaited), detail});
}

bool WaitGraph::joinLast(RankId rank, const QString& action, const std::vector<SharedClause>& awaited) {
    if (m_members.size() <= kRanksDrawnApart || m_members.back().polls ||
        m_members.back().awaited.empty() != awaited.empty()) {
        return false;
    }
    Member& last = m_members.back();
    last.side.ranks << rank;
    last.awaited.append_range(awaited);
    if (last.side.action != action) {
        last.side.action = last.side.label;
    }
    return true;
}

QVector<RankId> WaitGraph::awaited() const {
    std::vector<SharedClause> all;
    for (const Member& member : m_members) {
        all.insert(all.end(), member.awaited.begin(), member.awaited.end());
    }
    return awaitedIn(all);
}

bool WaitGraph::isAwaited(const Member& group) const {
    return std::ranges::any_of(group.side.ranks,
                               [this](RankId rank) { return std::ranges::binary_search(m_awaited, rank); });
}

/// The likeliest cause comes first: the smallest group that others wait for and that is still at work.
std::vector<WaitGraph::Member> WaitGraph::groups() const {
    std::vector<Member> found;
    for (const Member& member : m_members) {
        const auto group = std::ranges::find_if(found, [&](const Member& one) {
            return one.side.site == member.side.site && isSameStack(one.side.stack, member.side.stack) &&
                   one.awaited.empty() == member.awaited.empty();
        });
        if (group == found.end()) {
            found.push_back(member);
        } else {
            group->side.ranks << member.side.ranks;
            group->awaited.insert(group->awaited.end(), member.awaited.begin(), member.awaited.end());
            if (member.polls && group->detail != member.detail) {
                group->detail.clear();
            }
            if (group->side.action != member.side.action) {
                group->side.action = member.side.label;
                group->side.label = member.side.label;
            }
        }
    }
    std::ranges::stable_sort(found, {}, [this](const Member& one) {
        return std::tuple(one.awaited.empty(), !isAwaited(one),
                          one.side.function == trace::FunctionId::Finalize, one.side.ranks.size(),
                          one.side.function == trace::FunctionId::Barrier);
    });
    return found;
}

Finding& WaitGraph::report(FindingKind kind, const QString& sentence,
                           const std::pair<QString, QString>& verbs, FindingList& findings) {
    constexpr std::size_t kGroupsInText = 4;
    const auto rankOf = [](const Member& one) { return one.side.ranks.first(); };
    if (!std::ranges::is_sorted(m_members, {}, rankOf)) {
        std::ranges::sort(m_members, {}, rankOf);
    }
    m_awaited = awaited();
    const std::vector<Member> all = groups();
    QStringList parts;
    for (const Member& group : std::span(all).first(std::min(all.size(), kGroupsInText))) {
        const bool one = group.side.ranks.size() == 1;
        const QString who = ranksPhrase(group.side.ranks);
        const QString whom = ranksPhrase(awaitedIn(group.awaited));
        const auto [singular, plural] = group.polls ? std::pair(u"polls"_s, u"poll"_s) : verbs;
        QStringList details{group.side.source.shortText(), group.detail};
        details.removeAll(QString());
        const QString call =
            group.side.label + (details.isEmpty() ? QString() : u" (%1)"_s.arg(details.join(u", ")));
        const QString themselves = one ? u"itself"_s : u"each other"_s;
        const QString& object = whom == who ? themselves : whom;
        const QString& verb = one ? singular : plural;
        parts << (group.awaited.empty() ? who + u' ' + group.side.action
                                        : u"%1 %2 in %3 for %4"_s.arg(who, verb, call, object));
    }
    const auto alone = [](const Member& group) { return group.side.ranks.size() == 1; };
    if (all.size() > kGroupsInText) {
        parts << u"others are at %1 more places"_s.arg(all.size() - kGroupsInText);
    } else if (const auto odd = std::ranges::find_if(all, alone); all.size() == 2 &&
                                                                  std::ranges::count_if(all, alone) == 1 &&
                                                                  !odd->awaited.empty() && isAwaited(*odd)) {
        parts << u"%1 is the odd one out"_s.arg(ranksPhrase(odd->side.ranks));
    }

    // A cycle within one group is clearer with a node for each rank.
    const std::vector<Member>& nodes =
        all.size() == 1 && m_members.size() <= kRanksDrawnApart ? m_members : all;
    std::vector<FindingSide> sides;
    std::map<RankId, int> nodeOf;
    for (const Member& node : nodes) {
        for (const RankId rank : node.side.ranks) {
            nodeOf[rank] = int(sides.size());
        }
        sides.push_back(node.side);
    }
    std::set<std::pair<int, int>> edges;
    for (const Member& node : nodes) {
        for (const RankId rank : awaitedIn(node.awaited)) {
            edges.emplace(int(&node - nodes.data()), nodeOf[rank]);
        }
    }
    Finding& finding = findings.add(kind, sentence.arg(parts.join(u"; ")), sides);
    if (finding.count == 1) {
        finding.waits.assign(edges.begin(), edges.end());
    }
    return finding;
}

} // namespace stopline::replay
