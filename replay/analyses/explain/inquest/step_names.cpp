#include "replay/analyses/explain/inquest/step_names.h"

#include "replay/debugger/session/steps/time_steps.h"

#include <QDeadlineTimer>

#include <algorithm>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// It adds nothing if the steps are not known in time, or are plain.
Task<> addStepFact(Inquest& inquest, QString subject, RankId rank, EventIndex event,
                   QVector<SourceLocation> stack) {
    constexpr int kPartOfBudget = 10;
    TimeSteps& steps = inquest.session.timeSteps();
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
        co_return Unit{};
    }
    const std::uint32_t step = steps.stepAt(rank, event, stack);
    const bool isInLoop = std::ranges::any_of(
        stack, [loop](const SourceLocation& frame) { return loop->holds(frame.file, frame.line); });
    const bool hasNoCall = step > loop->steps->count() && isInLoop;
    const QString text = hasNoCall ? u"time step %1"_s.arg(step) : steps.text(rank, step);
    // After the loop's last call, only the stack tells whether the loop has ended.
    const bool mayHaveEnded = !isInLoop && event >= loop->steps->bounds(loop->steps->count()).second;
    if (!text.isEmpty() && !mayHaveEnded) {
        inquest.addFact({.kind = explain::Fact::Kind::Step,
                         .text = u"%1 in %2."_s.arg(subject, text),
                         .lines = {u"The steps are those of the loop at %1."_s.arg(lineText(loop->place))},
                         .commands = {u"time-steps"_s}});
    }
    co_return Unit{};
}

} // namespace

Task<> nameTimeSteps(Inquest& inquest) {
    if (const std::optional<RankView> failed = inquest.ending.failed) {
        const QString subject = u"Rank %1 has failed"_s.arg(rankText(failed->rank));
        co_await addStepFact(inquest, subject, failed->rank, failed->place.event, inquest.failedStack());
    }
    const explain::Step first =
        inquest.verdicts.empty() ? explain::Step() : inquest.verdicts.front().steps.value(0);
    if (first.location.known()) {
        QVector<SourceLocation> stack;
        stack << first.location << first.callers.value_or(QVector<SourceLocation>());
        const QString subject = u"The place at %1 lies"_s.arg(lineText(first.location));
        co_await addStepFact(inquest, subject, first.rank, first.event, stack);
    }
    co_return Unit{};
}

} // namespace stopline::replay
