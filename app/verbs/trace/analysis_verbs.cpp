// Iterations, ranges, filters and statistics.
#include "app/dispatch/argument_errors.h"
#include "app/script/analysis_text.h"
#include "app/script/quantities.h"
#include "app/script/text.h"
#include "app/verbs/json_values.h"
#include "app/verbs/trace/analysis_scope.h"
#include "app/verbs/trace/trace_report.h"
#include "app/verbs/verbs.h"
#include "replay/model/describe/time_words.h"
#include "replay/model/summaries/iteration_search.h"
#include "replay/model/summaries/logical_clock.h"

#include <cmath>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

/// Reads "KEY VALUE" pairs. A key that is unknown, repeated or without a value is an error.
Result<QHash<QString, QString>> readClauses(const Context& c, const QStringList& words) {
    QStringList keys;
    for (const Argument& argument : c.line.command->arguments) {
        if (!argument.keyword.isEmpty()) {
            keys << argument.keyword.toString();
        }
    }
    QHash<QString, QString> values;
    for (qsizetype i = 0; i < words.size(); i += 2) {
        if (!keys.removeOne(words[i])) {
            return strayText(c.line, words.mid(i).join(u' '));
        }
        if (i + 1 == words.size()) {
            return missingArgument(c.line, u"the value of `%1`"_s.arg(words[i]));
        }
        values.insert(words[i], words[i + 1]);
    }
    return values;
}

Result<std::uint64_t> communicatorId(Uses<RankApi, RecordingApi> session, const QString& name) {
    bool ok = true;
    CommIndex index = kCommWorld;
    if (name == u"self") {
        index = kCommSelf;
    } else if (name != u"world") {
        index = CommIndex{name.toUInt(&ok)};
    }
    const trace::CommInfo& info = session.recording().timeline().comm(session.ranks().shownRank(), index);
    if (!ok || info.members.empty()) {
        return failure(
            u"rank %1 has no communicator `%2`; give world, self or a number that `events` prints"_s.arg(
                rankText(session.ranks().shownRank()), name));
    }
    return info.id;
}

void showAnalysisPanel(const Context& c, const AnalysisScope& scope) {
    if (scope.diagram != nullptr) {
        scope.diagram->showPanel(c.line.name);
    }
}

Task<> iterationsVerb(Context& c) {
    co_await awaitScope(c);
    const QVector<RankId> ranks = co_await readRanks(c.session, c.line.rest);
    QJsonArray& list = c.reply.list(u"loops");
    for (const RankId rank : ranks) {
        IterationSearch search(c.session.recording().timeline(), rank, 0);
        co_await runAnalysis(c, search);
        if (search.loops().empty()) {
            c.print(rank, u"no repeating calls"_s);
        }
        for (std::size_t i = 0; i < search.loops().size(); ++i) {
            const Loop& loop = search.loops()[i];
            QString text = u"loop %1: %2"_s.arg(i + 1).arg(c.tidy(loopText(c.session, rank, loop)));
            QJsonObject object{
                {u"loop"_s, qint64(i + 1)},
                {u"rank"_s, toJson(rank)},
                {u"iterations"_s, qint64(loop.iterations)},
                {u"calls"_s, qint64(loop.length)},
                {u"firstCall"_s, callJson(c.session, CallRef{rank, CallIndex{loop.firstCall}})}};
            if (const auto first = search.iterations()->nextDiffering(0); first && i == 0) {
                text += u"; %1 differing, first %2"_s.arg(search.iterations()->differingCount()).arg(*first);
                object.insert(u"differing", qint64(search.iterations()->differingCount()));
                object.insert(u"firstDiffering", qint64(*first));
            }
            c.print(rank, text);
            list << object;
        }
    }
    co_return Unit{};
}

Task<> iterationVerb(Context& c) {
    AnalysisScope* scope = co_await awaitScope(c);
    const auto values = co_await readClauses(c, c.line.words.mid(1));
    const bool differs = c.line.words.first() == u"differs";
    std::uint32_t number = c.line.words.first().toUInt();
    const std::size_t loop = values.value(u"loop"_s, u"1"_s).toUInt();
    if (number == 0 && !differs) {
        co_return wrongArgument(c.line, u"N", u"a number from 1", c.line.words.first());
    }
    if (loop == 0) {
        co_return wrongArgument(c.line, u"K", u"a number from 1", values.value(u"loop"_s));
    }
    const QString named =
        values.value(u"rank"_s, differs ? QString() : rankText(c.session.ranks().shownRank()));
    const QVector<RankId> ranks = co_await readRanks(c.session, named);
    if (!differs && ranks.size() != 1) {
        co_return failure(u"an iteration number needs one rank"_s);
    }
    const Timeline& timeline = c.session.recording().timeline();
    DifferenceSearch search(timeline, {ranks.begin(), ranks.end()}, loop - 1);
    co_await runAnalysis(c, search);
    const auto found = search.earliest();
    if (!found) {
        co_return failure(u"there is no loop %1; `iterations` lists the loops"_s.arg(loop));
    }
    number = differs ? found->nextDiffering(0).value_or(0) : number;
    if (number == 0) {
        c.print(u"no iteration differs"_s);
        c.reply.set(u"iteration", QJsonValue());
        co_return Unit{};
    }
    const RankId rank = found->rank();
    if (number > found->count()) {
        co_return failure(u"rank %1 has only %2 iterations"_s.arg(rankText(rank)).arg(found->count()));
    }
    c.print(rank, c.tidy(iterationText(c.session, *found, number)));
    const auto [from, to] = found->bounds(number);
    c.reply.set(u"iteration",
                QJsonObject{{u"rank"_s, toJson(rank)},
                            {u"number"_s, qint64(number)},
                            {u"firstEvent"_s, toJson(from)},
                            {u"lastEvent"_s, qint64(to.value()) - (number < found->count() ? 1 : 0)}});
    scope->range = RunRange::ofTime(timeline, timeline.axisTime(rank, from), timeline.axisTime(rank, to));
    scope->range.setEvents(rank, {from, to});
    scope->range.markAsStepOf(rank);
    if (scope->diagram != nullptr) {
        scope->diagram->showIteration(rank, loop - 1, number);
    }
    co_return Unit{};
}

/// Returns seconds or a number of events.
Result<double> readEndOfRange(const ScriptLine& line, QStringView name, const QString& word, bool byTime) {
    if (!byTime) {
        bool isNumber = false;
        const double number = word.toDouble(&isNumber);
        return isNumber ? Result<double>(number) : wrongArgument(line, name, u"a number", word);
    }
    const auto time = readExactDuration(word, BareNumber::IsSeconds);
    if (!time) {
        return failure(u"%1 needs a number of seconds, or a time such as 20ms, not %2"_s.arg(
            name, refusedText(word, time)));
    }
    return std::chrono::duration<double>(time.value()).count();
}

Task<> rangeVerb(Context& c) {
    AnalysisScope* scope = co_await awaitScope(c);
    if (c.line.rest == u"all") {
        scope->range = {};
        if (scope->diagram != nullptr) {
            scope->diagram->clearRange();
        }
        co_return Unit{};
    }
    const bool byTime = c.line.words.first() == u"time";
    if (c.line.words.first() == u"all") {
        co_return strayWords(c.line, 1);
    }
    co_await requireForm(c.line, 0, u"time|events FROM TO");
    const double from = co_await readEndOfRange(c.line, u"FROM", c.line.words.at(1), byTime);
    const double to = co_await readEndOfRange(c.line, u"TO", c.line.words.at(2), byTime);
    if (const double most = byTime ? 1e9 : 1e12; !(0 <= from && from <= to && to <= most)) {
        co_return failure(u"needs 0 <= FROM <= TO <= %1"_s.arg(most));
    }
    const RunRange::Events events{EventIndex{std::uint64_t(from)}, EventIndex{std::uint64_t(to) + 1}};
    const auto nanoseconds = [](double seconds) { return TimeNs(std::llround(seconds * 1e9)); };
    if (scope->diagram != nullptr) {
        byTime ? scope->diagram->selectTimes(nanoseconds(from), nanoseconds(to))
               : scope->diagram->selectEvents(events);
    } else {
        scope->range =
            byTime ? RunRange::ofTime(c.session.recording().timeline(), nanoseconds(from), nanoseconds(to))
                   : RunRange(std::vector(std::size_t(c.session.ranks().rankCount()), events));
    }
    co_return Unit{};
}

Task<> filterVerb(Context& c) {
    AnalysisScope* scope = co_await awaitScope(c);
    const QStringList words = c.line.rest == u"off" ? QStringList() : c.line.words;
    const auto values = co_await readClauses(c, words);
    CallFilter wanted;
    if (values.contains(u"tag"_s)) {
        bool ok = false;
        wanted.tag = values.value(u"tag"_s).toInt(&ok);
        if (!ok || *wanted.tag < 0) {
            co_return failure(u"a tag is a number from 0 on, not `%1`"_s.arg(values.value(u"tag"_s)));
        }
    }
    if (values.contains(u"comm"_s)) {
        wanted.comm = co_await communicatorId(c.session, values.value(u"comm"_s));
    }
    if (values.contains(u"rank"_s)) {
        const QVector<RankId> ranks = co_await readRanks(c.session, values.value(u"rank"_s));
        wanted.ranks.assign(ranks.begin(), ranks.end());
        std::ranges::sort(wanted.ranks);
    }
    scope->filter = wanted;
    if (scope->diagram != nullptr) {
        scope->diagram->setFilter(wanted);
    }
    co_return Unit{};
}

void printCall(Context& c, const LogicalClock& clock, CallRef ref) {
    const Timeline& timeline = c.session.recording().timeline();
    const Call call = timeline.call(ref);
    const auto begin = qint64(clock.step(ref.rank, call.begin));
    const bool ended = call.end.value() != 0;
    const qint64 end = ended ? qint64(clock.step(ref.rank, call.end)) : 0;
    c.print(ref.rank, u"%1 steps %2-%3 %4 at %5"_s.arg(call.begin.value())
                          .arg(begin)
                          .arg(ended ? QString::number(end) : QString(),
                               detailsText(timeline.details(ref.rank, call.beginDetails)),
                               c.tidy(siteText(c.session, ref))));
    c.reply.list(u"calls") << QJsonObject{{u"call"_s, callJson(c.session, ref)},
                                          {u"beginStep"_s, begin},
                                          {u"endStep"_s, ended ? end : QJsonValue()}};
}

bool hasStepsOf(const LogicalClock& clock, RankId rank, const Call& call) {
    return clock.done() || clock.computedUpTo(rank) >= std::max(call.begin, call.end);
}

Task<> callsVerb(Context& c) {
    constexpr qsizetype kMostCalls = 10'000;
    const AnalysisScope* scope = co_await awaitScope(c);
    const QVector<RankId> ranks = co_await readRanks(c.session, c.line.rest);
    const Timeline& timeline = c.session.recording().timeline();
    LogicalClock clock(timeline); // It advances only as far as the listed calls.
    const QJsonArray& list = c.reply.list(u"calls");
    bool truncated = false;
    for (const RankId rank : ranks) {
        RunRange::Calls rest =
            scope->filter.hasRank(rank) ? scope->range.calls(timeline, rank) : RunRange::Calls{};
        co_await runSlices(c, [&](Deadline deadline) {
            while (rest.first < rest.end && !truncated) {
                const CallRef ref{rank, CallIndex{rest.first}};
                const Call call = timeline.call(ref);
                const bool isWanted = scope->filter.passes(timeline, ref, call.beginDetails);
                if (isWanted && !hasStepsOf(clock, rank, call)) {
                    c.progress(u"Analysing: %1%"_s.arg(int(100 * clock.progress())));
                    clock.advance(deadline);
                    return false;
                }
                ++rest.first;
                if (isWanted) {
                    truncated = list.size() == kMostCalls;
                    if (!truncated) {
                        printCall(c, clock, ref);
                    }
                }
                if (deadline.passed()) {
                    return false;
                }
            }
            return true;
        });
    }
    if (truncated) {
        c.print(
            u"… only the first %1 calls are listed; narrow them with `range` or `filter`"_s.arg(kMostCalls));
    }
    c.reply.set(u"truncated", truncated);
    showAnalysisPanel(c, *scope);
    co_return Unit{};
}

Task<> matrixVerb(Context& c) {
    const AnalysisScope* scope = co_await awaitScope(c);
    RangeProfile profile(c.session.recording().timeline(), scope->range, scope->filter);
    co_await runAnalysis(c, profile);
    QJsonArray& list = c.reply.list(u"pairs");
    for (const Traffic& pair : profile.traffic()) {
        c.print(u"%1 -> %2: messages %3, bytes %4"_s.arg(rankText(pair.sender), rankText(pair.receiver))
                    .arg(pair.messages)
                    .arg(pair.bytes));
        list << QJsonObject{{u"sender"_s, toJson(pair.sender)},
                            {u"receiver"_s, toJson(pair.receiver)},
                            {u"messages"_s, qint64(pair.messages)},
                            {u"bytes"_s, qint64(pair.bytes)}};
    }
    reportCoverageOfEvents(c, list.isEmpty(), u"no messages"_s);
    showAnalysisPanel(c, *scope);
    co_return Unit{};
}

Task<> profileVerb(Context& c) {
    const AnalysisScope* scope = co_await awaitScope(c);
    RangeProfile profile(c.session.recording().timeline(), scope->range, scope->filter);
    co_await runAnalysis(c, profile);
    QJsonArray& list = c.reply.list(u"sites");
    for (const SiteTime& site : sitesOf(c.session, profile)) {
        c.print(u"%1 at %2: calls %3, total %4, longest %5 (rank %6)"_s.arg(
            functionText(site.function), c.tidy(QString::fromStdString(site.place)),
            QString::number(site.calls), durationText(site.total), durationText(site.longest),
            rankText(site.longestCall.rank)));
        list << QJsonObject{{u"calls"_s, qint64(site.calls)},
                            {u"totalNs"_s, qint64(site.total)},
                            {u"longestNs"_s, qint64(site.longest)},
                            {u"longestCall"_s, callJson(c.session, site.longestCall)}};
    }
    reportCoverageOfEvents(c, list.isEmpty(), u"no calls"_s);
    showAnalysisPanel(c, *scope);
    co_return Unit{};
}

} // namespace

void addAnalysisVerbs(Registry& registry) {
    registry.add({.usage = u"iterations [RANKS]",
                  .help = u"list the repeating call sequences of each rank, the main loop first",
                  .example = u"iterations 0",
                  .arguments = {arg::optional(arg::Ranks)},
                  .waits = true,
                  .whyNot = whyNoHistory,
                  .handler = iterationsVerb});
    registry.add(
        {.usage = u"iteration N|differs [loop K] [rank RANKS]",
         .help =
             u"make iteration N of the shown rank the range, or the first one that differs on a focused rank",
         .example = u"iteration 12",
         .arguments = {arg::required(arg::Word, u"differs"), arg::clause(u"loop", arg::Integer),
                       arg::clause(u"rank", arg::Ranks)},
         .waits = true,
         .whyNot = whyNoHistory,
         .handler = iterationVerb});
    registry.add({.usage = u"range all|time FROM TO|events FROM TO",
                  .help = u"select a part of the run for `calls`, `matrix` and `profile`; a time without a "
                          u"unit is in seconds",
                  .example = u"range time 0.5 1.5",
                  .arguments = {arg::required(arg::Word, u"all|time|events"), arg::optional(arg::Word),
                                arg::optional(arg::Word)},
                  .waits = true,
                  .whyNot = whyNoHistory,
                  .handler = rangeVerb});
    registry.add({.usage = u"filter off|[comm world|N] [tag N] [rank RANKS]",
                  .help = u"restrict the diagram, `calls`, `matrix` and `profile`; replaces the last filter",
                  .example = u"filter tag 7 rank 0-3",
                  .arguments = {arg::words(arg::Word, u"off|comm|tag|rank", 6),
                                arg::clause(u"comm", arg::Word, u"world|self"),
                                arg::clause(u"tag", arg::Integer), arg::clause(u"rank", arg::Ranks)},
                  .waits = true,
                  .whyNot = whyNoHistory,
                  .handler = filterVerb});
    registry.add({.usage = u"calls [RANKS]",
                  .help = u"list the calls in the range with their logical time",
                  .example = u"calls 2",
                  .arguments = {arg::optional(arg::Ranks)},
                  .waits = true,
                  .whyNot = whyNoHistory,
                  .handler = callsVerb});
    registry.add({.usage = u"matrix",
                  .help = u"count the messages in the range by sender and receiver",
                  .example = u"matrix",
                  .waits = true,
                  .whyNot = whyNoHistory,
                  .handler = matrixVerb});
    registry.add({.usage = u"profile",
                  .help = u"sum the time in MPI in the range by call site",
                  .example = u"profile",
                  .waits = true,
                  .whyNot = whyNoHistory,
                  .handler = profileVerb});
}

} // namespace stopline::app
