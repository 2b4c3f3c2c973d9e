#include "replay/timeline/waits/deadlock_search.h"

#include "replay/timeline/waits/rank_end.h"

#include <algorithm>
#include <numeric>

namespace stopline::replay {

DeadlockSearch::DeadlockSearch(const Timeline& timeline, Assumptions assumptions)
    : m_timeline(timeline), m_assumptions(std::move(assumptions)),
      m_ranks(std::size_t(timeline.rankCount())) {
    for (std::int32_t i = 0; i < m_timeline.rankCount(); ++i) {
        examine(RankId(i), m_ranks[std::size_t(i)]);
    }
    for (bool changed = true; changed;) {
        changed = false;
        for (State& rank : m_ranks) {
            if (!rank.clauses.empty() &&
                std::ranges::all_of(rank.clauses, [this](const WaitClause& one) { return canBeMet(one); })) {
                rank.clauses.clear();
                changed = true;
            }
        }
    }
}

std::vector<WaitClause> DeadlockSearch::unmet(RankId rank) const {
    std::vector<WaitClause> clauses = m_ranks[std::size_t(rank.value())].clauses;
    std::erase_if(clauses, [this](const WaitClause& clause) { return canBeMet(clause); });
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
    if (polls && std::ranges::count(m_assumptions.polling, rank) == 0) {
        return;
    }
    state.clauses = m_timeline.waits(call);
    if (polls && !state.clauses.empty()) {
        state.clauses = {{std::vector<std::int32_t>(m_ranks.size()), {}}};
        std::iota(state.clauses[0].ranks.begin(), state.clauses[0].ranks.end(), 0);
    }
    if (activity != RankActivity::Stuck && !m_assumptions.keepsDoubtfulWaits) {
        std::erase_if(state.clauses, [](const WaitClause& clause) {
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
            std::erase_if(state.clauses, [&](const WaitClause& clause) {
                return std::ranges::count(clause.ranks, message.receiver.value()) > 0;
            });
        }
    }
}

trace::CallClass DeadlockSearch::classOf(CallRef call) const {
    return trace::functionClass(m_timeline.details(call.rank, m_timeline.call(call).beginDetails).function);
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
    if (m_openByReceiver.empty()) {
        for (const MessageIndex index : m_timeline.openMessages()) {
            const Message message = m_timeline.messages()[index.value()];
            if (message.state == MessageState::Unreceived ||
                (message.state == MessageState::Unsent && (message.wildcardSource || message.wildcardTag))) {
                m_openByReceiver[{message.receiver, message.state}].push_back(message);
            }
        }
    }
    const auto fits = [](const Message& receive, const Message& send) {
        return receive.commId == send.commId && (receive.wildcardSource || receive.sender == send.sender) &&
               (receive.wildcardTag || receive.tag == send.tag);
    };
    const std::vector<Message>& receives = m_openByReceiver[{sent.receiver, MessageState::Unsent}];
    const auto first = std::ranges::find_if(receives, [&](const Message& one) { return fits(one, sent); });
    return first != receives.end() &&
           (!stuck || std::ranges::count_if(m_openByReceiver[{sent.receiver, MessageState::Unreceived}],
                                            [&](const Message& one) { return fits(*first, one); }) <=
                          std::ssize(receives));
}

/// The call could have returned by buffering, but it stays. So it waits for one of those that MPI may
/// wait for.
void DeadlockSearch::explainStay(CallRef call, State& state) {
    const trace::CallClass kind = classOf(call);
    if (kind == trace::CallClass::Init || kind == trace::CallClass::Finalize || trace::isPoll(kind) ||
        trace::createsRequest(kind)) {
        return;
    }
    WaitClause clause;
    for (const Timeline::Awaited& one : openWorkOf(call)) {
        if (one.collective && !one.done) {
            addMembers(*one.collective, call.rank, clause);
        } else if (one.message && !one.done) {
            const Message message = m_timeline.messages()[one.message->value()];
            if (message.state == MessageState::Posted) {
                return; // a transfer is under way
            }
            if (message.state == MessageState::Unreceived) {
                clause.ranks.push_back(message.receiver.value());
            }
        }
    }
    if (!clause.ranks.empty()) {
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

void DeadlockSearch::addMembers(CollectiveIndex index, RankId waiting, WaitClause& clause) {
    const Collective& collective = m_timeline.collectives()[index.value()];
    const auto [mismatch, isNew] = m_mismatched.try_emplace(index);
    if (isNew) {
        mismatch->second =
            isOutOfStep(index) || (m_assumptions.mismatched && m_assumptions.mismatched(collective));
    }
    for (std::size_t i = 0; i < collective.members.size() && !collective.early; ++i) {
        if (collective.members[i] != waiting && (mismatch->second || !collective.arrived[i])) {
            clause.ranks.push_back(collective.members[i].value());
        }
    }
}

bool DeadlockSearch::canBeMet(const WaitClause& clause) const {
    return std::ranges::any_of(clause.ranks, [this](std::int32_t rank) {
        const auto index = std::size_t(rank);
        return index >= m_ranks.size() || (!m_ranks[index].gone && m_ranks[index].clauses.empty());
    });
}

} // namespace stopline::replay
