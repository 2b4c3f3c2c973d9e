// Taking the ranks to recorded places.
#include "app/dispatch/front_end_state.h"
#include "app/dispatch/undo_frames.h"
#include "app/verbs/operations.h"
#include "app/verbs/past/alignment_verbs.h"
#include "app/verbs/past/source_call_move.h"
#include "app/verbs/verbs.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

QString whyNotGo(const Context& c) {
    const TravelApi& travel = c.session.travel();
    const QString how = c.line.words.value(0);
    if (how == u"nearest") {
        const QString operation = c.session.control().operation();
        if (!operation.isEmpty()) {
            return c.session.control().whyNot(Verb::Go);
        }
        if (c.session.stoplines().point()) {
            return {};
        }
        return u"there is no point: `point RANK EVENT before` picks one"_s;
    }
    if (how == u"alone") {
        return travel.whyNotAlone();
    }
    return how == u"exact" ? travel.whyNotExact() : c.session.control().whyNot(Verb::Go);
}

Task<> goVerb(Context& c) {
    StoplineChoice& choice = c.dispatcher.frontEnd().stoplineChoice();
    if (c.line.words.value(0) == u"nearest") {
        const Point point = *c.session.stoplines().point();
        const Line line = co_await findNearestCut(c, point);
        choice.setNearest(c.session.stoplines(), line);
    }
    // For a frontier, the session shows the point's rank itself.
    const bool goesToStopline = c.line.words.isEmpty() || c.line.words.first() == u"nearest";
    if (const auto point = c.session.stoplines().point();
        goesToStopline && point && choice.kind(c.session.stoplines()) == StoplineKind::Nearest &&
        c.session.ranks().focus().contains(point->call.rank)) {
        c.session.ranks().setShownRank(point->call.rank);
    }
    co_await performMove(c, [&c] {
        TravelApi& travel = c.session.travel();
        const QString how = c.line.words.value(0);
        if (how == u"alone") {
            travel.goAlone();
        } else if (how == u"exact") {
            travel.goExact();
        } else {
            travel.go();
        }
    });
    co_return Unit{};
}

template <void (TravelApi::*kRequest)()>
Task<> moveVerb(Context& c) {
    return performMove(c, [&c] { (c.session.travel().*kRequest)(); });
}

template <void (TravelApi::*kRequest)()>
Task<> returnVerb(Context& c) {
    co_await moveVerb<kRequest>(c);
    co_return co_await c.dispatcher.state<UndoFrames>().restore(c);
}

template <Verb kVerb, void (TravelApi::*kRequest)()>
Task<> callMoveVerb(Context& c) {
    bool moved = false;
    if (!c.line.words.isEmpty()) {
        moved = co_await moveBySourceCall(c, kVerb);
    }
    if (!moved) {
        co_await moveVerb<kRequest>(c);
    }
    co_return Unit{};
}

} // namespace

void addTravelVerbs(Registry& registry) {
    registry.add({.usage = u"go [alone|exact|nearest]",
                  .help =
                      u"bring all ranks to the stopline; alone: one rank to the point; exact: differing "
                      u"ranks to a checkpoint; nearest: all to the point's collective or iteration; waits",
                  .example = u"point 0 7 after\nstopline future\ngo",
                  .arguments = {arg::optional(arg::Keyword, u"alone|exact|nearest",
                                              u"`%1` is not expected here; usage: go [alone|exact|nearest]")},
                  .waits = true,
                  .prepare = loadEventsOfPoint,
                  .whyNot = whyNotGo,
                  .handler = goVerb});
    registry.add({.usage = u"undo",
                  .help = u"return to the places before the last command; waits",
                  .example = u"undo",
                  .waits = true,
                  .whyNot = whyNotVerb<Verb::Undo>,
                  .handler = returnVerb<&TravelApi::undo>});
    registry.add({.usage = u"redo",
                  .help = u"repeat the command that was undone; waits",
                  .example = u"redo",
                  .waits = true,
                  .whyNot = whyNotVerb<Verb::Redo>,
                  .handler = returnVerb<&TravelApi::redo>});
    registry.add({.usage = u"rollback [source]",
                  .help = u"move the shown rank back one call; `source` takes the calls of one Python line "
                          u"together; waits",
                  .example = u"show 2\nrollback",
                  .arguments = {arg::optional(arg::Keyword, u"source")},
                  .waits = true,
                  .whyNot = whyNotVerb<Verb::Rollback>,
                  .handler = callMoveVerb<Verb::Rollback, &TravelApi::rollback>});
    registry.add({.usage = u"forward [source]",
                  .help = u"move the shown rank forward one call; `source` takes the calls of one Python "
                          u"line together; waits",
                  .example = u"show 2\nforward",
                  .arguments = {arg::optional(arg::Keyword, u"source")},
                  .waits = true,
                  .whyNot = whyNotVerb<Verb::Forward>,
                  .handler = callMoveVerb<Verb::Forward, &TravelApi::forward>});
}

} // namespace stopline::app
