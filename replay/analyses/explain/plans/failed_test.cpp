#include "replay/analyses/explain/plans/failed_test.h"

#include "replay/analyses/explain/growth/growth_rule.h"
#include "replay/analyses/explain/growth/large_values.h"
#include "replay/analyses/explain/inquest/guards.h"
#include "replay/analyses/explain/inquest/reasons.h"
#include "replay/analyses/explain/plans/plans.h"

#include <ranges>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Step;

namespace {

constexpr int kSearchesPerInput = 4;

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
            const std::optional<RankView>& failed = inquest.ending.failed;
            if (line.size() == 1 && failed && failed->phase != RankPhase::Stopped) {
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

/// It asks about the line to which the test has led.
QString commandForTest(RankId rank, const seek::ExecutedPlace& place, const Guard& guard) {
    const auto frame =
        std::ranges::find(place.stack, guard.decision.branch.function, &seek::SourceFrame::function);
    return whyCommand(frame != place.stack.end() ? *frame : place.stack.back(), {rank});
}

Step stepAtPlace(const Inquest& inquest, RankId rank, const seek::ExecutedPlace& place, Step::Role role,
                 const QString& text) {
    const seek::SourceFrame& frame = place.stack.back();
    const seek::Trigger last = place.moment.hops.empty() ? seek::Trigger() : place.moment.hops.back().trigger;
    const seek::Spot spot{.moment = place.moment,
                          .event = place.stretch.event,
                          .pc = last.kind == seek::Trigger::Kind::Code ? last.address : 0,
                          .file = frame.file,
                          .line = frame.line,
                          .function = frame.function};
    return inquest.stepAt(rank, spot, role, text);
}

QString nounOf(const seek::Thrown& thrown) {
    return thrown.isPanic ? u"panic"_s : u"exception"_s;
}

/// Returns the type and the message in parentheses, as far as they are known.
QString contentsOf(const seek::Thrown& thrown) {
    const QString type = QString::fromStdString(thrown.type);
    if (!thrown.message.empty()) {
        return u" (%1: \"%2\")"_s.arg(type, QString::fromStdString(thrown.message).simplified());
    }
    return type.isEmpty() ? type : u" (%1)"_s.arg(type);
}

void addThrowFact(Inquest& inquest, RankId rank, const seek::Thrown& thrown, const QString& text) {
    explain::Fact fact{.kind = explain::Fact::Kind::Throw, .text = text};
    for (const seek::SourceFrame& frame : std::views::reverse(thrown.place.stack)) {
        const SourceLocation location = sourceOfPlace(frame);
        fact.frames.append({.label = u"#%1"_s.arg(fact.frames.size()),
                            .location = location,
                            .source = inquest.statementAt(location)});
    }
    if (!thrown.place.stack.empty()) {
        fact.commands = {whyCommand(thrown.place.stack.back(), {rank})};
    }
    inquest.addFact(fact);
}

} // namespace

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
    verdict.add(stepAtPlace(inquest, rank, place, Step::Role::Effect, outcome));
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

Task<> addLastTest(Inquest& inquest, explain::Verdict& verdict, RankId rank,
                   const seek::ExecutedPlace& place) {
    const std::vector<Guard> guards = co_await decisiveGuards(inquest, rank, place);
    if (guards.empty() || place.stack.empty()) {
        co_return Unit{};
    }
    const seek::Mark moment = co_await momentOf(inquest, guards.front());
    const Trail branch = co_await examineInstruction(inquest, rank, moment);
    Step test = Step::of(branch.end(), Step::Role::Input);
    test.text = branch.operandsText().isEmpty() ? u"has led there"_s
                                                : u"has led there, with "_s + branch.operandsText();
    verdict.add(test);
    verdict.commands << commandForTest(rank, place, guards.front());
    const QVector<OriginChoice> operands = branch.values();
    co_return co_await addInputs(inquest, verdict, operands, kSearchesPerInput);
}

Task<> followLastThrow(Inquest& inquest, RankId rank, const seek::ExecutedPlace& failed) {
    const std::optional<seek::Thrown> thrown =
        co_await inquest.ask(rank, questions::lastThrow(failed.moment));
    if (!thrown) {
        co_return Unit{};
    }
    const QString deed =
        thrown->isPanic ? u"has panicked"_s : u"has thrown a C++ exception"_s + contentsOf(*thrown);
    addThrowFact(inquest, rank, *thrown, u"Shortly before, rank %1 %2 here:"_s.arg(rankText(rank), deed));
    const QString outcome = u"that "_s + nounOf(*thrown);
    co_return co_await followLastTest(inquest, rank, thrown->place, outcome);
}

Task<bool> followOpenThrow(Inquest& inquest, CallRef call) {
    const auto question = questions::openThrow(inquest.timeline().call(call).begin.value());
    const std::optional<seek::Thrown> thrown = co_await inquest.ask(call.rank, question);
    if (!thrown || thrown->place.stack.empty()) {
        co_return false;
    }
    const seek::ExecutedPlace& place = thrown->place;
    const QString state = u"Rank %1 is %2 the %3 %4 %5%6"_s.arg(
        rankText(call.rank), thrown->isCaught ? u"handling"_s : u"unwinding from"_s, nounOf(*thrown),
        thrown->isPanic ? u"at"_s : u"thrown at"_s, lineText(sourceOfPlace(place.stack.back())),
        contentsOf(*thrown));
    addThrowFact(inquest, call.rank, *thrown, state + u':');
    explain::Verdict& verdict = inquest.addLead(
        state + u". On the way, it makes a call that the other ranks do not expect."_s, {}, Blame::Cause);
    verdict.add(stepAtPlace(inquest, call.rank, place, Step::Role::Cause,
                            thrown->isPanic ? u"panics"_s : u"throws"_s));
    verdict.add(inquest.stepAt(call, Step::Role::Effect, inquest.session.recording.callText(call)));
    co_await inquest.orNote(addLastTest(inquest, verdict, call.rank, place));
    co_return true;
}

} // namespace stopline::replay
