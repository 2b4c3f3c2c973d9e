// A crash, an abort, an exception or an error exit.
#include "replay/analyses/explain/growth/growth_rule.h"
#include "replay/analyses/explain/plans/abnormal_values.h"
#include "replay/analyses/explain/plans/failed_test.h"
#include "replay/analyses/explain/plans/nan_signs.h"
#include "replay/analyses/explain/plans/plans.h"
#include "replay/analyses/explain/plans/suspicions.h"
#include "replay/protocol/search_requests.h"

#include <csignal>
#include <ranges>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Step;

namespace {

Cure passesCrash() {
    return {experiment::Request{experiment::Request::Kind::ToEnd}, [](const experiment::Trial& trial) {
                using enum experiment::Outcome::Ending;
                const std::string& call = trial.changed.call;
                return trial.control.ending == Crash && trial.changed.ending == EndOfLog &&
                               call.starts_with("MPI_") && call != "MPI_Abort"
                           ? u"does not crash, and goes on to %1 in line %2"_s
                                 .arg(QString::fromStdString(call))
                                 .arg(trial.changed.spot.line)
                           : QString();
            }};
}

/// A search that has ended among the increments of a counter has found nothing there. The verdict then begins
/// with the statement that has computed another value from the counter, if that precedes the failed one.
void beginAfterCounter(explain::Verdict& verdict, const Trail& trail) {
    const QVector<OriginChoice> operands = trail.values();
    if (operands.size() != 1 || operands.first().remarkKind != seek::Operand::RemarkKind::PreviousValue) {
        return;
    }
    const QVector<OriginLink>& links = trail.chain.links;
    const auto isAtLineOf = [](const OriginLink& one, const OriginLink& other) {
        return one.rank == other.rank && lineText(one.location) == lineText(other.location);
    };
    qsizetype counter = links.size() - 1;
    while (counter > 0 && isAtLineOf(links[counter - 1], links.last())) {
        --counter;
    }
    qsizetype computed = counter;
    while (computed > 0 && links[computed].value == links[counter].value) {
        --computed;
    }
    if (!isAtLineOf(links[computed], links.first())) {
        verdict.steps.clear();
        verdict.addEffects(links.first(computed + 1));
        verdict.steps.insert(1, Step::of(links[counter], Step::Role::Input));
    }
}

Task<> followBadAddress(Inquest& inquest, RankId rank) {
    constexpr int kMostSearches = 10;
    const bool isForbidden = co_await blameBadOperand(inquest, rank);
    if (isForbidden) {
        inquest.keepsFirstLead = true;
        co_return Unit{};
    }
    inquest.setActivity(u"following the bad address"_s);
    const Command start = [&] {
        inquest.session.origin.clear();
        return inquest.session.origin.start(rank, {});
    };
    co_await inquest.command(start);
    Trail trail{.chain = inquest.session.origin.chain(), .readIn = UINT64_MAX};
    inquest.noteDoubts(rank, trail.chain.answer.doubts);
    inquest.symptomValues = trail.values();
    const auto overrun = [&trail] {
        return trail.end().kind == seek::Link::Kind::Assigned ? trail.chain.answer.links.back().by
                                                              : std::string();
    };
    // Branches have led to a constant. The counter of a search loop is among their operands, but is no cause.
    const auto wasChosen = [&trail] {
        return !trail.chain.choices.isEmpty() && trail.chain.choices.first().decides;
    };
    explain::Verdict& verdict =
        inquest.addLead(u"The value that makes the rank crash was traced back to here."_s,
                        {u"origin rank "_s + rankText(rank)});
    if (trail.chain.likelyChoice()) {
        verdict.commands << u"operand auto"_s;
    }
    verdict.addEffects(trail.chain.links);
    for (int count = 0; count < kMostSearches && overrun().empty() && !wasChosen() && trail.suspect();
         ++count) {
        co_await extendFurther(inquest, trail, 1);
        verdict.steps.clear();
        verdict.addEffects(trail.chain.links);
    }
    if (overrun().empty() && !wasChosen() && trail.suspect()) {
        beginAfterCounter(verdict, trail);
    }
    if (wasChosen() && !verdict.steps.isEmpty()) {
        trail.chain.choices.removeIf([](const OriginChoice& one) { return one.isNameless; });
        std::ranges::stable_sort(trail.chain.choices, std::greater(),
                                 &OriginChoice::remark); // a loop's body first
        verdict.steps.first().text = u"%1, a constant that branches have chosen with %2"_s.arg(
            trail.end().value, trail.operandsText());
        Task<> inputs = addInputs(inquest, verdict, trail.values().mid(0, 2), 3);
        co_await inputs;
    }
    Cure cure = passesCrash();
    if (overrun().empty()) {
        if (trail.end().kind == seek::Link::Kind::Unset || trail.end().kind == seek::Link::Kind::Allocated) {
            verdict.claim = u"The value that makes the rank crash was never set."_s;
        }
        Step use = Step::of(trail.chain.links.first(), Step::Role::Cause);
        use.callers = inquest.failedStack().mid(1);
        if (const seek::Link& end = trail.chain.answer.links.back();
            end.kind == seek::Link::Kind::Unset && !end.by.empty()) {
            const QString name = QString::fromStdString(end.by);
            verdict = {
                .claim =
                    u"%1 is never set on the way that rank %2 takes through %3. Its register still has a value of a caller."_s
                        .arg(name.contains(u' ') ? Inquest::sentence(name).chopped(1) : u"`%1`"_s.arg(name),
                             rankText(trail.end().rank), trail.end().location.function),
                .steps = {use, Step::of(trail.end(), Step::Role::Input)},
                .blame = Blame::Cause,
                .commands = verdict.commands};
            inquest.keepsFirstLead = true;
            co_return Unit{};
        }
        co_return co_await testSkippedAssignments(inquest, trail, cure, use);
    }
    verdict.claim =
        u"This store lies outside its array, and overwrites the value that makes the rank crash."_s;
    verdict.blame = Blame::Cause;
    cure.request.change = trail.changeOfStore({});
    const experiment::Trial trial = co_await inquest.test(trail.end().rank, cure.request);
    if (const QString success = cure.judge(trial); !success.isEmpty() && trail.end().rank == rank) {
        verdict.experiment = u"In a replay without this store, rank %1 %2."_s.arg(rankText(rank), success);
    }
    co_return Unit{};
}

/// An exit code alone has no place, so the last message of the rank stands for it.
Task<seek::ExecutedPlace> placeOfFailure(Inquest& inquest, const RankView& view) {
    co_await inquest.beginQueries();
    if (view.phase == RankPhase::Stopped) {
        const Mark stop = co_await inquest.session.queries.presentMark(view.rank);
        const auto question = questions::placeOfStop(stop);
        const Result<seek::ExecutedPlace> place = co_await attempt(inquest.ask(view.rank, question));
        if (place || view.why != StopWhy::ExitNoFinalize) {
            co_return place;
        }
    }
    // The last lines can be those of a runtime library, which a replay does not print.
    constexpr std::size_t kMostLines = 4;
    const OutputLog& output = inquest.session.queries.output();
    std::vector<PastQuery<seek::Spot>> queries;
    for (std::size_t i = output.lines().size(); i-- > 0 && queries.size() < kMostLines;) {
        const auto& printed = output.lines()[i];
        if (printed.rank == view.rank && !printed.text.trimmed().isEmpty() && !printed.text.startsWith('#') &&
            !printed.text.startsWith("\tat ")) {
            const seek::OutputRequest query = co_await output.queryFor(i);
            queries.push_back(questions::printingStatement(query));
        }
    }
    queries.push_back(questions::lastLine());
    Result<seek::Spot> found = failure(u"no place"_s);
    for (std::size_t i = 0; i < queries.size() && !found; ++i) {
        found = co_await attempt(inquest.ask(view.rank, queries[i]));
    }
    const seek::Spot line = co_await found;
    co_return co_await inquest.ask(view.rank, questions::placeAt(line.moment));
}

Task<> followTestedValue(Inquest& inquest, const RankView& view) {
    inquest.setActivity(u"looking for the failed test"_s);
    const bool hasBadIndex = co_await blameCheckedIndex(inquest, view.rank);
    if (hasBadIndex) {
        inquest.keepsFirstLead = true;
        co_return Unit{};
    }
    const seek::ExecutedPlace place = co_await placeOfFailure(inquest, view);
    if (inquest.ending.signal == SIGFPE) {
        constexpr int kSearchesPerOperand = 4;
        explain::Verdict& verdict =
            inquest.addLead(u"This operation fails because of its operands."_s, {u"origin EXPRESSION"_s});
        const Trail operation =
            co_await blameBranch(inquest, verdict, view.rank, place.moment, kSearchesPerOperand);
        co_await explainGrowthBeforeNan(inquest, operation);
        co_return Unit{};
    }
    co_await attempt(followLastThrow(inquest, view.rank, place)); // The exception can also be a harmless one.
    if (hasGrowth(inquest)) {
        co_return Unit{};
    }
    const QString outcome = u"the failure"_s;
    co_return co_await followLastTest(inquest, view.rank, place, outcome);
}

} // namespace

Task<> explainFailure(Inquest& inquest) {
    const Ending& ending = inquest.ending;
    if (ending.kind != explain::Symptom::Failure) {
        co_return Unit{};
    }
    const RankView& view = ending.failed.value();
    inquest.setSymptom(ending.kind, ending.text);
    if (hasFailedInMpi(view)) {
        co_await explainMisuse(inquest);
    }
    if (view.why == StopWhy::MpiError) {
        co_return Unit{};
    }
    co_await inquest.beginQueries();
    const NanList nans = co_await addFirstNanFact(inquest);
    // An exception from a Cython module has its innermost frame in that module's source.
    const QVector<SourceLocation> stack = inquest.failedStack();
    const auto script = std::ranges::find_if(stack, Inquest::isScript);
    const bool isRaised = view.location.file.endsWith(u".pyx") && script != stack.end();
    const bool isInScript = ending.signal == 0 && inquest.skipsScript(isRaised ? *script : view.location);
    const bool hasBadAddress = ending.signal == SIGSEGV || ending.signal == SIGBUS;
    // If the allocator aborts, no test of the program has led to that.
    if (!isInScript && (hasBadAddress || inquest.failedAllocator.isEmpty())) {
        Task<> search =
            hasBadAddress ? followBadAddress(inquest, view.rank) : followTestedValue(inquest, view);
        co_await inquest.orNote(std::move(search));
        if (!inquest.hasConfirmed() && !inquest.keepsFirstLead) {
            co_await explainGrowthBeforeNan(inquest, nans);
            co_await explainGrowthOfMessages(inquest, view.rank);
            co_await tieGrowthToSymptom(inquest);
        }
    }
    if (!hasFailedInMpi(view)) {
        co_await attempt(explainMisuse(inquest));
    }
    if (hasGrowth(inquest) && (ending.signal == 0 || ending.signal == SIGABRT || ending.signal == SIGFPE)) {
        inquest.ruleOut(
            u"a memory error"_s,
            Coverage::none(Coverage::Limit::Skipped, u"`check --memory` was not run after the blow-up"_s));
    } else if (!inquest.hasConfirmed() && !isInScript) {
        co_await searchCorruption(inquest, ending.signal != 0);
        // An index that is computed from a huge value leaves its array.
        std::ranges::stable_partition(
            inquest.verdicts, [](const explain::Verdict& one) { return one.plot && one.reachesSymptom; });
    }
    co_return Unit{};
}

} // namespace stopline::replay
