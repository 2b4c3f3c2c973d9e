// Choosing the time loop, and moving by its steps.
#include "app/verbs/verbs.h"

#include "app/script/selected_frame.h"
#include "app/verbs/operations.h"
#include "app/verbs/past/alignment_verbs.h"
#include "app/verbs/past/same_line_move.h"
#include "app/verbs/past/saved_time.h"
#include "app/verbs/trace/analysis_scope.h"
#include "replay/debugger/session/steps/time_steps.h"
#include "replay/model/describe/words.h"

#include <QJsonArray>
#include <QJsonObject>
#include <QScopeGuard>

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

Task<TimeSteps*> awaitSteps(Context& c, RankId rank, TimeSteps::Effort effort) {
    TimeSteps& steps = c.session.timeSteps();
    steps.update(rank, effort);
    const auto stop = qScopeGuard([&steps, rank] { steps.cancel(rank); });
    c.wakeOn(&steps, &TimeSteps::changed);
    c.progress(u"Finding the time steps"_s);
    co_await c.until([&] { return !steps.busy(rank); });
    c.progress({});
    if (steps.loops(rank).empty()) {
        co_return failure(u"rank %1 has no loop with MPI calls so far"_s.arg(rankText(rank)));
    }
    co_return &steps;
}

/// Empty unless the rank is stopped.
Task<QVector<mi::Frame>> framesIfStopped(Context& c, RankId rank) {
    QVector<mi::Frame> frames;
    if (c.session.ranks().rank(rank).phase == RankPhase::Stopped) {
        frames = co_await c.ask(c.session.inspector().stack(rank));
    }
    co_return frames;
}

/// A worker's frames are followed by those of the main thread, which runs the time loop.
Task<QVector<mi::Frame>> framesWithMainThread(Context& c, RankId rank) {
    const QVector<mi::Frame> own = co_await framesIfStopped(c, rank);
    const auto outer = co_await c.ask(c.session.inspector().mainThreadStack(rank));
    co_return own + outer;
}

/// By its number, or the innermost one around FILE:LINE.
Result<const StepLoop*> namedLoop(std::span<const StepLoop> loops, const QString& name) {
    if (const std::size_t number = name.toUInt(); number >= 1 && number <= loops.size()) {
        return &loops[number - 1];
    }
    const StepLoop* found = nullptr;
    for (const StepLoop& loop : loops) {
        if (loop.holds(name.section(u':', 0, -2), name.section(u':', -1).toInt()) && loop.place.known() &&
            (found == nullptr || (!loop.isGuess() && loop.place.line > found->place.line))) {
            found = &loop;
        }
    }
    if (found == nullptr) {
        return failure(u"`%1` names no loop with many MPI calls; `time-steps` lists them"_s.arg(name));
    }
    return found;
}

void noteGuessedSteps(Context& c, const TimeSteps& steps, RankId rank) {
    if (steps.isGuess(rank)) {
        c.print(
            u"note: these time steps are a guess from repeating MPI calls; with sources, `time-steps search` finds the loop"_s);
        c.reply.set(u"guessed", true);
    }
}

Task<> timeStepsVerb(Context& c) {
    const RankId rank = c.session.ranks().shownRank();
    const QString name = c.line.words.value(0);
    const auto effort =
        name == u"search" || name.contains(u':') ? TimeSteps::Effort::Any : TimeSteps::Effort::Little;
    TimeSteps* steps = co_await awaitSteps(c, rank, effort);
    if (name == u"search") {
        steps->choose(nullptr);
    } else if (!name.isEmpty()) {
        const StepLoop* named = co_await namedLoop(steps->loops(rank), name);
        steps->choose(named);
    }
    QJsonArray& list = c.reply.list(u"loops");
    for (const StepLoop& loop : steps->loops(rank)) {
        const bool chosen = &loop == steps->chosen(rank);
        c.print(u"%1 %2: %3"_s.arg(chosen ? u"*"_s : u" "_s, QString::number(list.size() + 1), loop.text()));
        list << QJsonObject{{u"steps"_s, qint64(loop.steps->count())},
                            {u"file"_s, loop.place.file},
                            {u"line"_s, loop.place.line},
                            {u"chosen"_s, chosen}};
    }
    const QVector<mi::Frame> frames = co_await framesWithMainThread(c, rank);
    const RankView view = c.session.ranks().rank(rank);
    if (const QString text = steps->textOf(view, frames); !text.isEmpty()) {
        c.print(rank, u"in "_s + text);
        c.reply.set(u"step", qint64(steps->stepOf(view, frames)));
    }
    printSavedTime(c, rank);
    noteGuessedSteps(c, *steps, rank);
    co_return Unit{};
}

Task<> gotoTimeStepVerb(Context& c) {
    const RankId rank = c.session.ranks().shownRank();
    const QString word = c.line.words.first();
    const QVector<mi::Frame> before = co_await framesWithMainThread(c, rank);
    const TimeSteps* steps = co_await awaitSteps(c, rank, TimeSteps::Effort::Little);
    if (steps->chosen(rank) == nullptr) {
        co_return failure(
            u"rank %1 has reached no time loop; `time-steps` lists its other loops"_s.arg(rankText(rank)));
    }
    const StepLoop loop = *steps->chosen(rank);
    const std::uint32_t now = steps->stepOf(c.session.ranks().rank(rank), before);
    std::uint32_t number = word.toUInt();
    if (word == u"back") {
        number = now - 1;
    } else if (word == u"next") {
        number = now + 1;
    }
    if (number > loop.steps->count() && number == steps->countOf(rank)) {
        co_return failure(
            u"time step %1 has made no MPI call yet; return to the present to see it"_s.arg(number));
    }
    if (number == 0 || number > loop.steps->count()) {
        co_return failure(u"there is no such step; rank %1 has the steps 1 to %2"_s.arg(rankText(rank))
                              .arg(loop.steps->count()));
    }
    const Point start{{rank, CallIndex{loop.steps->calls(number).first}}, false};
    const Line line = co_await findNearestCut(c, start);
    std::vector<std::optional<Place>> places(line.cut.begin(), line.cut.end());
    keepToSavedTime(c, rank, places);
    c.reply.set(u"step", qint64(number));
    const bool wantsSameLine = c.line.words.size() > 1;
    const QString function = selectedFunction(c.session);
    const QString shownFunction = before.isEmpty() ? QString() : selectedLocation(c.session).function;
    bool keptLine = false;
    if (wantsSameLine) {
        keptLine = co_await moveToSameLines(c, number, places);
    }
    if (!keptLine) {
        co_await performMove(c, [&] { c.session.travel().bring(places); });
    }
    const QVector<mi::Frame> frames = co_await framesIfStopped(c, rank);
    const auto frame = std::find_if(frames.rbegin(), frames.rend(), [&loop](const mi::Frame& one) {
        return one.line > 0 && loop.holds(one.file, one.line);
    });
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
    } else if (frame != frames.rend()) {
        c.session.inspector().selectFrame(rank, *frame);
    }
    c.print(rank, u"in "_s + steps->text(rank, number));
    noteGuessedSteps(c, *steps, rank);
    co_return Unit{};
}

} // namespace

void addTimeStepVerbs(Registry& registry) {
    registry.add({.usage = u"time-steps [N|FILE:LINE|search]",
                  .help = u"list the loops of the shown rank, or choose the time loop; `search` also replays "
                          u"a long run to find them; waits",
                  .example = u"time-steps solver.c:42",
                  .arguments = {arg::optional(arg::Word, u"search")},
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
