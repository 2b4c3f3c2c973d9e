#include "replay/findings/deadlocks.h"

#include "replay/findings/collective_check.h"
#include "replay/findings/wait_graph.h"
#include "replay/timeline/deadlock_search.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

DeadlockSearch searchDeadlock(const Evidence& evidence) {
    DeadlockSearch::Assumptions assumptions;
    for (const Evidence::Rank& rank : evidence.ranks) {
        assumptions.activities.push_back(rank.activity);
    }
    assumptions.mismatched = [&evidence](const Collective& collective) {
        FindingList differences;
        compareCollective(evidence, {}, collective, differences);
        return differences.hasErrors();
    };
    return {evidence.timeline, std::move(assumptions)};
}

QString blockedCallDetail(const Evidence& evidence, CallRef call) {
    const auto index = evidence.timeline.collectiveOf(call);
    if (!index || evidence.finalizes(call.rank)) {
        return evidence.classOf(call) == trace::CallClass::Send
                   ? u"%1 bytes"_s.arg(evidence.arguments(call).sendBytes)
                   : QString();
    }
    const Collective& collective = evidence.timeline.collectives()[index->value()];
    std::size_t entered = 0;
    for (const MaybeCall member : collective.arrived) {
        entered += member ? 1 : 0;
    }
    return collective.mismatch || entered == collective.members.size()
               ? QString()
               : u"entered by %1 of %2 ranks"_s.arg(entered).arg(collective.members.size());
}

} // namespace

Deadlock findDeadlock(const Evidence& evidence, FindingList& findings) {
    const DeadlockSearch search = searchDeadlock(evidence);
    Deadlock found;
    WaitGraph graph;
    for (std::int32_t i = 0; i < evidence.timeline.rankCount(); ++i) {
        const RankId rank(i);
        QVector<RankId> awaited;
        for (const WaitClause& clause : search.unmet(rank)) {
            std::ranges::transform(clause.ranks, std::back_inserter(awaited),
                                   [](std::int32_t one) { return RankId(one); });
        }
        if (!awaited.isEmpty()) {
            const CallRef call = *evidence.lastCall(rank);
            found.ranks << rank;
            found.threadMayHelp =
                found.threadMayHelp || (!evidence.finalizes(rank) && mayGetHelpFromThread(evidence, rank));
            graph.add(evidence.side(call), awaited, blockedCallDetail(evidence, call));
        }
    }
    // Waiting in MPI_Finalize for a rank that skips it is no second defect.
    if (std::ranges::all_of(found.ranks, [&](RankId rank) { return evidence.finalizes(rank); })) {
        return {};
    }
    for (const RankId rank : graph.awaited()) {
        if (search.gone(rank)) {
            FindingSide side = evidence.lastSide(rank);
            side.action = evidence.finalizes(rank) ? u"finished"_s : u"exited without MPI_Finalize"_s;
            graph.add(side, {});
        }
    }
    graph.report(FindingKind::Deadlock,
                 found.threadMayHelp ? u"Deadlock, unless another thread calls MPI: %1."_s
                                     : u"Deadlock: %1."_s,
                 {u"waits"_s, u"wait"_s}, findings);
    return found;
}

} // namespace stopline::replay
