#include "app/verbs/past/step_waits.h"

#include "gdbmi/source/source_file.h"
#include "replay/model/describe/words.h"

#include <algorithm>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

/// The first statement of a Fortran loop gives way to a later one if the optimiser has copied it.
bool beginsAfterFirstStatement(const StepLoop& loop) {
    const std::string path = loop.place.file.toStdString();
    if (!source::isFortranFile(path)) {
        return false;
    }
    const SourceLoop lines{.first = loop.place.line, .last = loop.lastLine};
    const std::vector<int> body = readLoopText(path, source::readText(path), lines).bodyLines;
    return !body.empty() && loop.passes.back().head.line > body.front();
}

} // namespace

TimeStepUpdates::TimeStepUpdates(TimeSteps& steps, QVector<RankId> ranks, const StepNeeds& needs)
    : m_steps(steps), m_ranks(std::move(ranks)) {
    for (const RankId rank : std::as_const(m_ranks)) {
        m_steps.update(rank, needs);
    }
}

TimeStepUpdates::~TimeStepUpdates() {
    for (const RankId rank : std::as_const(m_ranks)) {
        m_steps.cancel(rank);
    }
}

bool TimeStepUpdates::areOver() const {
    return std::ranges::none_of(m_ranks, [this](RankId rank) { return m_steps.busy(rank); });
}

Task<> awaitTimeSteps(Context& c, QVector<RankId> ranks, StepNeeds needs) {
    TimeSteps& steps = c.session.timeSteps();
    const TimeStepUpdates updates(steps, std::move(ranks), needs);
    c.wakeOn(&steps, &TimeSteps::changed);
    c.progress(u"Finding the time steps"_s);
    const Context::Condition isOver = [&updates] { return updates.areOver(); };
    co_await c.until(isOver);
    c.progress({});
    co_return Unit{};
}

Result<const StepLoop*> timeLoopOfRank(const Context& c, RankId rank) {
    const TimeSteps& steps = c.session.timeSteps();
    const QString problem = steps.problem(rank);
    if (!problem.isEmpty()) {
        return failure(
            u"the time steps are unknown, because %1; `iterations` lists the repeating MPI calls"_s.arg(
                problem));
    }
    if (steps.loops(rank).empty()) {
        return failure(u"rank %1 has no loop with MPI calls in its sources so far; `iterations` lists the "
                       u"repeating MPI calls"_s.arg(rankText(rank)));
    }
    if (steps.chosen(rank) == nullptr) {
        return failure(
            u"rank %1 has reached no time loop; `time-steps` lists its other loops"_s.arg(rankText(rank)));
    }
    return steps.chosen(rank);
}

void noteCountedSteps(Context& c, RankId rank) {
    const StepLoop* loop = c.session.timeSteps().chosen(rank);
    if (loop != nullptr && loop->countsFromLateStart()) {
        c.print(u"note: the loop has no counter that can be read, so its passes count from the start of the "
                u"history of rank %1; `time-steps counter` names one"_s.arg(rankText(rank)));
        c.reply.set(u"counted", true);
    }
    if (loop != nullptr && beginsAfterFirstStatement(*loop)) {
        c.print(u"note: a step begins at line %1, because no earlier line of the loop marks each pass; those "
                u"lines count to the step before"_s.arg(loop->passes.back().head.line));
    }
}

} // namespace stopline::app
