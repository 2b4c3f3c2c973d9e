#include "replay/analyses/explain/inquest/callers.h"

#include "replay/analyses/explain/inquest/guards.h"
#include "replay/analyses/session/api/finding_api.h"
#include "replay/protocol/search_requests.h"

#include <ranges>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

Task<CallStack> stackOfStep(Inquest& inquest, const explain::Step& step) {
    if (step.moment) {
        const seek::ExecutedPlace place = co_await inquest.ask(step.rank, questions::placeAt(*step.moment));
        CallStack stack;
        for (const seek::SourceFrame& frame : std::views::reverse(place.stack)) {
            stack.push_back(
                {QString::fromStdString(frame.file), frame.line, QString::fromStdString(frame.function)});
        }
        co_return stack;
    }
    const Timeline& timeline = inquest.timeline();
    const auto call = step.event.value() != 0 && step.event <= timeline.lastEvent(step.rank)
                          ? timeline.callAt(step.rank, step.event)
                          : std::nullopt;
    const CallStack recorded = call ? inquest.session.findings->factsOf(*call).stack : CallStack();
    if (!call || !recorded.empty()) {
        co_return recorded;
    }
    const auto question = questions::callStack(timeline.call(*call).begin.value());
    const std::vector<seek::Address> stack = co_await inquest.ask(step.rank, question);
    co_return inquest.session.findings->stackAt(step.rank, stack);
}

Task<> readCallers(Inquest& inquest) {
    for (explain::Verdict& verdict : inquest.verdicts) {
        verdict.shorten();
        for (explain::Step& step : verdict.steps) {
            if (!step.callers && step.location.known() && step.location.function != u"main") {
                const Result<CallStack> stack = co_await attempt(stackOfStep(inquest, step));
                step.setCallers(stack ? stack.value() : CallStack());
            }
        }
    }
    co_return Unit{};
}

} // namespace

Task<> nameCallers(Inquest& inquest) {
    constexpr double kShareOfBudget = 0.2;
    inquest.setActivity(u"naming the callers"_s);
    return inquest.orNote(inquest.within(kShareOfBudget, readCallers(inquest)),
                          u"The search for the steps' callers is incomplete: ");
}

} // namespace stopline::replay
