#include "replay/analyses/explain/inquest/reasons.h"

#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/inspect/stack_tree.h"
#include "replay/debugger/session/inspect/visit_values.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

seek::ScanBorder borderAt(const Timeline& timeline, CallRef call) {
    const std::uint64_t begin = timeline.call(call).begin.value();
    return begin > 1 ? seek::ScanBorder{begin - 1, begin} : seek::ScanBorder();
}

Task<seek::LineReasons> askWhy(Inquest& inquest, RankId rank, seek::SourceFrame line, seek::ScanRange range,
                               seek::Mark mark) {
    range.exited = range.to.before != 0;
    const seek::WhyRequest request{range, line.file, line.line};
    seek::LineReasons reasons = co_await inquest.ask(rank, questions::why(request, mark));
    std::erase_if(reasons.outcomes, [](const seek::BranchOutcome& one) { return one.spot.pc == 0; });
    co_return reasons;
}

QString whyCommand(const seek::SourceFrame& line, const QVector<RankId>& ranks) {
    return u"why %1 rank %2"_s.arg(lineText(sourceOfPlace(line)), ranksText(ranks));
}

explain::Step stepOfOutcome(const Inquest& inquest, RankId rank, const seek::BranchOutcome& outcome,
                            explain::Step::Role role, const QString& deed) {
    QStringList operands;
    for (const seek::NamedValue& one : outcome.operands) {
        operands << u"%1 = %2"_s.arg(QString::fromStdString(one.name), visitValueText(one.value));
    }
    return inquest.stepAt(rank, outcome.spot, role,
                          operands.isEmpty() ? deed : u"%1, with %2"_s.arg(deed, operands.join(u", ")));
}

Task<seek::SourceStack> stackOfCall(Inquest& inquest, CallRef call) {
    const Timeline& timeline = inquest.timeline();
    const EventIndex begin = timeline.call(call).begin;
    if (Inquest::isScript(inquest.session.recording.sourceOf(call))) {
        const auto previous = timeline.callAt(call.rank, EventIndex(begin.value() - 1));
        const seek::ScanRange range{.from = previous ? borderAt(timeline, *previous) : seek::ScanBorder(),
                                    .to = borderAt(timeline, call),
                                    .exited = true};
        const seek::CallList calls = co_await inquest.ask(call.rank, questions::pythonCalls(range));
        if (calls.events.empty() || calls.events.back() != begin.value()) {
            co_return failure(rankSentence(call.rank, "has no Python stack at that call"));
        }
        co_return calls.stacks.at(calls.stackNumbers.back());
    }
    const seek::ExecutedPlace place = co_await inquest.ask(call.rank, questions::placeOfCall(begin.value()));
    co_return place.stack;
}

} // namespace stopline::replay
