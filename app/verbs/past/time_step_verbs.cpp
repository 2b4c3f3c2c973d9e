// Choosing the time loop, and moving by its steps.
#include "app/verbs/verbs.h"

#include "app/dispatch/saved_rank_wait.h"
#include "app/script/selected_frame.h"
#include "app/verbs/operations.h"
#include "app/verbs/past/alignment_verbs.h"
#include "app/verbs/past/history_steps.h"
#include "app/verbs/past/same_line_move.h"
#include "app/verbs/past/saved_time.h"
#include "app/verbs/past/step_cut.h"
#include "app/verbs/past/step_waits.h"
#include "app/verbs/state/rank_answers.h"
#include "app/verbs/trace/analysis_scope.h"
#include "replay/debugger/session/steps/time_steps.h"
#include "replay/model/describe/words.h"

#include <QJsonArray>
#include <QJsonObject>

#include <cstdint>
#include <optional>
#include <vector>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

/// Empty unless the rank is stopped.
Task<QVector<mi::Frame>> framesIfStopped(Context& c, RankId rank) {
    QVector<mi::Frame> frames;
    if (c.session.ranks().rank(rank).phase == RankPhase::Stopped) {
        frames = co_await c.ask(c.session.inspector().stack(rank));
    }
    co_return frames;
}

QVector<mi::Frame>::const_reverse_iterator frameOfLoop(const QVector<mi::Frame>& frames,
                                                       const StepLoop& loop) {
    return std::find_if(frames.rbegin(), frames.rend(), [&loop](const mi::Frame& one) {
        return one.line > 0 && loop.holds(one.file, one.line);
    });
}

Task<> selectFramesOfLoop(Context& c, StepLoop loop) {
    QVector<RankId> ranks = allRanks(c.session);
    ranks.removeIf([&c](RankId rank) { return c.session.ranks().rank(rank).phase != RankPhase::Stopped; });
    RankAnswers stacks = askForStacks(c, ranks);
    for (const RankId rank : std::as_const(ranks)) {
        const Result<QVector<mi::Frame>> answer = co_await stacks.next();
        const QVector<mi::Frame> frames = co_await answer;
        if (const auto frame = frameOfLoop(frames, loop); frame != frames.rend()) {
            c.session.inspector().selectFrame(rank, *frame);
        }
    }
    co_return Unit{};
}

/// By its number, or the innermost one around FILE:LINE.
Result<const StepLoop*> namedLoop(const std::vector<const StepLoop*>& loops, const QString& name) {
    if (const std::size_t number = name.toUInt(); number >= 1 && number <= loops.size()) {
        return loops[number - 1];
    }
    const StepLoop* found = nullptr;
    for (const StepLoop* loop : loops) {
        if (loop->holds(name.section(u':', 0, -2), name.section(u':', -1).toInt()) &&
            (found == nullptr || loop->place.line > found->place.line)) {
            found = loop;
        }
    }
    if (found == nullptr) {
        return failure(u"`%1` names no loop with many MPI calls; `time-steps` lists them"_s.arg(name));
    }
    return found;
}

/// Follows the arguments of `time-steps`. The former choice stays if the new one fails.
Task<> chooseTimeLoop(Context& c, RankId rank) {
    QStringList words = c.line.words;
    LoopChoice choice;
    if (const qsizetype clause = words.indexOf(u"counter"); clause >= 0) {
        choice.counter = words.mid(clause + 1).join(u' ');
        words.resize(clause);
    }
    TimeSteps& steps = c.session.timeSteps();
    const QVector<RankId> ranks(1, rank);
    if (const QString name = words.value(0); !name.isEmpty() && name != u"search") {
        const StepNeeds nothing;
        co_await awaitTimeSteps(c, ranks, nothing);
        const StepLoop* named = co_await namedLoop(steps.loops(rank), name);
        choice.place = lineText(named->place);
    }
    const LoopChoice former = steps.choice();
    if (!c.line.words.isEmpty()) {
        steps.choose(choice);
    }
    const StepNeeds needs{.isPatient = true, .otherLoops = true};
    co_await awaitTimeSteps(c, ranks, needs);
    if (!steps.problem(rank).isEmpty() || steps.loops(rank).empty()) {
        const Error problem = choice.counter.isEmpty() || steps.problem(rank).isEmpty()
                                  ? timeLoopOfRank(c, rank).error()
                                  : failure(steps.problem(rank));
        steps.choose(former);
        co_return problem;
    }
    co_return Unit{};
}

QJsonObject jsonOfLoop(const StepLoop& loop, bool isChosen) {
    QJsonObject json{{u"file"_s, loop.place.file},
                     {u"line"_s, loop.place.line},
                     {u"chosen"_s, isChosen},
                     {u"steps"_s, QJsonValue()}};
    if (loop.isMeasured) {
        json[u"steps"] = qint64(loop.last() - loop.first() + 1);
        json[u"first"] = qint64(loop.first());
        json[u"last"] = qint64(loop.last());
        json[u"counter"] = loop.counter.isEmpty() ? QJsonValue() : loop.counter;
        json[u"ended"] = loop.exit.has_value();
    }
    return json;
}

/// Gives the last event of each rank that does not depend on this call, if the rank has made it.
void replyWithFrontier(Context& c, const CallRef& call) {
    const Timeline& timeline = c.session.recording().timeline();
    if (call.call.value() < timeline.callCount(call.rank)) {
        QJsonArray& frontier = c.reply.list(u"frontier");
        for (const Place& place : timeline.futureFrontier({call, false}).cut) {
            frontier << qint64(place.event.value());
        }
    }
}

Task<> timeStepsVerb(Context& c) {
    const RankId rank = c.session.ranks().shownRank();
    co_await provideTimeLoop(c, rank);
    co_await chooseTimeLoop(c, rank);
    const TimeSteps& steps = c.session.timeSteps();
    QJsonArray& list = c.reply.list(u"loops");
    for (const StepLoop* loop : steps.loops(rank)) {
        const bool chosen = loop == steps.chosen(rank);
        c.print(u"%1 %2: %3"_s.arg(chosen ? u"*"_s : u" "_s, QString::number(list.size() + 1), loop->text()));
        list << jsonOfLoop(*loop, chosen);
    }
    if (const StepLoop* loop = steps.chosen(rank); loop != nullptr && loop->exit) {
        replyWithFrontier(c, {rank, CallIndex{loop->exit->gap}});
    }
    const StepSpan here = steps.stepsOf(c.session.ranks().rank(rank));
    if (here.first == here.last) {
        c.print(rank, u"in "_s + steps.text(rank, here.first));
        c.reply.set(u"step", qint64(here.first));
    } else if (here.first < here.last) {
        c.print(rank, u"in one of the time steps %1; no replay has found its exact place"_s.arg(
                          stepSpanText(here)));
    }
    printSavedTime(c, rank);
    noteCountedSteps(c, rank);
    co_return Unit{};
}

/// A rank outside the loop counts as being just before or just after it.
Result<StepNumber> wantedStep(const Context& c, const StepLoop& loop) {
    const QString word = c.line.words.first();
    if (word != u"back" && word != u"next") {
        bool isNumber = false;
        const StepNumber number = word.toLongLong(&isNumber);
        return isNumber ? Result<StepNumber>(number) : noSuchStep(loop);
    }
    const RankView view = c.session.ranks().rank(loop.rank);
    StepSpan here = c.session.timeSteps().stepsOf(view);
    if (here.last < here.first) {
        const Timeline& timeline = c.session.recording().timeline();
        const bool isBefore = callsBefore(timeline, loop.rank, EventIndex(view.place.event.value() + 1)) <=
                              loop.passes.front().head.gap;
        here.first = isBefore ? loop.first() - 1 : loop.last() + 1;
    }
    return word == u"back" ? here.first - 1 : here.first + 1;
}

/// Takes the rank to the head of a step in which it makes no MPI call, and leaves the others.
Task<> goToHeadOfStep(Context& c, RankId rank, seek::Spot head) {
    const Status begun = c.session.searches().goToSpot(rank, head);
    co_await awaitSearch(c, begun);
    co_return Unit{};
}

/// The other ranks whose time steps a move to a step is sure to need. In a long history, the step first
/// decides which span they replay.
QVector<RankId> ranksMeasuredAlongside(const Context& c, RankId shown) {
    const bool wantsSameLine = c.line.words.size() > 1;
    if (wantsSameLine || historyOf(c) != nullptr) {
        return {};
    }
    QVector<RankId> ranks = allRanks(c.session);
    ranks.removeIf([&](RankId rank) { return rank == shown || !c.session.searches().hasSeeker(rank); });
    return ranks;
}

Task<> goToTimeStep(Context& c) {
    const RankId rank = c.session.ranks().shownRank();
    const TimeSteps& steps = c.session.timeSteps();
    const QVector<RankId> ranks(1, rank);
    StepNeeds needs{.isPatient = true};
    bool isNumber = false;
    const StepNumber given = c.line.words.first().toLongLong(&isNumber);
    const StepSpan givenSteps{.first = given, .last = given};
    Task<> providing = isNumber ? probeTimeLoop(c, rank, givenSteps) : provideTimeLoop(c, rank);
    co_await providing;
    const TimeStepUpdates others(c.session.timeSteps(), ranksMeasuredAlongside(c, rank), needs);
    co_await awaitTimeSteps(c, ranks, needs);
    const StepLoop* loop = co_await timeLoopOfRank(c, rank);
    const StepNumber number = co_await wantedStep(c, *loop);
    const StepSpan wanted{.first = number, .last = number};
    const bool wantsSameLine = c.line.words.size() > 1 && hasStepsInSpan(c, rank, wanted);
    co_await probeTimeSteps(c, rank, wanted);
    needs.steps.insert(number);
    co_await awaitTimeSteps(c, ranks, needs);
    loop = co_await timeLoopOfRank(c, rank);
    const StepPass* pass = loop->find(number);
    if (pass == nullptr || !pass->head.spot) {
        printSavedTime(c, rank);
        co_return pass == nullptr ? noSuchStep(*loop)
                                  : failure(u"time step %1 begins before the history of rank %2"_s.arg(
                                        QString::number(number), rankText(rank)));
    }
    const StepLoop lines{.place = loop->place, .lastLine = loop->lastLine};
    const RunRange::Calls calls = loop->callsOf(*pass, c.session.recording().timeline());
    c.reply.set(u"step", qint64(number));
    replyWithFrontier(c, {rank, CallIndex{calls.first}});
    if (calls.first == calls.end) {
        co_await goToHeadOfStep(c, rank, *pass->head.spot);
        c.print(rank, u"at the head of %1, in which it makes no MPI call"_s.arg(steps.text(rank, number)));
        co_return Unit{};
    }
    const Point start{{rank, CallIndex{calls.first}}, false};
    c.reply.set(u"event", qint64(beginEvent(c.session.recording().timeline(), start.call).value()));
    // The slider must not wait for the time steps of a large job.
    const QVector<RankId> measured = wantsSameLine ? ranksNearShown(c.session) : allRanks(c.session);
    const StepCut cut = co_await findCutOfStep(c, start, number, measured);
    std::vector<std::optional<Place>> places(cut.places.begin(), cut.places.end());
    keepToSavedTime(c, rank, places);
    co_await framesIfStopped(c, rank); // the selected frame is known from then on
    const QString function = selectedFunction(c.session);
    const QString shownFunction = c.session.ranks().rank(rank).phase == RankPhase::Stopped
                                      ? selectedLocation(c.session).function
                                      : QString();
    bool keptLine = false;
    if (wantsSameLine) {
        keptLine = co_await moveToSameLines(c, number, places);
    }
    if (!keptLine) {
        co_await performMove(c, [&] { c.session.travel().bring(places); });
    }
    const QVector<mi::Frame> frames = co_await framesIfStopped(c, rank);
    const auto frame = frameOfLoop(frames, lines);
    const bool isAtCall =
        c.session.recording().timeline().isBegin(rank, c.session.ranks().rank(rank).place.event);
    if (keptLine && !isAtCall) {
        if (!function.isEmpty()) {
            co_await selectFunction(c, function);
        }
    } else if (wantsSameLine && !shownFunction.isEmpty() &&
               std::ranges::count(frames, shownFunction, &mi::Frame::function) > 0) {
        co_await selectFunction(c, shownFunction);
    } else if (frame != frames.rend() && wantsSameLine) {
        co_await selectFunction(c, frame->function);
    } else if (!wantsSameLine) {
        co_await selectFramesOfLoop(c, lines);
    }
    c.print(rank, u"in "_s + steps.text(rank, number));
    QVector<RankId> elsewhere = cut.elsewhere;
    elsewhere.removeIf([&places](RankId one) { return !places.at(std::size_t(one.value())); });
    if (!keptLine && !elsewhere.isEmpty()) {
        c.print(u"note: %1 cannot stand at a call of time step %2 at this moment"_s.arg(
            rankListText(elsewhere), QString::number(number)));
    }
    noteCountedSteps(c, rank);
    co_return Unit{};
}

Task<> gotoTimeStepVerb(Context& c) {
    return withProbes(c, goToTimeStep(c));
}

} // namespace

void addTimeStepVerbs(Registry& registry) {
    registry.add({.usage = u"time-steps [N|FILE:LINE|search] [counter EXPRESSION]",
                  .help =
                      u"list the loops of the shown rank, or choose the time loop or its counter; `search` "
                      u"returns to the detected ones; waits",
                  .example = u"time-steps solver.c:42",
                  .arguments = {arg::optional(arg::Word, u"search"), arg::clause(u"counter", arg::Word)},
                  .waits = true,
                  .whyNot = whyNoHistory,
                  .handler = timeStepsVerb});
    registry.add(
        {.usage = u"goto-time-step N|back|next [same-line]",
         .help = u"bring all ranks to the first call of a time step and select the loop's frame, or to their "
                 u"present lines in that step; waits",
         .example = u"goto-time-step back",
         .arguments = {arg::required(arg::Word, u"back|next"), arg::optional(arg::Keyword, u"same-line")},
         .spelling = Spelling::Keywords,
         .waits = true,
         .repeatable = alwaysRepeatable,
         .whyNot = whyNoMove,
         .handler = gotoTimeStepVerb});
}

} // namespace stopline::app
