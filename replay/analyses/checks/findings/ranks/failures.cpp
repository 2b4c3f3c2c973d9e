#include "replay/analyses/checks/findings/ranks/failures.h"

#include "replay/model/describe/argument_words.h"
#include "replay/model/describe/end_words.h"
#include "replay/model/describe/signals.h"
#include "replay/model/describe/words.h"
#include "replay/model/symbols/function_label.h"
#include "replay/model/timeline/waits/rank_end.h"

#include <csignal>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// The argument that MPI rejected, as far as the trace tells.
QString rejectedArgument(const Evidence& evidence, CallRef call, trace::ErrorClass error) {
    const trace::EventDetails& arguments = evidence.arguments(call);
    const auto invalid = [&](std::int32_t peer) {
        const std::int32_t world = worldRank(evidence.timeline, call.rank, arguments.comm, peer);
        return peer != kNoPeer && peer != kProcNull && (world < 0 || world >= evidence.timeline.rankCount());
    };
    switch (error) {
    case trace::ErrorClass::Rank:
        if (invalid(arguments.sendPeer)) {
            return u"the destination %1"_s.arg(arguments.sendPeer);
        }
        if (arguments.recvPeer != kNoPeer) {
            return u"the source %1"_s.arg(arguments.recvPeer);
        }
        return u"a rank"_s;
    case trace::ErrorClass::Root:
        return u"the root %1"_s.arg(arguments.root);
    case trace::ErrorClass::Tag:
        return (arguments.sendTag == kNoTag) == (arguments.recvTag == kNoTag)
                   ? u"a tag"_s
                   : u"the tag "_s +
                         tagArgumentText(arguments.sendTag == kNoTag ? arguments.recvTag : arguments.sendTag);
    case trace::ErrorClass::Type:
        return u"the datatype, which may not be committed,"_s;
    case trace::ErrorClass::Op:
        return u"the operation, which may not be defined for the datatype,"_s;
    default:
        return u"an argument"_s;
    }
}

/// Where a rank failed.
struct FailurePlace {
    FindingSide side;
    QString where; ///< "in relax"
    bool uncaughtException = false;
    QString function = {}; ///< that `where` names
};

/// `stack` is null, or has no frame of the program, if only the last MPI call is known.
FailurePlace failurePlace(const Evidence& evidence, RankId rank, const UserStack* stack) {
    FailurePlace place{evidence.lastSide(rank), {}};
    place.where = place.side.action;
    if (stack == nullptr || !stack->inProgram || (!place.side.after && stack->entered.startsWith(u"MPI_"))) {
        return place;
    }
    place.side = evidence.side(rank, evidence.timeline.lastEvent(rank), *stack);
    place.function =
        stack->entered.isEmpty() ? functionLabel(stack->frames.front().function) : stack->entered;
    place.where = place.side.action = u"in "_s + place.function;
    place.uncaughtException = stack->entered == u"cxa_throw" || stack->entered == u"cxa_rethrow";
    return place;
}

FailurePlace failurePlace(const Evidence& evidence, RankId rank, const CheckResults::Note* end) {
    return failurePlace(evidence, rank,
                        end != nullptr ? &evidence.stackOf(rank, CodeAddress(end->call.site), end->call.stack)
                                       : nullptr);
}

/// The rank's last note of this signal, or of no signal. Earlier ones were handled.
const CheckResults::Note* endNote(const CheckResults& results, int signal, bool sanitizer = false) {
    const auto notes = results.notes(trace::CheckRecord::Kind::End);
    const auto found = std::find_if(notes.rbegin(), notes.rend(), [&](const CheckResults::Note& one) {
        return one.count == std::uint64_t(signal) && one.text.empty() != sanitizer;
    });
    return found != notes.rend() ? &*found : nullptr;
}

void reportCrash(RankId rank, int signal, const QString& how, const FailurePlace& place,
                 FindingList& findings) {
    const QString cause = place.uncaughtException ? u"because of an uncaught C++ exception"_s : place.where;
    Finding& crash =
        findings.add(FindingKind::Crash, u"Rank %1 %2 %3."_s.arg(rankText(rank), how, cause), {place.side});
    if (crash.count == 1) { // as its text, these describe the first occurrence
        crash.signal = signal;
        crash.isDeliberate =
            signal == SIGABRT && (place.uncaughtException || abortsOnPurpose(place.function));
    }
}

/// True if the rank has crashed.
bool findCrash(const Evidence& evidence, const CheckResults& results, RankId rank, FindingList& findings) {
    const Evidence::Rank& state = evidence.ranks[std::size_t(rank.value())];
    const RankEnd* end = evidence.timeline.endOf(rank);
    const int signal =
        state.signal == 0 && end != nullptr && end->kind == RankEnd::Kind::Signal ? end->code : state.signal;
    const MaybeCall last = evidence.lastCall(rank);
    if (state.faultyPart != trace::LibraryPart::None) {
        const trace::FaultWords& words = trace::kFaultWords.at(std::size_t(state.faultyPart));
        findings.add(
            FindingKind::StoplineFault,
            u"Rank %1 %2 %3"_s.arg(rankText(rank), QLatin1String(words.text), QLatin1String(words.remedy)),
            {evidence.lastSide(rank)});
        return true;
    }
    if (const CheckResults::Note* verdict = endNote(results, 0, true)) {
        reportCrash(rank, 0,
                    u"was stopped by AddressSanitizer for a %1"_s.arg(QString::fromUtf8(verdict->text)),
                    failurePlace(evidence, rank, verdict), findings);
        return true;
    }
    if (signal != 0 && !(last && !evidence.finished(*last) && results.rejected(*last))) {
        const UserStack stopped = userStackOf(state.stackAtSignal, {});
        reportCrash(rank, signal, u"was "_s + killedText(signal),
                    state.signal != 0 ? failurePlace(evidence, rank, &stopped)
                                      : failurePlace(evidence, rank, endNote(results, signal)),
                    findings);
    }
    return signal != 0;
}

void reportMpiError(const Evidence& evidence, const CheckResults& results, RankId rank, const RankEnd& end,
                    FindingList& findings) {
    using enum FindingKind;
    const auto error = trace::ErrorClass(end.code);
    const auto call = evidence.timeline.callAt(rank, end.failedCall);
    const bool mismatch =
        findings.has(Truncation) || findings.has(TypeMismatch) || findings.has(CollectiveMismatch);
    if ((call && results.rejected(*call)) || findings.has(OutsideMpi) ||
        (findings.has(RmaEpoch) && findings.hasErrors()) || findings.has(RmaBounds) ||
        (mismatch && !trace::isRefusal(error))) {
        return;
    }
    if (call && trace::isRefusal(error)) {
        findings.add(InvalidArgument,
                     u"%1 rejects %2 with %3."_s.arg(evidence.nameOf(*call),
                                                     rejectedArgument(evidence, *call, error),
                                                     QString::fromLatin1(trace::errorName(error))),
                     {evidence.side(*call)});
        return;
    }
    const FailurePlace place = failurePlace(evidence, rank, endNote(results, 0));
    if (findings.find(InvalidArgument, place.side) == nullptr) {
        findings.add(MpiError, u"Rank %1 %2 %3."_s.arg(rankText(rank), rankEndText(end), place.where),
                     {place.side});
    }
}

void reportTimeout(const Evidence& evidence, FindingList& findings) {
    std::vector<FindingSide> groups;
    for (std::int32_t i = 0; i < evidence.timeline.rankCount(); ++i) {
        FindingSide side = evidence.lastSide(RankId(i));
        side.action = side.lastCallText();
        const auto group = std::ranges::find_if(groups, [&](const FindingSide& one) {
            return one.site == side.site && isSameStack(one.stack, side.stack) && one.after == side.after;
        });
        if (group == groups.end()) {
            groups.push_back(side);
        } else {
            group->ranks << RankId(i);
        }
    }
    std::ranges::stable_sort(groups, {}, [](const FindingSide& one) {
        return std::tuple(!one.after, one.label.endsWith(u"Finalize"), one.ranks.size());
    });
    findings.add(FindingKind::Timeout,
                 u"The time limit ended the job with %1 %2."_s.arg(ranksPhrase(groups.front().ranks),
                                                                   groups.front().action),
                 groups);
}

} // namespace

void findFailures(const Evidence& evidence, const std::vector<CheckResults>& results, FindingList& findings) {
    using Kind = RankEnd::Kind;
    std::vector<std::pair<RankId, const RankEnd*>> exits;
    for (std::int32_t i = 0; i < evidence.timeline.rankCount(); ++i) {
        const RankId rank(i);
        const RankEnd* end = evidence.timeline.endOf(rank);
        const CheckResults& own = results[std::size_t(i)];
        if (findCrash(evidence, own, rank, findings) ||
            std::ranges::count(own.problems(), trace::RankProblem::Exception, &trace::CheckRecord::problem) >
                0) {
            continue;
        }
        if (evidence.activity(rank) == Evidence::Activity::Exiting ||
            (end != nullptr && end->kind == Kind::ExitWithoutFinalize)) {
            const FailurePlace place = failurePlace(evidence, rank, endNote(own, 0));
            findings.add(FindingKind::MissingFinalize,
                         u"Rank %1 exits without MPI_Finalize %2."_s.arg(rankText(rank),
                                                                         evidence.lastSide(rank).action),
                         {place.side});
        } else if (end == nullptr || !end->isFailure()) {
            continue;
        } else if (end->kind == Kind::MpiError) {
            reportMpiError(evidence, own, rank, *end, findings);
        } else if (end->kind == Kind::Abort) {
            findings.add(FindingKind::Abort, u"Rank %1 %2."_s.arg(rankText(rank), rankEndText(*end)),
                         {evidence.lastSide(rank)});
        } else {
            exits.emplace_back(rank, end);
        }
    }
    if (evidence.timedOut) {
        reportTimeout(evidence, findings);
    }
    // Ranks also exit with an error code when MPI ends the job because of another.
    const bool explained = findings.has(FindingKind::OutsideMpi);
    const bool otherErrors = findings.hasErrors();
    for (const auto& [rank, end] : exits) {
        if (!explained && (!otherErrors || (evidence.finalizes(rank) && evidence.lastSide(rank).after))) {
            findings.add(FindingKind::ExitCode, u"Rank %1 %2."_s.arg(rankText(rank), rankEndText(*end)),
                         {evidence.lastSide(rank)});
        }
    }
}

} // namespace stopline::replay
