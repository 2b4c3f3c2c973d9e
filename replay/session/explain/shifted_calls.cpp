#include "replay/session/explain/shifted_calls.h"

#include "gdbmi/agent/protocol/question_protocol.h"
#include "replay/session/explain/guards.h"
#include "replay/session/explain/trail.h"
#include "replay/session/inspect/visit_values.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Step;

namespace {

/// One of the two calls.
struct ShiftedSide {
    CallRef call;
    seek::ScanRange range; ///< since the rank's previous collective call on that communicator
    seek::SourceStack stack = {};
};

Task<ShiftedSide> sideOfShift(Inquest& inquest, CallRef call) {
    const Timeline& timeline = inquest.timeline();
    const std::uint64_t begin = timeline.call(call).begin.value();
    ShiftedSide side{call, {.to = {begin - 1, begin}, .exited = true}};
    const auto communicatorOf = [&timeline](CallRef one) {
        const auto collective = timeline.collectiveOf(one);
        return collective ? std::optional(timeline.collectives()[collective->value()].commId) : std::nullopt;
    };
    for (std::uint32_t index = call.call.value(); index > 1 && side.range.from.before == 0; --index) {
        if (const CallRef earlier{call.rank, CallIndex{index - 1}};
            communicatorOf(earlier) == communicatorOf(call)) {
            const std::uint64_t event = timeline.call(earlier).begin.value();
            side.range.from = {event - 1, event};
        }
    }
    const seek::Query query = seek::PythonStacksRequest{side.range};
    const seek::CallList ofPython = co_await inquest.get<seek::CallList>(call.rank, query);
    if (!ofPython.events.empty() && ofPython.events.back() == begin) {
        side.stack = ofPython.stacks.at(ofPython.stackNumbers.back());
    } else {
        const seek::ExecutedPlace place = co_await placeOfCall(inquest, call);
        side.stack = place.stack;
    }
    co_return side;
}

Task<seek::LineReasons> reasonsOn(Inquest& inquest, const ShiftedSide& side, const seek::SourceFrame& line) {
    return inquest.get<seek::LineReasons>(side.call.rank, seek::WhyRequest{side.range, line.file, line.line});
}

Task<> addOutcomeOfBranch(Inquest& inquest, explain::Verdict& verdict, RankId rank,
                          const seek::BranchOutcome& outcome) {
    QStringList operands;
    for (const seek::NamedValue& one : outcome.operands) {
        operands << u"%1 = %2"_s.arg(QString::fromStdString(one.name), visitValueText(one.value));
    }
    const QString way = outcome.leadsToLine ? u"goes there"_s : u"skips it"_s;
    const Step step =
        inquest.stepAt(rank, outcome.spot, Step::Role::Cause,
                       operands.isEmpty() ? way : u"%1, with %2"_s.arg(way, operands.join(u", ")));
    verdict.add(step);
    if (!Inquest::isScript(step.location)) {
        const Trail branch = co_await examineInstruction(inquest, rank, outcome.spot.moment);
        const QVector<OriginChoice> values = branch.values();
        co_await addInputs(inquest, verdict, values, 1);
    }
    co_return Unit{};
}

} // namespace

Task<> explainShiftedCalls(Inquest& inquest, CallRef one, CallRef other) {
    ShiftedSide behind = co_await sideOfShift(inquest, one);
    ShiftedSide ahead = co_await sideOfShift(inquest, other);
    if (ahead.stack < behind.stack) {
        std::swap(ahead, behind);
    }
    const auto parted = std::ranges::mismatch(behind.stack, ahead.stack);
    if (parted.in1 == behind.stack.end() || parted.in2 == ahead.stack.end()) {
        co_return Unit{};
    }
    auto line = parted.in1;
    seek::LineReasons skipped = co_await reasonsOn(inquest, ahead, *line);
    while (skipped.runs != 0 && line + 1 != behind.stack.end()) { // they have parted in a callee
        ++line;
        skipped = co_await reasonsOn(inquest, ahead, *line);
    }
    const seek::LineReasons taken = co_await reasonsOn(inquest, behind, *line);
    const seek::LineReasons later = co_await reasonsOn(inquest, ahead, *parted.in2);

    const auto away = std::ranges::find(skipped.outcomes, false, &seek::BranchOutcome::leadsToLine);
    if (skipped.runs != 0 || !skipped.uncalled.empty() || away == skipped.outcomes.end() ||
        away->spot.pc == 0) {
        co_return Unit{};
    }
    const auto towards = std::ranges::find_if(taken.outcomes, [&away](const seek::BranchOutcome& outcome) {
        return outcome.leadsToLine && outcome.spot.pc != 0 && outcome.spot.place() == away->spot.place();
    });
    // A correct program also makes one collective call from two branches.
    const int first = line == parted.in1 ? away->spot.line : parted.in1->line;
    const bool isAlternative = std::ranges::any_of(
        later.outcomes, [first](const seek::BranchOutcome& outcome) { return outcome.spot.line >= first; });
    if (taken.runs == 0 || isAlternative) {
        co_return Unit{};
    }
    explain::Verdict& verdict = inquest.addLead(
        u"Two ranks disagree. At this branch, rank %1 skips line %2, so its next call meets the one that rank %3 makes there."_s
            .arg(rankText(ahead.call.rank))
            .arg(line->line)
            .arg(rankText(behind.call.rank)),
        Blame::Either);
    co_await addOutcomeOfBranch(inquest, verdict, ahead.call.rank, *away);
    if (towards != taken.outcomes.end()) {
        co_await addOutcomeOfBranch(inquest, verdict, behind.call.rank, *towards);
    }
    co_return Unit{};
}

} // namespace stopline::replay
