#include "replay/explain/inquest/step_names.h"

#include "replay/session/steps/time_steps.h"

#include <QDeadlineTimer>

#include <algorithm>
#include <iterator>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// Empty if the steps are not known in time, or are plain.
Task<QString> nestedStepText(Inquest& inquest, RankId rank, EventIndex event, QVector<SourceLocation> stack) {
    constexpr int kPartOfBudget = 10;
    TimeSteps& steps = TimeSteps::of(StepSearch::Access(inquest.session));
    // Finding the loops can take a whole replay, and the chain of a NaN tells its own way.
    if (inquest.result.kind != explain::Symptom::Nan) {
        steps.update(rank);
    }
    const QDeadlineTimer patience(inquest.deadline.remainingTime() / kPartOfBudget);
    const Inquest::Condition isOver = [&] { return !steps.busy(rank) || patience.hasExpired(); };
    co_await Inquest::until(isOver);
    const StepLoop* loop = steps.chosen(rank);
    const bool isNested = !steps.busy(rank) && loop != nullptr && loop->hasInner && loop->steps->count() > 1;
    if (!isNested) {
        co_return QString();
    }
    const std::uint32_t step = steps.stepAt(rank, event, stack);
    const bool isInLoop = std::ranges::any_of(
        stack, [loop](const SourceLocation& frame) { return loop->holds(frame.file, frame.line); });
    if (step > loop->steps->count() && isInLoop) { // that step has made no call
        co_return u"time step %1"_s.arg(step);
    }
    // After the loop's last call, only the stack tells whether the loop has ended.
    const bool mayHaveEnded = !isInLoop && event >= loop->steps->bounds(loop->steps->count()).second;
    co_return mayHaveEnded ? QString() : steps.text(rank, step);
}

void addStepFact(Inquest& inquest, const QString& subject, const QString& step) {
    if (!step.isEmpty()) {
        inquest.addFact({.kind = explain::Fact::Kind::Step,
                         .text = u"%1 in %2."_s.arg(subject, step),
                         .commands = {u"time-steps"_s}});
    }
}

} // namespace

Task<> nameTimeSteps(Inquest& inquest) {
    if (const std::optional<RankView> failed = inquest.ending.failed) {
        const QVector<SourceLocation> stack = inquest.failedStack();
        const QString text = co_await nestedStepText(inquest, failed->rank, failed->place.event, stack);
        addStepFact(inquest, u"Rank %1 has failed"_s.arg(rankText(failed->rank)), text);
    }
    if (!inquest.verdicts.empty() && !inquest.verdicts.front().steps.isEmpty()) {
        const explain::Step first = inquest.verdicts.front().steps.first();
        QVector<SourceLocation> stack;
        stack << first.location << first.callers.value_or(QVector<SourceLocation>());
        const QString text = co_await nestedStepText(inquest, first.rank, first.event, stack);
        if (first.location.known()) {
            addStepFact(inquest, u"The place at %1 lies"_s.arg(lineText(first.location)), text);
        }
    }
    co_return Unit{};
}

} // namespace stopline::replay
