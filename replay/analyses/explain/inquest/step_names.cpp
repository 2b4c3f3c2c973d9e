#include "replay/analyses/explain/inquest/step_names.h"

#include "replay/debugger/session/steps/time_steps.h"

#include <QDeadlineTimer>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// It adds nothing if the steps are not known in time, or are plain. Without a moment, it takes the end of
/// the rank's past.
Task<> addStepFact(Inquest& inquest, QString subject, RankId rank, std::optional<StepMoment> moment) {
    constexpr int kPartOfBudget = 10;
    TimeSteps& steps = inquest.session.timeSteps();
    // Finding the loops takes replays, and the chain of a NaN tells its own way.
    if (inquest.result.kind != explain::Symptom::Nan || steps.chosen(rank) != nullptr) {
        StepNeeds needs;
        if (moment) {
            needs.moments.push_back(*moment);
        }
        steps.update(rank, needs);
    }
    const QDeadlineTimer patience(inquest.deadline.remainingTime() / kPartOfBudget);
    const Inquest::Condition isOver = [&] { return !steps.busy(rank) || patience.hasExpired(); };
    co_await Inquest::until(isOver);
    const StepLoop* loop = steps.chosen(rank);
    const bool isNoteworthy = !steps.busy(rank) && loop != nullptr && (loop->hasInner || loop->first() > 1) &&
                              loop->last() > loop->first();
    if (!isNoteworthy || loop->countsFromLateStart()) {
        co_return Unit{};
    }
    const QString text = steps.text(rank, moment ? steps.stepAt(rank, *moment) : steps.stepAtPresent(rank));
    if (!text.isEmpty()) {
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
        co_await addStepFact(inquest, subject, failed->rank, std::nullopt);
    }
    const explain::Step first =
        inquest.verdicts.empty() ? explain::Step() : inquest.verdicts.front().steps.value(0);
    if (first.location.known()) {
        const StepMoment moment{.event = first.event, .mark = first.moment};
        const QString subject = u"The place at %1 lies"_s.arg(lineText(first.location));
        co_await addStepFact(inquest, subject, first.rank, moment);
    }
    co_return Unit{};
}

} // namespace stopline::replay
