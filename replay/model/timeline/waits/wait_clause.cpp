#include "replay/model/timeline/waits/wait_clause.h"

#include <algorithm>

namespace stopline::replay {

void WaitDoubts::add(const WaitDoubts& other) {
    bufferedBytes = std::max(bufferedBytes, other.bufferedBytes);
    emptyPiece = emptyPiece || other.emptyPiece;
    neighbours = neighbours || other.neighbours;
    fence = fence || other.fence;
    opensEarly = opensEarly || other.opensEarly;
    hasLock = hasLock || other.hasLock;
}

bool SharedClause::contains(std::int32_t rank) const {
    return rank != except && std::ranges::find(ranks, rank) != ranks.end();
}

std::vector<std::int32_t> ranksOfClauses(std::span<const SharedClause> clauses) {
    std::map<SharedClause::ListId, std::int32_t> exceptions;
    for (const SharedClause& clause : clauses) {
        std::int32_t& except = exceptions.try_emplace(clause.list(), clause.except).first->second;
        except = except == clause.except ? except : SharedClause::kNobody;
    }
    std::vector<std::int32_t> ranks;
    for (const auto& [list, except] : exceptions) {
        std::ranges::remove_copy(RankList(list.first, list.second), std::back_inserter(ranks), except);
    }
    std::ranges::sort(ranks);
    ranks.erase(std::unique(ranks.begin(), ranks.end()), ranks.end());
    return ranks;
}

RankList RankLists::keep(std::vector<std::int32_t> ranks) {
    return m_lists.emplace_back(std::move(ranks));
}

RankList RankLists::shared(Role role, std::uint64_t of,
                           const std::function<std::vector<std::int32_t>()>& make) {
    const auto [list, isNew] = m_shared.try_emplace({role, of});
    if (isNew) {
        list->second = keep(make());
    }
    return list->second;
}

SharedClause RankLists::anyOf(std::span<const SharedClause> clauses) {
    SharedClause choice = clauses.empty() ? SharedClause() : clauses.front();
    choice.needsAll = false;
    bool oneList = true;
    for (const SharedClause& clause : clauses) {
        choice.doubts.add(clause.doubts);
        oneList = oneList && clause.list() == choice.list() && clause.except == choice.except;
    }
    if (oneList) {
        return choice;
    }
    std::vector<std::int32_t> ranks;
    for (const SharedClause& clause : clauses) {
        std::ranges::remove_copy(clause.ranks, std::back_inserter(ranks), clause.except);
    }
    return {keep(std::move(ranks)), choice.doubts};
}

} // namespace stopline::replay
