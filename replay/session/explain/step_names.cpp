#include "replay/session/explain/step_names.h"

#include "replay/session/api/comparison_api.h"
#include "replay/steps/time_steps.h"

#include <QDeadlineTimer>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// Empty if the steps are not known in time, or are plain.
Task<QString> nestedStepText(Inquest& inquest, RankId rank, EventIndex event, QVector<SourceLocation> stack) {
    constexpr int kPartOfBudget = 10;
    TimeSteps& steps = TimeSteps::of(StepSearch::Access(inquest.session));
    steps.update(rank);
    const QDeadlineTimer patience(inquest.deadline.remainingTime() / kPartOfBudget);
    const Inquest::Condition isOver = [&] { return !steps.busy(rank) || patience.hasExpired(); };
    co_await Inquest::until(isOver);
    const StepLoop* loop = steps.chosen(rank);
    const bool isNested = !steps.busy(rank) && loop != nullptr && loop->hasInner && loop->steps->count() > 1;
    co_return isNested ? steps.text(rank, steps.stepAt(rank, event, stack)) : QString();
}

void addStepFact(Inquest& inquest, const QString& subject, const QString& step) {
    if (!step.isEmpty()) {
        inquest.result.facts.push_back({explain::Fact::Kind::Variables, u"%1 in %2."_s.arg(subject, step)});
    }
}

} // namespace

Task<> nameTimeSteps(Inquest& inquest) {
    QVector<SourceLocation> stack;
    const compare::Report* report = inquest.session.comparison.report();
    if (report != nullptr && !report->differences.empty()) {
        const compare::CallSpot call = report->differences.front().call;
        const QString text = co_await nestedStepText(inquest, call.rank, call.event, stack);
        addStepFact(inquest, u"The first differing call lies"_s, text);
    }
    if (!inquest.verdicts.empty() && !inquest.verdicts.front().steps.isEmpty()) {
        const explain::Step first = inquest.verdicts.front().steps.first();
        stack << first.location << first.callers.value_or(QVector<SourceLocation>());
        const QString text = co_await nestedStepText(inquest, first.rank, first.event, stack);
        if (first.location.known()) {
            addStepFact(inquest, u"The place at %1 lies"_s.arg(lineText(first.location)), text);
        }
    }
    co_return Unit{};
}

} // namespace stopline::replay
