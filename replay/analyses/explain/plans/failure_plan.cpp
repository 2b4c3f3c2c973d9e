// A crash, an abort, an exception or an error exit.
#include "replay/analyses/explain/growth/growth_rule.h"
#include "replay/analyses/explain/growth/large_values.h"
#include "replay/analyses/explain/inquest/guards.h"
#include "replay/analyses/explain/inquest/reasons.h"
#include "replay/analyses/explain/plans/abnormal_values.h"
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
                        {u"origin rank "_s + rankText(rank), u"operand auto"_s});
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

/// The branches of an error handler only decide how the rank ends: it ends in that function either way.
Task<bool> endsEitherWay(Inquest& inquest, const Guard& guard) {
    const seek::Mark moment = co_await momentOf(inquest, guard);
    const experiment::Request request{experiment::Request::Kind::ToEnd,
                                      {experiment::Change::Kind::Branch, moment}};
    const experiment::Trial trial = co_await inquest.test(guard.rank, request);
    const experiment::Outcome& end = trial.changed;
    co_return end.spot.function == guard.decision.branch.function &&
        (end.ending == experiment::Outcome::Ending::Crash
             ? trial.control.ending == end.ending
             : !end.call.starts_with("MPI_") || end.call == "MPI_Abort" || end.call == "MPI_Finalize");
}

/// The tests of a program's own printf only decide which rank prints.
bool printsForCaller(Inquest& inquest, const seek::SourceFrame& frame) {
    const QString statement = inquest.statementAt(sourceOfPlace(frame));
    return statement.contains(u"vprintf") || statement.contains(u"vfprintf");
}

/// As in `if (rank == 0) print`.
Task<bool> onlyTestsRank(Inquest& inquest, const Guard& guard) {
    constexpr int kMostCopies = 4;
    const seek::Mark moment = co_await momentOf(inquest, guard);
    OriginChoice next = instructionAt(guard.rank, moment);
    Trail trail;
    for (int copies = 0; copies <= kMostCopies; ++copies) {
        co_await extendQuietly(inquest, trail, next);
        if (trail.values().size() != 1 || trail.values().first().scalar.kind == u"real") {
            break;
        }
        next = trail.values().first();
    }
    co_return trail.chain.answer.links.back().by == "MPI_Comm_rank";
}

/// The last test outside error handlers, as the jumps of its line, the latest first. Empty if there is none.
Task<std::vector<Guard>> decisiveGuards(Inquest& inquest, RankId rank, const seek::ExecutedPlace& place) {
    constexpr std::uint64_t kMostCalls = 4;
    std::vector<Guard> inHandler;
    for (std::uint64_t back = 0; back < kMostCalls && 2 * back <= place.stretch.event; ++back) {
        const std::vector<Guard> guards =
            co_await guardsOf(inquest, place, rank, place.stretch.event - 2 * back);
        for (auto guard = guards.begin(); guard != guards.end(); ++guard) {
            if (guard->leadsAway()) {
                continue;
            }
            const std::vector<Guard> line(
                guard, std::find_if(guard, guards.end(), [&guard](const Guard& one) {
                    return one.decision.branch != guard->decision.branch || one.leadsAway();
                }));
            if (line.size() == 1 && inquest.ending.failed.value().phase != RankPhase::Stopped) {
                const bool choosesPrinter = co_await onlyTestsRank(inquest, *guard);
                if (choosesPrinter) {
                    inHandler = inHandler.empty() ? line : inHandler;
                    continue;
                }
            }
            if (place.stack.empty() || guard->decision.branch.function == place.stack.front().function) {
                co_return line;
            }
            if (guard->decision.branch.function == place.stack.back().function &&
                printsForCaller(inquest, place.stack.back())) {
                continue;
            }
            const bool isInHandler = co_await endsEitherWay(inquest, *guard);
            if (!isInHandler) {
                co_return line;
            }
            inHandler = inHandler.empty() && inquest.verdicts.empty() ? line : inHandler;
        }
    }
    co_return inHandler;
}

/// Adds a caught exception as a fact, and returns its place.
Task<seek::ExecutedPlace> findThrow(Inquest& inquest, RankId rank, const seek::ExecutedPlace& failed) {
    const seek::ExecutedPlace place = co_await inquest.ask(rank, questions::placeOfThrow(failed.moment));
    explain::Fact fact{explain::Fact::Kind::Throw,
                       u"Shortly before, rank %1 has thrown a C++ exception here:"_s.arg(rankText(rank))};
    for (const seek::SourceFrame& frame : std::views::reverse(place.stack)) {
        const SourceLocation location = sourceOfPlace(frame);
        fact.frames.append({u"#%1"_s.arg(fact.frames.size()), location, inquest.statementAt(location)});
    }
    fact.commands = {u"catch throw"_s, u"reverse-continue"_s};
    inquest.addFact(fact);
    co_return place;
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

constexpr int kSearchesPerInput = 4;

/// It asks about the line to which the test has led.
QString commandForTest(RankId rank, const seek::ExecutedPlace& place, const Guard& guard) {
    const auto frame =
        std::ranges::find(place.stack, guard.decision.branch.function, &seek::SourceFrame::function);
    return whyCommand(frame != place.stack.end() ? *frame : place.stack.back(), {rank});
}

Task<> followLastTest(Inquest& inquest, RankId rank, const seek::ExecutedPlace& place,
                      const QString& outcome) {
    constexpr std::size_t kMostJumps = 3;
    const std::vector<Guard> guards = co_await decisiveGuards(inquest, rank, place);
    if (guards.empty() || place.stack.empty()) {
        co_return failure(u"no branch shortly before %1 has led to it"_s.arg(outcome));
    }
    const seek::Mark moment = co_await momentOf(inquest, guards.front());
    // Turning this branch would always avoid the failure, so that experiment would prove nothing.
    explain::Verdict& verdict = inquest.addLead(u"This is the last test that has led to %1."_s.arg(outcome),
                                                {commandForTest(rank, place, guards.front())});
    const seek::SourceFrame& frame = place.stack.back();
    const seek::Trigger last = place.moment.hops.empty() ? seek::Trigger() : place.moment.hops.back().trigger;
    verdict.add(inquest.stepAt(rank,
                               {place.moment, place.stretch.event,
                                last.kind == seek::Trigger::Kind::Code ? last.address : 0, frame.file,
                                frame.line, frame.function},
                               Step::Role::Effect, outcome));
    Trail branch = co_await examineInstruction(inquest, rank, moment);
    const auto test = std::prev(inquest.verdicts.end());
    const auto isFinite = [&branch] {
        return std::ranges::all_of(branch.values(), &Scalar::isFinite, &OriginChoice::scalar);
    };
    const bool testsReal = largestOperand(branch).has_value(); // a blow-up then needs no other jump
    if (testsReal && isFinite()) {
        co_await explainGrowth(inquest, branch);
    }
    const std::size_t jumps = testsReal && hasGrowth(inquest) ? 1 : std::min(guards.size(), kMostJumps);
    for (std::size_t i = 1; i < jumps; ++i) { // as in `failed && rank == 0`
        const seek::Mark earlier = co_await momentOf(inquest, guards[i]);
        const Trail part = co_await examineInstruction(inquest, rank, earlier);
        for (const OriginChoice& one : part.chain.choices) {
            if (!one.isNameless &&
                std::ranges::none_of(branch.chain.choices, [&one](const OriginChoice& known) {
                    return known.scalar.expression == one.scalar.expression;
                })) {
                branch.chain.choices << one;
            }
        }
    }
    if (!testsReal && isFinite()) {
        co_await explainGrowth(inquest, branch);
    }
    if (hasGrowth(inquest)) { // the test has only noticed it
        QVector<Step>& steps = inquest.verdicts.front().steps;
        if (steps.last().moment != branch.end().moment) {
            steps << testStep(branch);
        }
        inquest.verdicts.erase(test);
        co_return Unit{};
    }
    co_await addBranch(inquest, verdict, branch, kSearchesPerInput);

    // The program's own test for NaNs only reports one, so its origin goes first.
    const QVector<OriginChoice> operands = branch.values();
    const auto bad =
        std::ranges::find_if(operands, [](const OriginChoice& one) { return !one.scalar.isFinite(); });
    if (bad != operands.end()) {
        const PrintedValue tested{*bad, Step::of(branch.end(), Step::Role::Effect)};
        co_await followNan(inquest, tested);
        inquest.verdicts.splice(inquest.verdicts.end(), inquest.verdicts, test);
    }
    co_return Unit{};
}

Task<> followTestedValue(Inquest& inquest, const RankView& view) {
    inquest.setActivity(u"looking for the failed test"_s);
    const seek::ExecutedPlace place = co_await placeOfFailure(inquest, view);
    if (inquest.ending.signal == SIGFPE) {
        explain::Verdict& verdict =
            inquest.addLead(u"This operation fails because of its operands."_s, {u"origin EXPRESSION"_s});
        const Trail operation =
            co_await blameBranch(inquest, verdict, view.rank, place.moment, kSearchesPerInput);
        co_await explainGrowthBeforeNan(inquest, operation);
        co_return Unit{};
    }
    const Result<seek::ExecutedPlace> thrown = co_await attempt(findThrow(inquest, view.rank, place));
    if (thrown) { // the exception can also be a harmless one
        const QString outcome = u"that exception"_s;
        co_await attempt(followLastTest(inquest, view.rank, thrown.value(), outcome));
        if (hasGrowth(inquest)) {
            co_return Unit{};
        }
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
    const bool isInScript = ending.signal == 0 && inquest.skipsScript(view.location);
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
