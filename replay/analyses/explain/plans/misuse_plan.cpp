// An error that the checks have found in the arguments of MPI calls.
#include "replay/analyses/explain/plans/deciding_branch.h"
#include "replay/analyses/explain/plans/plans.h"
#include "replay/analyses/explain/plans/suspicions.h"
#include "replay/analyses/explain/plans/wrong_arguments.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

Task<QVector<OriginChoice>> argumentsOf(Inquest& inquest, CallRef call) {
    OriginChoice choice = instructionAt(call.rank, {});
    choice.query.sent.event = inquest.timeline().call(call).begin.value();
    const Trail trail = co_await trailOf(inquest, choice);
    co_return trail.values();
}

/// Their arguments have nothing to do with each other.
bool hasDifferentCollectives(const Timeline& timeline, const Finding& finding) {
    const std::vector<FindingSide>& sides = finding.sides;
    return sides.size() > 1 && sides[0].call && sides[1].call && timeline.collectiveOf(*sides[0].call) &&
           detailsOf(timeline, *sides[0].call).function != detailsOf(timeline, *sides[1].call).function;
}

bool isMisuse(const Finding& finding) {
    return finding.level == FindingLevel::Error && finding.kind >= FindingKind::InvalidArgument &&
           finding.kind < FindingKind::Exception;
}

/// Returns true if the rank still waits in this call, or if its message has found no partner.
bool isOpen(const Timeline& timeline, CallRef call) {
    return lastCallOf(timeline, call.rank) == call ||
           std::ranges::any_of(timeline.openMessages(), [&](MessageIndex index) {
               const Message open = timeline.messages()[index.value()];
               return open.send == MaybeCall(call) || open.post == MaybeCall(call);
           });
}

/// Returns true if the symptom depends on the calls of the finding. A wrong call can be harmless beside a
/// failure or a hang elsewhere, and calls that only look unusual are no errors at all.
bool leadsToSymptom(const Inquest& inquest, const Finding& finding) {
    const Timeline& timeline = inquest.timeline();
    if (hasMatchedCalls(timeline, finding)) {
        return false;
    }
    if (const std::optional<RankView>& failed = inquest.ending.failed) {
        return hasFailedInMpi(*failed) &&
               (finding.kind == FindingKind::CollectiveMismatch || finding.ranks.contains(failed->rank));
    }
    switch (inquest.result.kind) {
    case explain::Symptom::Nan:
    case explain::Symptom::Difference:
        return false;
    case explain::Symptom::Deadlock:
        // A near match is found from the calls that hang, and a mismatch shifts all later collectives.
        return finding.kind == FindingKind::NearMatch || finding.kind == FindingKind::CollectiveMismatch ||
               std::ranges::any_of(finding.sides, [&timeline](const FindingSide& side) {
                   return side.call && isOpen(timeline, *side.call);
               });
    default:
        return true;
    }
}

} // namespace

bool hasMatchedCalls(const Timeline& timeline, const Finding& finding) {
    const std::vector<FindingSide>& sides = finding.sides;
    if (finding.kind != FindingKind::NearMatch || sides.size() < 2) {
        return false;
    }
    const MaybeCall one = sides[0].call;
    const MaybeCall other = sides[1].call;
    return one && other && timeline.collectiveOf(*one) &&
           timeline.collectiveOf(*one) == timeline.collectiveOf(*other);
}

void listOtherMisuse(Inquest& inquest) {
    constexpr int kMostListed = 3;
    explain::Explanation& result = inquest.result;
    int count = 0;
    for (const Finding& finding : inquest.findings) {
        if (!isMisuse(finding) || finding.text == inquest.ending.text || finding.text == result.symptom ||
            std::ranges::count(inquest.verdicts, finding.text, &explain::Verdict::finding) != 0 ||
            ++count > kMostListed) {
            continue;
        }
        const FindingSource source = finding.sides.empty() ? FindingSource() : finding.sides.front().source;
        const SourceLocation place{source.file, source.line, {}, {}};
        const QString text =
            place.known() ? u"%1 See %2."_s.arg(finding.text, lineText(place)) : finding.text;
        if (result.hasSymptom()) {
            result.otherSymptoms.emplace_back(explain::Symptom::Misuse, text);
        } else {
            inquest.setSymptom(explain::Symptom::Misuse, text);
        }
    }
    if (count > kMostListed) {
        inquest.note(u"There are more errors in MPI calls; `findings` lists them"_s);
    }
}

Task<> explainMisuse(Inquest& inquest) {
    // While a rank is in an endless loop, the others wait at harmless near matches.
    const bool hasSymptom = inquest.result.hasSymptom();
    std::vector<Finding> candidates = inquest.findings;
    std::erase_if(candidates, [hasSymptom](const Finding& one) {
        const bool isNearMatch = one.kind == FindingKind::NearMatch && one.level != FindingLevel::Note;
        return !(isNearMatch && hasSymptom) && one.kind != FindingKind::MpiError && !isMisuse(one);
    });
    if (candidates.empty()) {
        co_return Unit{};
    }
    std::ranges::stable_partition(candidates, std::bind_front(leadsToSymptom, std::cref(inquest)));
    const Finding* finding = &candidates.front();
    if (!hasSymptom) {
        inquest.setSymptom(explain::Symptom::Misuse, Inquest::sentence(finding->rule().summary.toString()));
    }
    const std::optional<RankView>& failed = inquest.ending.failed;
    const bool isTied = leadsToSymptom(inquest, *finding);
    const std::vector<FindingSide>& sides = finding->sides;
    // The plan for a hang has examined the other kinds.
    const bool mayBeShifted = failed || (finding->kind != FindingKind::NearMatch &&
                                         finding->kind != FindingKind::CollectiveMismatch);
    if (isTied && mayBeShifted && inquest.verdicts.empty() && sides.size() > 1 && sides[0].call &&
        sides[1].call) {
        const QStringList notes = inquest.result.notes;
        const std::vector<Omission> omissions =
            omissionsBetween(inquest.timeline(), *sides[0].call, *sides[1].call);
        const bool isShifted = co_await addDecidingBranch(inquest, omissions);
        if (isShifted) { // the arguments of such calls have nothing to do with each other
            addFinding(inquest, *finding, isTied);
            co_return Unit{};
        }
        inquest.result.notes = notes;
    }
    explain::Verdict& verdict = addFinding(inquest, *finding, isTied);
    if (verdict.steps.isEmpty() || inquest.skipsScript(verdict.steps.first().location) ||
        hasDifferentCollectives(inquest.timeline(), *finding)) {
        co_return Unit{};
    }

    constexpr int kPeerArgument = 4;
    constexpr int kMostInputs = 3;
    const bool comparesCalls = isDisagreement(*finding);
    std::vector<CallRef> examined;
    std::vector<QVector<OriginChoice>> calls;
    for (const FindingSide& side : finding->sides) {
        if (side.call && !side.after && calls.size() < (comparesCalls ? 2U : 1U)) {
            const QVector<OriginChoice> arguments = co_await argumentsOf(inquest, *side.call);
            examined.push_back(*side.call);
            calls.push_back(arguments);
        }
    }
    // Sends and receives have their count, peer and tag at the same positions. Their peers differ in any
    // case.
    const auto first = finding->sides.empty() ? MaybeCall() : finding->sides.front().call;
    const bool isCollective = first && inquest.timeline().collectiveOf(*first);
    if (calls.empty() || (isCollective && finding->kind == FindingKind::NearMatch)) {
        co_return Unit{};
    }
    if (calls.size() == 1) {
        const bool isRefused =
            finding->kind == FindingKind::InvalidArgument || finding->kind == FindingKind::MpiError;
        const std::optional<OriginChoice> invalid =
            isRefused ? invalidArgumentOf(inquest.timeline(), examined.front(), calls.front()) : std::nullopt;
        if (invalid) {
            const QVector<OriginChoice> wrong(1, *invalid);
            co_await addInputs(inquest, verdict, wrong, kMostInputs);
        }
        co_return Unit{};
    }
    std::ranges::stable_partition(calls.front(),
                                  std::bind_front(isUnmatchedTagOrRoot, std::cref(inquest.timeline()),
                                                  examined.front(), examined.back()));
    for (const OriginChoice& one : std::as_const(calls.front())) {
        const auto other =
            std::ranges::find(calls.back(), one.scalar.expression,
                              [](const OriginChoice& choice) { return choice.scalar.expression; });
        if (other != calls.back().end() && other->scalar.text() != one.scalar.text() &&
            (isCollective || one.argument != kPeerArgument)) {
            const QVector<OriginChoice> wrong{one, *other};
            co_return co_await addInputs(inquest, verdict, wrong, kMostInputs);
        }
    }
    co_return Unit{};
}

} // namespace stopline::replay
