#include "replay/analyses/checks/findings/hangs/deadlocks.h"

#include "replay/analyses/checks/findings/evidence/unrecorded_calls.h"
#include "replay/analyses/checks/findings/hangs/wait_graph.h"
#include "replay/analyses/checks/findings/messages/collective_check.h"
#include "replay/model/describe/argument_words.h"
#include "replay/model/describe/call_words.h"
#include "replay/model/describe/words.h"
#include "replay/model/timeline/waits/deadlock_search.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

DeadlockSearch searchDeadlock(const Evidence& evidence, std::vector<RankId> polling) {
    DeadlockSearch::Assumptions assumptions;
    for (const Evidence::Rank& rank : evidence.ranks) {
        assumptions.activities.push_back(rank.activity);
    }
    assumptions.polling = std::move(polling);
    assumptions.mismatched = [&evidence,
                              results = std::vector<CheckResults>()](const Collective& collective) mutable {
        for (std::size_t i = results.size(); i < evidence.ranks.size(); ++i) {
            results.emplace_back(evidence, RankId(std::int32_t(i)));
        }
        // MPI may have left out the part of a member with an invalid argument.
        for (const MaybeCall call : collective.arrived) {
            if (call && results[std::size_t(call->rank.value())].rejected(*call)) {
                return true;
            }
        }
        FindingList differences;
        AgreedLists agreed;
        compareCollective(evidence, results, collective, agreed, differences);
        return differences.has(FindingKind::CollectiveMismatch) || differences.has(FindingKind::TypeMismatch);
    };
    return {evidence.timeline, std::move(assumptions)};
}

/// `known` has the details of the collectives so far.
QString blockedCallDetail(const Evidence& evidence, CallRef call, std::map<CollectiveIndex, QString>& known) {
    const auto index = evidence.timeline.collectiveOf(call);
    if (!index || evidence.finalizes(call.rank)) {
        return evidence.classOf(call) == trace::CallClass::Send
                   ? u"%1 bytes"_s.arg(evidence.arguments(call).sendBytes)
                   : QString();
    }
    if (const auto found = known.find(*index); found != known.end()) {
        return found->second;
    }
    const Collective& collective = evidence.timeline.collectives()[index->value()];
    std::size_t entered = 0;
    for (const MaybeCall member : collective.arrived) {
        entered += member ? 1 : 0;
    }
    return known[*index] = collective.mismatch || entered == collective.members.size()
                               ? QString()
                               : u"entered by %1 of %2 ranks"_s.arg(entered).arg(collective.members.size());
}

/// The probe's envelope, or the first open request of a test.
QString polledText(const Evidence& evidence, CallRef call) {
    const Timeline& timeline = evidence.timeline;
    for (const Timeline::Awaited& one : timeline.awaited(call)) {
        if (one.collective) {
            return functionText(timeline.collectives()[one.collective->value()].function);
        }
        const Message message =
            one.message && !one.done ? timeline.messages()[one.message->value()] : Message();
        if (message.state == MessageState::Unsent && message.post) {
            return u"a receive with "_s + tagText(message.wildcardTag ? kAnyTag : message.tag);
        }
        if (message.state == MessageState::Unreceived && message.send) {
            return u"a send with "_s + tagText(message.tag);
        }
    }
    const std::int32_t tag = evidence.arguments(call).recvTag;
    return tag != kNoTag ? u"a message with "_s + tagText(tag) : QString();
}

bool awaitsAnySource(const Evidence& evidence, CallRef call) {
    return evidence.arguments(call).recvPeer == kAnySource ||
           std::ranges::any_of(evidence.timeline.awaited(call), [&](const Timeline::Awaited& one) {
               return one.message && !one.done &&
                      evidence.timeline.messages()[one.message->value()].wildcardSource;
           });
}

QString anySourceSentence(const QVector<RankId>& ranks) {
    return ranks.isEmpty() ? QString()
                           : u" R%1 %2 from any source (-1 in Open MPI, -2 in MPICH)."_s.arg(
                                 ranksPhrase(ranks).mid(1), ranks.size() == 1 ? u"receives"_s : u"receive"_s);
}

/// Why polling loops might end by themselves.
enum class LoopDoubt : std::uint8_t { None, OtherExit, TimeLimit };

Deadlock reportDeadlock(const Evidence& evidence, DeadlockSearch&& search, FindingList& findings,
                        LoopDoubt doubt = LoopDoubt::None) {
    Deadlock found;
    found.mayResolve = doubt == LoopDoubt::OtherExit;
    QVector<RankId> anySource;
    WaitGraph graph;
    std::map<CollectiveIndex, QString> details;
    std::pair<const UserStack*, trace::FunctionId>
        lastPlace{}; // Ranks with the same code share their stacks.
    for (std::int32_t i = 0; i < evidence.timeline.rankCount(); ++i) {
        const RankId rank(i);
        if (!search.blocked(rank)) {
            continue;
        }
        const CallRef call = *evidence.lastCall(rank);
        const trace::EventDetails arguments = evidence.arguments(call);
        const bool polls = trace::isPoll(trace::functionClass(arguments.function));
        found.ranks << rank;
        found.probable = found.probable || polls;
        found.threadMayHelp =
            found.threadMayHelp || (!evidence.finalizes(rank) && mayGetHelpFromThread(evidence, rank));
        std::vector<SharedClause> awaited = polls ? search.finder().of(call) : search.unmet(rank);
        const std::pair place(&evidence.stackOf(call), arguments.function);
        const bool isLikeLast = std::exchange(lastPlace, place) == place;
        if (!isLikeLast || !graph.joinLast(rank, detailsText(arguments), awaited)) {
            graph.add(evidence.side(call), std::move(awaited),
                      polls ? polledText(evidence, call) : blockedCallDetail(evidence, call, details));
        }
        if (polls) {
            graph.markPolling();
        } else if (awaitsAnySource(evidence, call) && !usesWildcards(evidence.timeline, rank)) {
            anySource << rank;
        }
    }
    // Waiting in MPI_Finalize for a rank that skips it is no second defect.
    if (std::ranges::all_of(found.ranks, [&](RankId rank) { return evidence.finalizes(rank); })) {
        return {};
    }
    if (hasUnrecordedCalls(evidence)) {
        return {}; // the awaited calls may have been made
    }
    for (const RankId rank : graph.awaited()) {
        if (search.gone(rank)) {
            FindingSide side = evidence.lastSide(rank);
            const bool finalizes = evidence.finalizes(rank);
            side.action = finalizes ? u"finished"_s : u"exited without MPI_Finalize"_s;
            side.label = finalizes ? u"finished"_s : u"exited"_s;
            side.function.reset();
            graph.add(side, {});
        }
    }
    QString verdict = u"Deadlock"_s;
    if (doubt == LoopDoubt::TimeLimit) {
        verdict = u"Possible deadlock at the time limit"_s;
    } else if (doubt == LoopDoubt::OtherExit) {
        verdict =
            u"Possible deadlock, unless a file, a clock, a counter, a thread or a signal ends the polling"_s;
    } else if (found.probable) {
        verdict = u"Probable deadlock"_s;
    }
    Finding& finding = graph.report(
        FindingKind::Deadlock,
        verdict + (found.threadMayHelp ? u", unless another thread calls MPI: %1."_s : u": %1."_s) +
            anySourceSentence(anySource),
        {u"waits"_s, u"wait"_s}, findings);
    finding.level = doubt != LoopDoubt::None ? FindingLevel::Warning : finding.level;
    return found;
}

std::vector<RankId> ranksThatPoll(const Evidence& evidence, std::initializer_list<trace::PollState> states) {
    std::vector<RankId> polling;
    for (std::int32_t i = 0; i < evidence.timeline.rankCount(); ++i) {
        const bool stuck = evidence.activity(RankId(i)) == Evidence::Activity::Stuck;
        if ((stuck || evidence.timedOut) &&
            std::ranges::count(states, pollStateOf(evidence, RankId(i))) > 0) {
            polling.emplace_back(i);
        }
    }
    return polling;
}

} // namespace

Deadlock findDeadlock(const Evidence& evidence, FindingList& findings) {
    using enum trace::PollState;
    Deadlock found = reportDeadlock(evidence, searchDeadlock(evidence, {}), findings);
    const auto assumeEndless = [&](std::initializer_list<trace::PollState> states, LoopDoubt doubt) {
        const std::vector<RankId> polling =
            found.ranks.isEmpty() ? ranksThatPoll(evidence, states) : std::vector<RankId>();
        if (!polling.empty()) {
            found = reportDeadlock(evidence, searchDeadlock(evidence, polling), findings, doubt);
        }
    };
    if (evidence.timedOut) {
        assumeEndless({Hangs, Idles, MayEnd}, LoopDoubt::TimeLimit);
    } else {
        assumeEndless({Hangs}, LoopDoubt::None);
        assumeEndless({Hangs, MayEnd}, LoopDoubt::OtherExit);
    }
    return found;
}

bool usesWildcards(const Timeline& timeline, RankId rank) {
    constexpr std::uint32_t kRecentCalls = 256;
    const std::uint32_t count = timeline.callCount(rank);
    for (std::uint32_t i = count; i > count - std::min(count, kRecentCalls); --i) {
        for (const MessageIndex index : timeline.messagesOf({rank, CallIndex(i - 1)})) {
            if (const Message message = timeline.messages()[index.value()];
                message.receiver == rank && message.wildcardSource &&
                message.state == MessageState::Matched) {
                return true;
            }
        }
    }
    return false;
}

} // namespace stopline::replay
