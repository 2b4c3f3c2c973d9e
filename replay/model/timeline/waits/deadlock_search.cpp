#include "replay/model/timeline/waits/deadlock_search.h"

#include "replay/model/timeline/waits/rank_end.h"

#include <algorithm>
#include <numeric>

namespace stopline::replay {

DeadlockSearch::DeadlockSearch(const Timeline& timeline, Assumptions assumptions)
    : m_timeline(timeline), m_assumptions(std::move(assumptions)), m_finder(timeline),
      m_ranks(std::size_t(timeline.rankCount())) {
    for (std::int32_t i = 0; i < m_timeline.rankCount(); ++i) {
        examine(RankId(i), m_ranks[std::size_t(i)]);
    }
    freeRanks();
}

/// Clears the clauses of the ranks that can go on, and then of those that they can help. Equal clauses count
/// as one condition.
void DeadlockSearch::freeRanks() {
    struct Condition {
        std::size_t missing = 0; ///< so many more of its ranks have to be able to help
        std::vector<std::size_t> waiters;
    };
    std::map<std::pair<SharedClause::ListId, bool>, Condition> conditions;
    std::vector<std::vector<Condition*>> awaitedIn(m_ranks.size());
    std::vector<std::size_t> openClauses(m_ranks.size());
    std::vector<std::size_t> freed;
    for (std::size_t rank = 0; rank < m_ranks.size(); ++rank) {
        for (const SharedClause& clause : m_ranks[rank].clauses) {
            const auto [entry, isNew] = conditions.try_emplace({clause.list(), clause.needsAll});
            Condition& condition = entry->second;
            // The excepted rank may stay in the list: it is freed only after the condition is met.
            for (const std::int32_t other : isNew ? clause.ranks : RankList()) {
                if (!canHelp(other)) {
                    awaitedIn[std::size_t(other)].push_back(&condition);
                    ++condition.missing;
                }
            }
            if (isNew && !clause.needsAll) {
                condition.missing = condition.missing == clause.ranks.size() ? 1 : 0;
            }
            if (condition.missing > 0) {
                condition.waiters.push_back(rank);
                ++openClauses[rank];
            }
        }
        if (!m_ranks[rank].clauses.empty() && openClauses[rank] == 0) {
            freed.push_back(rank);
        }
    }
    while (!freed.empty()) {
        const std::size_t rank = freed.back();
        freed.pop_back();
        m_ranks[rank].clauses.clear();
        for (Condition* condition : awaitedIn[rank]) {
            const bool wasLast = condition->missing == 1;
            condition->missing -= condition->missing > 0 ? 1 : 0;
            if (wasLast) {
                for (const std::size_t waiter : condition->waiters) {
                    if (--openClauses[waiter] == 0) {
                        freed.push_back(waiter);
                    }
                }
            }
        }
    }
}

std::vector<SharedClause> DeadlockSearch::unmet(RankId rank) {
    std::vector<SharedClause> clauses;
    for (SharedClause clause : m_ranks[std::size_t(rank.value())].clauses) {
        const auto [helpless, isNew] = m_helpless.try_emplace(clause.list(), clause.ranks);
        const auto helps = [this](std::int32_t other) { return canHelp(other); };
        if (isNew && std::ranges::any_of(clause.ranks, helps)) {
            std::vector<std::int32_t> others;
            std::ranges::remove_copy_if(clause.ranks, std::back_inserter(others), helps);
            helpless->second = m_finder.lists().keep(std::move(others));
        }
        if (clause.needsAll ? !helpless->second.empty() : helpless->second.size() == clause.ranks.size()) {
            clause.ranks = helpless->second;
            clauses.push_back(clause);
        }
    }
    return clauses;
}

void DeadlockSearch::examine(RankId rank, State& state) {
    if (m_timeline.callCount(rank) == 0 || m_timeline.brokenOff(rank)) {
        return;
    }
    const CallRef call{rank, CallIndex(m_timeline.callCount(rank) - 1)};
    const RankActivity activity = m_assumptions.activities[std::size_t(rank.value())];
    const RankEnd* end = m_timeline.endOf(rank);
    const bool finalizes = classOf(call) == trace::CallClass::Finalize;
    const bool finished = m_timeline.call(call).end.value() != 0;
    // Ranks that wait for one that crashed or aborted are victims, so that one counts as free.
    state.gone = activity == RankActivity::Exiting || (finalizes && finished) ||
                 (end != nullptr && end->kind == RankEnd::Kind::ExitWithoutFinalize);
    if (state.gone || (end != nullptr && end->kind != RankEnd::Kind::Exit) ||
        activity == RankActivity::Free || finished || (m_timeline.hasThreads(rank) && !finalizes)) {
        return;
    }
    if (activity != RankActivity::Stuck && mayAwaitCancellation(call)) {
        return;
    }
    const bool polls = trace::isPoll(classOf(call));
    if (polls && !std::ranges::binary_search(m_assumptions.polling, rank)) {
        return;
    }
    state.clauses = m_finder.of(call);
    if (polls && !state.clauses.empty()) {
        const RankList job = m_finder.lists().shared(RankLists::Role::Job, 0, [this] {
            std::vector<std::int32_t> all(m_ranks.size());
            std::iota(all.begin(), all.end(), 0);
            return all;
        });
        state.clauses = {{job}};
    }
    if (activity != RankActivity::Stuck && !m_assumptions.keepsDoubtfulWaits) {
        std::erase_if(state.clauses, [](const SharedClause& clause) {
            const WaitDoubts& doubts = clause.doubts;
            return doubts.emptyPiece || doubts.neighbours || doubts.fence || doubts.opensEarly ||
                   doubts.hasLock;
        });
    } else if (activity == RankActivity::Stuck && state.clauses.empty()) {
        explainStay(call, state);
    }
    for (const Timeline::Awaited& one : openWorkOf(call)) {
        const Message message = one.message ? m_timeline.messages()[one.message->value()] : Message();
        if (message.sender == rank && message.state == MessageState::Unreceived &&
            wildcardMayTake(message, activity == RankActivity::Stuck)) {
            dropWaitFor(message.receiver, state);
        }
    }
}

void DeadlockSearch::dropWaitFor(RankId receiver, State& state) {
    for (SharedClause& clause : state.clauses) {
        if (clause.contains(receiver.value())) {
            std::vector<std::int32_t> others;
            std::ranges::remove_copy(clause.needsAll ? clause.ranks : RankList(), std::back_inserter(others),
                                     receiver.value());
            clause.ranks = m_finder.lists().keep(std::move(others));
        }
    }
    std::erase_if(state.clauses, std::mem_fn(&SharedClause::empty));
}

trace::CallClass DeadlockSearch::classOf(CallRef call) const {
    return trace::functionClass(m_timeline.details(call.rank, m_timeline.beginDetailsOf(call)).function);
}

std::vector<Timeline::Awaited> DeadlockSearch::openWorkOf(CallRef call) const {
    std::vector<Timeline::Awaited> open = m_timeline.awaited(call);
    for (const MessageIndex message : m_timeline.messagesOf(call)) {
        open.push_back({message, std::nullopt, false});
    }
    if (const auto collective = m_timeline.collectiveOf(call)) {
        open.push_back({std::nullopt, collective, false});
    }
    return open;
}

/// The timeline learns of a cancellation only when the wait returns.
bool DeadlockSearch::mayAwaitCancellation(CallRef call) const {
    constexpr std::uint32_t kRecentCalls = 1024;
    const std::uint32_t end = classOf(call) == trace::CallClass::Wait ? call.call.value() : 0;
    for (std::uint32_t i = end - std::min(end, kRecentCalls); i < end; ++i) {
        if (classOf({call.rank, CallIndex(i)}) == trace::CallClass::Cancel) {
            return true;
        }
    }
    return false;
}

/// The timeline matches a wildcard receive only when it completes. If there are more messages than such
/// receives, a sender that is stuck is one of those left over.
bool DeadlockSearch::wildcardMayTake(const Message& sent, bool stuck) {
    if (!m_wildcardReceives) {
        m_wildcardReceives.emplace();
        for (const MessageIndex index : m_timeline.openMessages()) {
            const Message message = m_timeline.messages()[index.value()];
            if (message.state == MessageState::Unsent && (message.wildcardSource || message.wildcardTag)) {
                (*m_wildcardReceives)[message.receiver].push_back(message);
            }
        }
    }
    const auto fits = [](const Message& receive, const Message& send) {
        return receive.commId == send.commId && (receive.wildcardSource || receive.sender == send.sender) &&
               (receive.wildcardTag || receive.tag == send.tag);
    };
    const std::vector<Message>& receives = (*m_wildcardReceives)[sent.receiver];
    const auto first = std::ranges::find_if(receives, [&](const Message& one) { return fits(one, sent); });
    return first != receives.end() &&
           (!stuck || std::ranges::count_if(m_finder.unreceived(sent.receiver), [&](const Message& one) {
                          return fits(*first, one);
                      }) <= std::ssize(receives));
}

/// The call could have returned by buffering, but it stays. So it waits for one of those that MPI may
/// wait for.
void DeadlockSearch::explainStay(CallRef call, State& state) {
    const trace::CallClass kind = classOf(call);
    if (kind == trace::CallClass::Init || kind == trace::CallClass::Finalize || trace::isPoll(kind) ||
        trace::createsRequest(kind)) {
        return;
    }
    std::vector<SharedClause> choices;
    for (const Timeline::Awaited& one : openWorkOf(call)) {
        if (one.collective && !one.done) {
            choices.push_back(membersOf(*one.collective, call.rank));
        } else if (one.message && !one.done) {
            const Message message = m_timeline.messages()[one.message->value()];
            if (message.state == MessageState::Posted) {
                return; // a transfer is under way
            }
            if (message.state == MessageState::Unreceived) {
                choices.push_back({m_finder.lists().keep({message.receiver.value()})});
            }
        }
    }
    if (const SharedClause clause = m_finder.lists().anyOf(choices); !clause.empty()) {
        state.clauses.push_back(clause);
    }
}

/// After a mismatch, MPI pairs the members' calls in another way than their order suggests.
bool DeadlockSearch::isOutOfStep(CollectiveIndex index) const {
    constexpr std::uint32_t kRecentCollectives = 1024;
    const std::uint64_t comm = m_timeline.collectives()[index.value()].commId;
    for (std::uint32_t i = index.value() - std::min(index.value(), kRecentCollectives); i <= index.value();
         ++i) {
        if (const Collective earlier = m_timeline.collectives()[i];
            earlier.mismatch && earlier.commId == comm) {
            return true;
        }
    }
    return false;
}

SharedClause DeadlockSearch::membersOf(CollectiveIndex index, RankId waiting) {
    const Collective& collective = m_timeline.collectives()[index.value()];
    const RankList members = m_finder.lists().shared(RankLists::Role::Members, index.value(), [&] {
        const bool mismatch =
            isOutOfStep(index) || (m_assumptions.mismatched && m_assumptions.mismatched(collective));
        std::vector<std::int32_t> ranks;
        for (std::size_t i = 0; i < collective.members.size() && !collective.early; ++i) {
            if (mismatch || !collective.arrived[i]) {
                ranks.push_back(collective.members[i].value());
            }
        }
        return ranks;
    });
    return {.ranks = members, .except = waiting.value()};
}

bool DeadlockSearch::canHelp(std::int32_t rank) const {
    const auto index = std::size_t(rank);
    return index >= m_ranks.size() || (!m_ranks[index].gone && m_ranks[index].clauses.empty());
}

} // namespace stopline::replay
