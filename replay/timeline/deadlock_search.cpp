#include "replay/timeline/deadlock_search.h"

#include "replay/timeline/rank_end.h"

#include <algorithm>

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

DeadlockSearch::examine(RankId(i), m_ranks[std::size_t(i)]);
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

            DeadlockSearch::wildcardMayTake(message, activity == Activity::Stuck)) {
                std::erase_if(state.clauses, [&](const WaitClause& clause) {
                    return std::ranges::count(clause.ranks, message.receiver.value()) > 0;
                });
            }
            }
            }

            DeadlockSearch::explainStay(*call, state);
            }
            for (const Timeline::Awaited& one : openWorkOf(*call)) {
                const Message message = one.message ? m_timeline.messages()[one.message->value()] : Message();
                if (message.sender == rank && message.state == MessageState::Unreceived &&
                    wildcardMayTake(message, activity == Activity::Stuck)) {
                    std::erase_if(state.clauses, [&](const WaitClause& clause) {
                        return std::ranges::count(clause.ranks, message.receiver.value()) > 0;
                    });
                }
            }
            }

            DeadlockSearch::addMembers(*one.collective, call.rank, clause);
            }
            else if (one.message && !one.done) {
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

            return DeadlockSearch::canBeMet(one);
            })) {
                rank.clauses.clear();
                changed = true;
            }
            }
            }
            }

            } // namespace stopline::replay
