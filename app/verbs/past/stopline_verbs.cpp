// The point, its frontiers and the stopline.
#include "app/dispatch/argument_errors.h"
#include "app/dispatch/context.h"
#include "app/dispatch/front_end_state.h"
#include "app/dispatch/needed_events.h"
#include "app/script/text.h"
#include "app/verbs/control/breakpoint_numbers.h"
#include "app/verbs/json_values.h"
#include "app/verbs/past/alignment_verbs.h"
#include "app/verbs/verbs.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

void printLine(Context& c, const QString& title, const Line& line) {
    const Timeline& timeline = c.session.recording().timeline();
    c.print(title);
    for (std::size_t i = 0; i < line.cut.size(); ++i) {
        const RankId rank{int(i)};
        c.print(u"  [%1] %2"_s.arg(rankText(rank), placeText(timeline, rank, line.cut[i])));
    }
    c.reply.set(u"places", cutJson(timeline, line.cut));
    QJsonArray& obstacles = c.reply.list(u"obstacles");
    for (const Obstacle& obstacle : line.obstacles) {
        const QString reason = QString::fromStdString(obstacle.reason);
        c.print(u"  rank %1 cannot stop in user code: %2"_s.arg(rankText(obstacle.rank), reason));
        obstacles << QJsonObject{{u"rank"_s, toJson(obstacle.rank)}, {u"reason"_s, reason}};
    }
}

Task<> pointVerb(Context& c) {
    const QStringList& words = c.line.words;
    const RankId rank = co_await readRank(c.session, words.first());
    const bool byCall = words.at(1) == u"call";
    if (words.size() != (byCall ? 4 : 3)) {
        co_return byCall ? missingArgument(c.line, u"before|after") : strayWords(c.line, 3);
    }
    const QString& numberWord = words.at(byCall ? 2 : 1);
    bool ok = false;
    const quint64 number = numberWord.toULongLong(&ok);
    if (byCall) {
        co_await loadAllEvents(c); // The calls are counted from the start of the run.
    }
    co_await loadEventsUntil(
        c, [&] { return !ok || c.session.recording().timeline().firstEvent(rank).value() <= number; });
    const Timeline& timeline = c.session.recording().timeline();
    if (byCall && rank.value() < timeline.rankCount() && timeline.firstEvent(rank).value() > 1) {
        co_return failure(
            u"the events of rank %1 before %2 were dropped, so its calls cannot be counted; name an event"_s
                .arg(rankText(rank))
                .arg(timeline.firstEvent(rank).value()));
    }
    std::optional<CallRef> call;
    if (ok && rank.value() < timeline.rankCount()) {
        const CallRef nth{rank, CallIndex{std::uint32_t(std::min<quint64>(number, UINT32_MAX))}};
        if (!byCall) {
            call = timeline.callAt(rank, EventIndex{number});
        } else if (hasCall(timeline, nth)) {
            call = nth;
        }
    }
    if (!call) {
        co_return failure(
            u"rank %1 has no %2 %3"_s.arg(rankText(rank), byCall ? u"call"_s : u"event"_s, numberWord));
    }
    const QString& side = words.last();
    const bool after = side == u"after";
    if (!after && side != u"before") {
        co_return failure(u"before or after, not `%1`"_s.arg(side));
    }
    if (after && timeline.call(*call).end.value() == 0) {
        co_return failure(u"the call has not ended: there is no place after it yet"_s);
    }
    c.session.stoplines().setPoint(Point{*call, after});
    c.print(u"point %1 %2"_s.arg(side, callPlaceText(c.session, *call)));
    c.reply.set(u"call", callJson(c.session, *call));
    c.reply.set(u"side", side);
    co_return co_await loadEventsOfPoint(c);
}

Frontier namedFrontier(const Context& c) {
    return c.line.words.value(0) == u"future" ? Frontier::Future : Frontier::Past;
}

QString whyNoFrontier(const Context& c) {
    return c.session.stoplines().frontier(namedFrontier(c))
               ? QString()
               : u"there is no point: `point RANK EVENT before` picks one"_s;
}

Task<> frontierVerb(Context& c) {
    if (c.line.words.first() == u"nearest") {
        const Point point = *c.session.stoplines().point();
        const Line line = co_await findNearestCut(c, point);
        printLine(c, u"nearest cut"_s, line);
        co_return Unit{};
    }
    printLine(c, c.line.words.first() + u" frontier"_s, *c.session.stoplines().frontier(namedFrontier(c)));
    co_return Unit{};
}

QString whyNotStopline(const Context& c) {
    return c.line.words.isEmpty() ? QString() : whyNoFrontier(c);
}

Task<> stoplineVerb(Context& c) {
    if (c.line.words.value(0) == u"nearest") {
        const Point point = *c.session.stoplines().point();
        const Line nearest = co_await findNearestCut(c, point);
        if (c.session.stoplines().point() != point) {
            co_return failure(u"another point was set meanwhile"_s);
        }
        c.dispatcher.frontEnd().stoplineChoice().setNearest(c.session.stoplines(), nearest);
    } else if (!c.line.words.isEmpty()) {
        c.dispatcher.frontEnd().stoplineChoice().setFrontier(c.session.stoplines(), namedFrontier(c));
    }
    const auto line = c.session.stoplines().stopline();
    if (!line) {
        co_return failure(u"there is no stopline: `stopline past` or `stopline future` sets one"_s);
    }
    printLine(c, u"stopline"_s, *line);
    co_return Unit{};
}

Task<> clearVerb(Context& c) {
    if (c.line.rest.isEmpty()) {
        c.session.stoplines().setPoint(std::nullopt);
        co_return Unit{};
    }
    const QVector<UserBreakpoint> found = co_await breakpointsAt(c.session, c.line.rest);
    for (const UserBreakpoint& breakpoint : found) {
        c.session.breakpoints().remove(breakpoint.id);
        c.print(u"deleted breakpoint %1"_s.arg(breakpoint.id));
        c.reply.list(u"deleted") << breakpoint.id;
    }
    co_return Unit{};
}

} // namespace

void addStoplineVerbs(Registry& registry) {
    registry.add(
        {.usage = u"point RANK EVENT|call N before|after",
         .help = u"set the point before or after a call",
         .example = u"point 0 7 after",
         .arguments = {arg::required(arg::Ranks), arg::required(arg::Word, u"call"),
                       arg::required(arg::Word, u"before|after"), arg::optional(arg::Word, u"before|after")},
         .spelling = Spelling::Keywords,
         .handler = pointVerb});
    registry.add(
        {.usage = u"frontier past|future|nearest",
         .help = u"the frontier of the point, rank by rank; nearest: the same collective or iteration",
         .example = u"frontier past",
         .arguments = {arg::required(arg::Keyword, u"past|future|nearest")},
         .spelling = Spelling::Keywords,
         .waits = true,
         .prepare = loadEventsOfPoint,
         .whyNot = whyNoFrontier,
         .handler = frontierVerb});
    registry.add({.usage = u"stopline [past|future|nearest]",
                  .help = u"make a frontier or the nearest cut the stopline; print it",
                  .example = u"stopline future",
                  .arguments = {arg::optional(arg::Keyword, u"past|future|nearest")},
                  .spelling = Spelling::Keywords,
                  .waits = true,
                  .prepare = loadEventsOfPoint,
                  .whyNot = whyNotStopline,
                  .handler = stoplineVerb});
    registry.add(
        {.usage = u"clear [LOCATION]",
         .help = u"forget point and frontiers; with a location, remove the breakpoints there instead",
         .example = u"clear solver.c:80",
         .unlikeGdb = {u"`clear` alone forgets the point. `clear LOCATION` removes breakpoints.",
                       [](const ScriptLine& line) { return line.words.isEmpty(); }},
         .arguments = {arg::anyWords(arg::Location)},
         .handler = clearVerb});
}

} // namespace stopline::app
