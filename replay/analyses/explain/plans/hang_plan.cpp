// A deadlock, or ranks that call different collectives.
#include "replay/analyses/explain/inquest/reasons.h"
#include "replay/analyses/explain/plans/deciding_branch.h"
#include "replay/analyses/explain/plans/failed_test.h"
#include "replay/analyses/explain/plans/plans.h"
#include "replay/analyses/explain/plans/python_unwinding.h"
#include "replay/analyses/explain/plans/suspicions.h"

#include <set>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Step;

namespace {

/// Wrappers hide the lines from which two different collective calls come.
Task<> addPartedCalls(Inquest& inquest, CallRef one, CallRef other) {
    const seek::SourceStack own = co_await stackOfCall(inquest, one);
    const seek::SourceStack theirs = co_await stackOfCall(inquest, other);
    const auto parted = std::ranges::mismatch(own, theirs);
    if (parted.in1 == own.end() || parted.in2 == theirs.end() ||
        (own.end() - parted.in1 == 1 && theirs.end() - parted.in2 == 1)) {
        co_return Unit{};
    }
    explain::Verdict& verdict =
        inquest.addLead(u"Two ranks disagree. They make different collective calls from these lines."_s,
                        {u"why"_s}, Blame::Either);
    const auto addCall = [&](CallRef call, const seek::SourceFrame& frame) {
        Step step = inquest.stepAt(call, Step::Role::Cause, inquest.session.recording.callText(call));
        step.location = sourceOfPlace(frame);
        verdict.add(step);
    };
    addCall(one, *parted.in1);
    addCall(other, *parted.in2);
    co_return Unit{};
}

/// A rank that polls can miss the message that would have told it to stop.
void addUnreceivedMessage(Inquest& inquest, explain::Verdict& verdict) {
    const Timeline& timeline = inquest.timeline();
    for (const MessageIndex index : timeline.openMessages()) {
        const Message open = timeline.messages()[index.value()];
        if (open.state == MessageState::Unreceived && open.send &&
            timeline.call(*open.send).end.value() != 0) {
            verdict.claim += u" Rank %1 has not received a message with tag %2 from rank %3."_s.arg(
                rankText(open.receiver), QString::number(open.tag), rankText(open.sender));
            verdict.add(inquest.stepAt(*open.send, Step::Role::Input, u"sends that message"_s));
            return;
        }
    }
}

/// An exception takes a rank past its calls without any branch. Returns true if that has happened.
Task<bool> explainUnwinding(Inquest& inquest, std::vector<Omission> omissions, std::vector<Omission> later) {
    constexpr std::size_t kMostRanks = 4;
    std::ranges::copy(later, std::back_inserter(omissions));
    std::set<RankId> asked;
    for (const Omission& omission : omissions) {
        const LanguageId language = languageOfFile(inquest.session.recording.sourceOf(omission.instead).file);
        if (language == LanguageId::Fortran || asked.size() == kMostRanks ||
            !asked.insert(omission.rank).second) {
            continue;
        }
        inquest.setActivity(u"looking for an exception"_s);
        Task<bool> search = language == LanguageId::Python ? followPythonException(inquest, omission)
                                                           : followOpenThrow(inquest, omission.instead);
        const Result<bool> isUnwinding = co_await attempt(std::move(search));
        if (isUnwinding && isUnwinding.value()) {
            co_return true;
        }
    }
    co_return false;
}

} // namespace

Task<> explainDeadlock(Inquest& inquest) {
    const auto findingOf = [&inquest](FindingKind kind) {
        const auto found = std::ranges::find(inquest.findings, kind, &Finding::kind);
        return found != inquest.findings.end() ? &*found : nullptr;
    };
    // The other ranks wait for one that has failed, which is no fault of theirs.
    const Finding* deadlock = inquest.ending.failed ? nullptr : findingOf(FindingKind::Deadlock);
    const Finding* mismatch = findingOf(FindingKind::CollectiveMismatch);
    if (deadlock == nullptr && mismatch == nullptr) {
        co_return Unit{};
    }
    inquest.setSymptom(deadlock != nullptr ? explain::Symptom::Deadlock : explain::Symptom::Misuse,
                       (deadlock != nullptr ? deadlock : mismatch)->text);
    // A hang can come long after the first calls that did not belong together.
    const Finding* first =
        findingOf(FindingKind::NearMatch) != nullptr ? findingOf(FindingKind::NearMatch) : mismatch;
    const bool hasPair =
        first != nullptr && first->sides.size() > 1 && first->sides[0].call && first->sides[1].call;
    const Timeline& timeline = inquest.timeline();
    const std::vector<Omission> omissions =
        hasPair ? omissionsBetween(timeline, *first->sides[0].call, *first->sides[1].call)
                : findOmissions(timeline);
    // Calls from different stacks can be correct. The calls that hang are examined too in that case.
    const std::vector<Omission> later =
        hasPair && hasMatchedCalls(timeline, *first) ? findOmissions(timeline) : std::vector<Omission>();
    bool isExplained = co_await explainUnwinding(inquest, omissions, later);
    if (!isExplained) {
        isExplained = co_await addDecidingBranch(inquest, omissions);
    }
    const bool mayBeShifted = hasPair && first->level != FindingLevel::Note;
    if (!isExplained && !mayBeShifted) {
        isExplained = co_await addDecidingBranch(inquest, later);
    }
    if (isExplained) {
        co_return Unit{};
    }
    if (hasPair && !omissions.empty() &&
        detailsOf(timeline, omissions.front().waiter).function !=
            detailsOf(timeline, omissions.front().instead).function) {
        co_await attempt(addPartedCalls(inquest, omissions.front().waiter, omissions.front().instead));
    }
    co_await explainMisuse(inquest);
    const auto hasLead = [&inquest] {
        return std::ranges::any_of(inquest.verdicts, &explain::Verdict::reachesSymptom);
    };
    if (!hasLead() && deadlock != nullptr) {
        co_await attempt(addEndOfMessages(inquest, findOmissions(timeline)));
    }
    if (!hasLead() && deadlock != nullptr) {
        explain::Verdict& verdict = addFinding(inquest, *deadlock);
        verdict.blame = Blame::None;
        verdict.claim = u"None of these calls can complete, and no tested branch leads to a missing call."_s;
        addUnreceivedMessage(inquest, verdict);
    }
    std::ranges::stable_partition(inquest.verdicts, &explain::Verdict::reachesSymptom);
    co_return Unit{};
}

} // namespace stopline::replay
