#include "replay/session/explain/skipped_call.h"

#include "gdbmi/agent/protocol/question_protocol.h"
#include "replay/session/inspect/visit_values.h"

#include <ranges>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// About the code between a call and the one before it.
Task<seek::LineReasons> askWhyBefore(Inquest& inquest, CallRef call, const SourceLocation& line) {
    const std::uint64_t begin = inquest.timeline().call(call).begin.value();
    seek::ScanRange range{.to = {begin - 1, begin}, .exited = true};
    if (const auto previous = inquest.timeline().callAt(call.rank, EventIndex(begin - 1))) {
        const std::uint64_t earlier = inquest.timeline().call(*previous).begin.value();
        range.from = earlier > 1 ? seek::ScanBorder{earlier - 1, earlier} : seek::ScanBorder();
    }
    return inquest.get<seek::LineReasons>(call.rank,
                                          seek::WhyRequest{range, line.file.toStdString(), line.line});
}

explain::Step stepOfOutcome(const Inquest& inquest, RankId rank, const seek::BranchOutcome& outcome) {
    QStringList parts{outcome.leadsToLine ? u"goes on to its call"_s : u"turns away"_s};
    for (const seek::NamedValue& one : outcome.operands) {
        parts << u"%1%2 = %3"_s.arg(parts.size() == 1 ? u"with "_s : QString(),
                                    QString::fromStdString(one.name), visitValueText(one.value));
    }
    return inquest.stepAt(rank, outcome.spot, explain::Step::Role::Cause, parts.join(u", "));
}

} // namespace

Task<bool> addDecidingBranch(Inquest& inquest, CallRef waiter, CallRef instead) {
    const RecordingApi& recording = inquest.session.recording;
    const SourceLocation line = recording.sourceOf(waiter);
    if (!line.known()) {
        co_return false;
    }
    const seek::LineReasons skipped = co_await askWhyBefore(inquest, instead, line);
    if (skipped.runs != 0) {
        co_return false;
    }
    const seek::LineReasons made = co_await askWhyBefore(inquest, waiter, line);
    for (const seek::BranchOutcome& away : std::views::reverse(skipped.outcomes)) {
        const auto towards = std::ranges::find_if(made.outcomes, [&away](const seek::BranchOutcome& one) {
            return one.leadsToLine && one.spot.place() == away.spot.place();
        });
        if (away.leadsToLine || towards == made.outcomes.end() || away.spot.pc == 0 ||
            towards->spot.pc == 0) {
            continue;
        }
        explain::Verdict& verdict = inquest.addLead(
            u"Two ranks disagree. At this branch, rank %1 turns away from the call that rank %2 expects. `why %3` shows it."_s
                .arg(rankText(instead.rank), rankText(waiter.rank), lineText(line)),
            Blame::Either);
        verdict.add(stepOfOutcome(inquest, instead.rank, away));
        verdict.add(stepOfOutcome(inquest, waiter.rank, *towards));
        for (const CallRef call : {instead, waiter}) {
            verdict.add(inquest.stepAt(call, explain::Step::Role::Effect, recording.callText(call)));
        }
        co_return true;
    }
    co_return false;
}

} // namespace stopline::replay
