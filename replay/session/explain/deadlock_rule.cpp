// A deadlock, or ranks that call different collectives. Other ranks and earlier iterations serve as the good
// run.
#include "replay/session/explain/guards.h"
#include "replay/session/explain/omissions.h"
#include "replay/session/explain/parted_values.h"
#include "replay/session/explain/rules.h"
#include "replay/session/explain/skipped_call.h"
#include "replay/session/explain/suspicions.h"

#include <array>
#include <ranges>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Step;

namespace {

constexpr std::size_t kMostOmissions = 6;

/// The branches that have led away from the missing call, or with `ofOwnCall` those that have led to the
/// other one.
Task<std::vector<Guard>> suspectedGuards(Inquest& inquest, const Omission& omission, bool ofOwnCall) {
    constexpr std::uint64_t kRecentCalls = 6;
    const std::uint64_t last = inquest.timeline().call(omission.instead).begin.value() - 1;
    if (ofOwnCall) {
        const seek::ExecutedPlace own = co_await placeOfCall(inquest, omission.instead);
        co_return co_await guardsOf(inquest, own, omission.rank, last);
    }
    std::vector<Guard> found;
    if (omission.example) {
        const seek::ExecutedPlace place = co_await placeOfCall(inquest, *omission.example);
        const std::uint64_t first = omission.example->rank == omission.rank
                                        ? inquest.timeline().call(*omission.example).end.value()
                                        : 2;
        std::vector<std::uint64_t> events(omission.continuesSeries ? 1 : 0, first);
        for (std::uint64_t event = last;
             event >= std::max<std::uint64_t>(first, 2) && events.size() < kRecentCalls; event -= 2) {
            events.push_back(event);
            // The ranks were in step at their last collective.
            const auto call = inquest.timeline().callAt(omission.rank, EventIndex(event));
            if (!call ||
                (omission.kind == Omission::Kind::Collective && inquest.timeline().collectiveOf(*call))) {
                break;
            }
        }
        for (const std::uint64_t event : events) {
            const std::vector<Guard> guards = co_await guardsOf(inquest, place, omission.rank, event);
            // The earliest line goes first, but of its tests the last one has decided.
            std::ptrdiff_t startOfLine = 0;
            for (const Guard& guard : std::views::reverse(guards)) {
                startOfLine = !found.empty() && found.back().decision.branch == guard.decision.branch &&
                                      found.back().request.stretch.event == event
                                  ? startOfLine
                                  : std::ssize(found);
                if (guard.leadsAway()) {
                    found.insert(found.begin() + startOfLine, guard);
                }
            }
        }
    }
    co_return found;
}

/// Either rank can be the wrong one, so the verdict also shows the waiter's branch. False if they are at the
/// test of one loop with different counters, and so have parted earlier.
Task<bool> addWaitersBranch(Inquest& inquest, explain::Verdict& verdict, const Omission& omission,
                            const Trail& own, const std::string& function) {
    const seek::ExecutedPlace place = co_await placeOfCall(inquest, omission.waiter);
    std::vector<Guard> guards =
        co_await guardsOf(inquest, place, omission.waiter.rank, place.stretch.event, true);
    const int line = own.end().location.line;
    const auto lineOf = [](const Guard& one) { return one.decision.branch.line; };
    if (std::ranges::count(guards, line, lineOf) == 0) { // its own call need not depend on that branch
        const seek::ExecutedPlace other = co_await placeOfCall(inquest, omission.instead);
        const std::vector<Guard> away =
            co_await guardsOf(inquest, other, omission.waiter.rank, place.stretch.event);
        std::ranges::copy_if(away, std::back_inserter(guards),
                             [&](const Guard& one) { return lineOf(one) == line; });
    }
    const QString always = guards.empty() ? u" in any case"_s : QString();
    if (omission.kind == Omission::Kind::Collective) { // both ranks would pass the tests inside a wrapper
        std::erase_if(guards,
                      [&function](const Guard& one) { return one.decision.branch.function != function; });
    }
    if (guards.empty()) {
        verdict.add(inquest.stepAt(omission.waiter, Step::Role::Cause, u"makes its call"_s + always));
        co_return true;
    }
    const auto same = std::ranges::find(guards, line, lineOf);
    const Guard& guard = same != guards.end() ? *same : guards.front();
    const seek::Mark moment = co_await momentOf(inquest, guard);
    const Trail theirs = co_await examineInstruction(inquest, guard.rank, moment);
    Step step = Step::of(theirs.end(), Step::Role::Cause);
    step.text = u"goes on to its call"_s +
                (theirs.operandsText().isEmpty() ? QString() : u", with "_s + theirs.operandsText());
    verdict.add(step);
    const QVector<OriginChoice> operands = same != guards.end() ? own.values() : QVector<OriginChoice>();
    for (const OriginChoice& operand : operands) {
        const auto isEqual = [&operand](const OriginChoice& one) {
            return one.scalar.expression == operand.scalar.expression &&
                   one.scalar.text() == operand.scalar.text();
        };
        if (std::ranges::none_of(theirs.chain.choices, isEqual)) {
            Trail origin;
            co_await extend(inquest, origin, operand);
            if (origin.end().location.line == line) {
                co_return false;
            }
        }
    }
    if (same != guards.end()) {
        const Status followed = co_await attempt(addPartingOfValues(inquest, verdict, own, theirs));
        if (!followed) {
            inquest.note(u"The deciding value was not followed on both ranks: "_s + followed.error().text);
        }
    }
    co_return true;
}

/// A rank can also be right to skip a collective, and be in its communicator by mistake.
void addCommunicator(Inquest& inquest, explain::Verdict& verdict, const Omission& omission) {
    if (const auto call = omission.constructorOfCommunicator(inquest.timeline())) {
        verdict.add(
            inquest.stepAt(*call, Step::Role::Input, u"has made both ranks members of the communicator"_s));
    }
}

/// Shows the branches of both ranks. No replay of one rank can show that the job would finish, or which of
/// them is wrong, so this stays a lead.
Task<> addDisagreement(Inquest& inquest, const Omission& omission, const Guard& guard, QString call,
                       QString evidence) {
    const QString rank = rankText(omission.rank);
    const QString waiter = rankText(omission.waiter.rank);
    explain::Verdict& verdict = inquest.addLead(
        u"Two ranks disagree. At this branch, rank %1 turns away from the %2 that rank %3 expects."_s.arg(
            rank, call, waiter),
        Blame::Either);
    verdict.evidence = std::move(evidence);
    verdict.add(inquest.stepAt(omission.waiter, Step::Role::Effect,
                               inquest.session.recording.callText(omission.waiter)));
    const seek::Mark moment = co_await momentOf(inquest, guard);
    const Trail branch = co_await blameBranch(inquest, verdict, omission.rank, moment, 2);
    addCommunicator(inquest, verdict, omission);
    const bool wereInStep =
        co_await addWaitersBranch(inquest, verdict, omission, branch, guard.decision.branch.function);
    if (!wereInStep) {
        verdict.blame = Blame::None;
        inquest.note(u"The ranks are in different iterations of that loop, so they have parted earlier"_s);
    } else if (!omission.isFinal(inquest.timeline())) {
        verdict.blame = Blame::None;
        inquest.note(u"Rank %1 may only be held up, and would then make the call later"_s.arg(rank));
    }
    co_return Unit{};
}

/// Turning a test inside a wrapper only skips its call. If the waiter has not come to that test, the ranks
/// have parted in a caller.
Task<bool> blameExtraCall(Inquest& inquest, const Omission& omission, const Guard& guard) {
    const seek::ExecutedPlace own = co_await placeOfCall(inquest, omission.instead);
    const seek::ExecutedPlace theirs = co_await placeOfCall(inquest, omission.waiter);
    const auto parted = std::ranges::mismatch(own.stack, theirs.stack).in1;
    const seek::SourceFrame& branch = guard.decision.branch;
    if (own.stack.end() - parted < 2 || branch.function != own.stack.back().function) {
        co_return false;
    }
    const std::vector<Guard> tested =
        co_await guardsOf(inquest, own, omission.waiter.rank, theirs.stretch.event, true);
    if (std::ranges::any_of(tested, [&branch](const Guard& one) { return one.decision.branch == branch; })) {
        co_return false;
    }
    const RecordingApi& recording = inquest.session.recording;
    explain::Verdict& verdict =
        inquest.addLead(u"Two ranks disagree. Rank %1 makes one call more than rank %2."_s.arg(
                            rankText(omission.rank), rankText(omission.waiter.rank)),
                        Blame::Either);
    verdict.evidence = u"In a replay without it, the next calls of both ranks match."_s;
    Step extra = inquest.stepAt(omission.instead, Step::Role::Cause, recording.callText(omission.instead));
    extra.location = {
        QString::fromStdString(parted->file), parted->line, QString::fromStdString(parted->function), {}};
    verdict.add(extra);
    verdict.add(inquest.stepAt(omission.waiter, Step::Role::Cause, recording.callText(omission.waiter)));
    co_return true;
}

/// The first branch whose experiment has ended early, and so has refuted nothing.
using UntestedBranch = std::optional<std::pair<Omission, Guard>>;

/// True if it has added a verdict.
Task<bool> testOmission(Inquest& inquest, const Omission& omission, bool ofOwnCall,
                        UntestedBranch& untested) {
    const bool isCollective = omission.kind == Omission::Kind::Collective;
    const std::vector<Guard> guards = co_await suspectedGuards(inquest, omission, ofOwnCall);
    // Collectives are often made through one wrapper, so their callers must agree too.
    std::vector<int> wanted;
    if (isCollective && !guards.empty()) {
        const seek::ExecutedPlace place = co_await placeOfCall(inquest, omission.waiter);
        const experiment::Request request{experiment::Request::Kind::ToNextCall, {.moment = place.moment}};
        const experiment::Trial trial = co_await inquest.test(omission.waiter.rank, request);
        wanted = trial.control.stack;
    }
    for (const Guard& guard : guards) {
        const seek::Mark moment = co_await momentOf(inquest, guard);
        const experiment::Request request{experiment::Request::Kind::ToNextCall,
                                          {experiment::Change::Kind::Branch, moment}};
        const experiment::Trial trial = co_await inquest.test(omission.rank, request);
        const auto isWanted = [&](const experiment::Outcome& outcome) {
            return omission.isMadeBy(inquest.timeline(), outcome.call, outcome.arguments) &&
                   (!isCollective || outcome.stack == wanted);
        };
        if (!untested && !ofOwnCall && trial.changed.ending != experiment::Outcome::Ending::Arrived &&
            trial.changed.ending != experiment::Outcome::Ending::Crash) {
            untested.emplace(omission, guard);
        }
        if (!isWanted(trial.changed) || isWanted(trial.control)) {
            continue;
        }
        if (ofOwnCall) {
            const bool isExtra = co_await blameExtraCall(inquest, omission, guard);
            if (isExtra) {
                co_return true;
            }
        }
        const QString call = QString::fromStdString(trial.changed.call);
        const QString evidence =
            u"In a replay that takes the other way, rank %1 makes the matching %2 in line %3."_s
                .arg(rankText(omission.rank), call)
                .arg(trial.changed.spot.line);
        Task<> added = addDisagreement(inquest, omission, guard, call, evidence);
        co_await added;
        co_return true;
    }
    co_return false;
}

/// Turning one branch does not help if several conditions fail, or if the call needs data that the rank
/// lacks.
Task<> suspectOmission(Inquest& inquest, const std::vector<Omission>& omissions) {
    const Omission& omission = omissions.front();
    // All ranks run one program, so this one may have left the way to the waiter's own call.
    Omission mirrored = omission;
    mirrored.example = omission.waiter;
    mirrored.continuesSeries = false;
    std::vector<Guard> away = co_await suspectedGuards(inquest, mirrored, false);
    if (away.empty() && omission.kind != Omission::Kind::Collective) {
        away = co_await suspectedGuards(inquest, omission, false);
    }
    for (std::size_t i = 0; away.empty() && i < std::min(omissions.size(), kMostOmissions); ++i) {
        // Either rank can have skipped the other's call.
        const std::array pairs{std::pair(omissions[i].waiter, omissions[i].instead),
                               std::pair(omissions[i].instead, omissions[i].waiter)};
        for (const auto& pair : pairs) {
            const Result<bool> isFound =
                co_await attempt(addDecidingBranch(inquest, pair.first, pair.second));
            if (isFound && isFound.value()) {
                co_return Unit{};
            }
        }
    }
    const seek::ExecutedPlace place = co_await placeOfCall(inquest, omission.waiter);
    std::ranges::stable_sort(away, std::greater(), [&place](const Guard& one) { // the innermost first
        const auto frame =
            std::ranges::find(place.stack, one.decision.branch.function, &seek::SourceFrame::function);
        return frame != place.stack.end() ? frame - place.stack.begin() : -1;
    });
    const std::vector<Guard> own =
        co_await guardsOf(inquest, place, omission.waiter.rank, place.stretch.event);
    if (away.empty() && own.empty()) {
        co_return Unit{};
    }
    const Guard& guard = away.empty() ? own.front() : away.front();
    const seek::Mark moment = co_await momentOf(inquest, guard);
    const QString rank = rankText(omission.rank);
    const QString waiter = rankText(omission.waiter.rank);
    explain::Verdict& verdict = inquest.addLead(
        away.empty()
            ? u"At this branch, rank %1 goes on to a call that rank %2 does not match."_s.arg(waiter, rank)
            : u"At this branch, rank %1 turns away from the call that rank %2 expects."_s.arg(rank, waiter));
    for (const CallRef call : {omission.instead, omission.waiter}) {
        verdict.add(inquest.stepAt(call, Step::Role::Effect, inquest.session.recording.callText(call)));
    }
    addCommunicator(inquest, verdict, omission);
    co_await blameBranch(inquest, verdict, guard.rank, moment, 2);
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
    inquest.setActivity(u"looking for the branch at which the ranks parted"_s);
    // A hang can come long after the first calls that did not belong together.
    const Finding* first =
        findingOf(FindingKind::NearMatch) != nullptr ? findingOf(FindingKind::NearMatch) : mismatch;
    const bool hasPair =
        first != nullptr && first->sides.size() > 1 && first->sides[0].call && first->sides[1].call;
    std::vector<Omission> omissions =
        hasPair ? omissionsBetween(inquest.timeline(), *first->sides[0].call, *first->sides[1].call)
                : findOmissions(inquest.timeline());
    // A rank that is only held up by another one is no cause.
    const auto isFinal = [&inquest](const Omission& one) { return one.isFinal(inquest.timeline()); };
    if (std::ranges::any_of(omissions, isFinal)) {
        std::erase_if(omissions, std::not_fn(isFinal));
    }
    std::erase_if(omissions, [&inquest](const Omission& one) {
        return inquest.skipsScript(inquest.session.recording.sourceOf(one.waiter)) ||
               inquest.skipsScript(inquest.session.recording.sourceOf(one.instead));
    });
    if (omissions.size() > kMostOmissions) {
        inquest.note(
            u"At most %1 of the %2 missing calls were examined"_s.arg(kMostOmissions).arg(omissions.size()));
    }
    UntestedBranch untested;
    for (const bool ofOwnCall : {false, true}) {
        for (std::size_t i = 0; i < std::min(omissions.size(), kMostOmissions); ++i) {
            const Result<bool> found =
                co_await attempt(testOmission(inquest, omissions[i], ofOwnCall, untested));
            if (!found) {
                inquest.note(found.error().text);
            } else if (found.value()) {
                co_return Unit{};
            }
        }
    }
    if (untested && untested->first.isFinal(inquest.timeline())) {
        Task<> added = addDisagreement(
            inquest, untested->first, untested->second, u"call"_s,
            u"A replay that takes the other way has ended before its next MPI call, for example at an input that the run never had. That refutes nothing."_s);
        co_await added;
        omissions.clear();
    }
    // For other calls that do not fit each other, their arguments tell more.
    if (!omissions.empty() && omissions.front().isFinal(inquest.timeline()) &&
        (hasPair ? detailsOf(inquest.timeline(), omissions.front().waiter).function !=
                       detailsOf(inquest.timeline(), omissions.front().instead).function
                 : first == nullptr)) {
        const Status added = co_await attempt(suspectOmission(inquest, omissions));
        if (!added) {
            inquest.note(added.error().text);
        }
    }
    co_await explainMisuse(inquest);
    if (inquest.verdicts.empty() && deadlock != nullptr) {
        explain::Verdict& verdict = addFinding(inquest, *deadlock);
        verdict.blame = Blame::None;
        verdict.claim =
            u"No tested branch leads to a missing call, so look at the order and the peers of these calls."_s;
        addUnreceivedMessage(inquest, verdict);
    }
    co_return Unit{};
}

} // namespace stopline::replay
