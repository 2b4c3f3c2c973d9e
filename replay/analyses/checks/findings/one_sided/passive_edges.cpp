#include "replay/analyses/checks/findings/one_sided/passive_edges.h"

#include "replay/model/describe/argument_words.h"

namespace stopline::replay {

std::vector<PassiveEdges::Target> PassiveEdges::targetsOf(CallRef call) const {
    const Timeline& timeline = m_evidence.timeline;
    const DetailsPtr arguments = m_details.arguments(call);
    std::vector<Target> targets;
    if (arguments->comm == kNoComm) {
        return targets;
    }
    const trace::CommInfo& window = timeline.comm(call.rank, arguments->comm);
    const bool all = arguments->sendPeer == kNoPeer;
    for (std::int32_t i = 0; i < (all ? std::ssize(window.members) : 1); ++i) {
        if (const std::int32_t rank =
                worldRank(timeline, call.rank, arguments->comm, all ? i : arguments->sendPeer);
            rank >= 0) {
            targets.emplace_back(window.id, RankId(rank));
        }
    }
    return targets;
}

HeldLock PassiveEdges::lockOf(RankId rank, std::uint64_t window, RankId target) const {
    const auto& locks = m_ranks[std::size_t(rank.value())].locks;
    const auto found = locks.find({window, target});
    return found != locks.end() ? found->second : HeldLock::None;
}

std::pair<HeldLock, std::uint64_t> PassiveEdges::ownLockOf(RankId rank) const {
    std::pair<HeldLock, std::uint64_t> strongest{HeldLock::None, 0};
    for (const auto& [target, lock] : m_ranks[std::size_t(rank.value())].locks) {
        if (target.second == rank) {
            strongest = std::max(strongest, {lock, target.first});
        }
    }
    return strongest;
}

void PassiveEdges::learn(RankId rank, const Stamps& stamps) {
    for (const auto& [other, event] : stamps) {
        m_clocks.learn(rank, {other, event});
    }
}

void PassiveEdges::learnWrites(RankId rank, std::uint64_t window) {
    learn(rank, m_targets[{window, rank}].writes);
    learn(rank, m_sharedSyncs[window]);
}

void PassiveEdges::begin(CallRef call) {
    using enum trace::FunctionId;
    RankState& own = state(call.rank);
    const WindowFacts& facts = m_facts[std::size_t(call.rank.value())];
    if (own.polled && facts.timesOf(call.call).begin != 0) {
        learnWrites(call.rank, *std::exchange(own.polled, std::nullopt));
    } else {
        own.polled.reset();
    }
    const trace::FunctionId function = m_details.arguments(call)->function;
    if (function == Win_unlock || function == Win_unlock_all) {
        for (const Target& target : targetsOf(call)) {
            TargetState& unlocks = m_targets[target];
            const bool exclusive = lockOf(call.rank, target.first, target.second) == HeldLock::Exclusive;
            (exclusive ? unlocks.exclusiveUnlocks : unlocks.sharedUnlocks)[call.rank] =
                m_clocks.passed(call.rank);
        }
    } else if (function == Win_sync) {
        const std::uint64_t id = m_details.windowIdOf(call);
        if (const WindowFacts::Window* window = facts.window(id); window != nullptr && window->shared) {
            m_sharedSyncs[id][call.rank] = m_clocks.passed(call.rank);
        }
    }
}

void PassiveEdges::end(CallRef call) {
    using enum trace::FunctionId;
    RankState& own = state(call.rank);
    for (auto [one, end] = own.fetches.equal_range(call.call); one != end; ++one) {
        const WindowAccess& fetch = one->second;
        const auto& flags = state(fetch.owner).flags;
        const std::int64_t first = fetch.origin + fetch.use->first;
        // An update of several elements begins at or before the one that is read.
        auto flag = flags.upper_bound(first);
        for (flag = flag == flags.begin() ? flag : std::prev(flag);
             flag != flags.end() && flag->first < first + fetch.use->bytes; ++flag) {
            if (flag->second.end > first) {
                learn(call.rank, flag->second.writes);
            }
        }
    }
    own.fetches.erase(call.call);

    const DetailsPtr arguments = m_details.arguments(call);
    const trace::FunctionId function = arguments->function;
    if (function == Win_sync) {
        own.polled = m_details.windowIdOf(call);
        learnWrites(call.rank, *own.polled);
    } else if (function >= Win_lock && function <= Win_flush_local_all) {
        // MPI may take a lock as late as at the first flush or at the unlock.
        for (const Target& target : targetsOf(call)) {
            if (function == Win_lock || function == Win_lock_all) {
                own.locks[target] = function == Win_lock && arguments->mode == trace::kLockExclusive
                                        ? HeldLock::Exclusive
                                        : HeldLock::Shared;
            }
            const HeldLock lock = lockOf(call.rank, target.first, target.second);
            if (const auto unlocks = m_targets.find(target);
                unlocks != m_targets.end() && lock != HeldLock::None) {
                learn(call.rank, unlocks->second.exclusiveUnlocks);
                learn(call.rank, lock == HeldLock::Exclusive ? unlocks->second.sharedUnlocks : Stamps());
            }
            if (function == Win_unlock || function == Win_unlock_all) {
                own.locks.erase(target);
            }
        }
    }
}

void PassiveEdges::add(const WindowAccess& access, MaybeCall fetched) {
    if (access.lock == HeldLock::None) {
        return;
    }
    const RankId rank = access.call.rank;
    if (access.use->writes) {
        m_targets[{access.window, access.owner}].writes[rank] = access.begin.event;
    }
    if (access.use->writes && access.atomic) {
        const std::int64_t first = access.origin + access.use->first;
        Flag& flag = state(access.owner).flags[first];
        flag.end = std::max(flag.end, first + access.use->bytes);
        flag.writes[rank] = access.begin.event;
    }
    if (fetched && access.atomic) {
        state(rank).fetches.emplace(fetched->call, access);
    }
}

} // namespace stopline::replay
