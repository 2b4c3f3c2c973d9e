// Searches of the past: reverse execution, the origin of values, message data and output.
#include "app/dispatch/argument_errors.h"
#include "app/dispatch/front_end_state.h"
#include "app/dispatch/saved_rank_wait.h"
#include "app/verbs/json_values.h"
#include "app/verbs/operations.h"
#include "app/verbs/past/extract_verb.h"
#include "app/verbs/past/history_steps.h"
#include "app/verbs/past/origin_report.h"
#include "app/verbs/past/saved_time.h"
#include "app/verbs/past/search_coverage.h"
#include "app/verbs/state/rank_report.h"
#include "app/verbs/step_count.h"
#include "app/verbs/verbs.h"
#include "replay/debugger/job/launch/seeker_presence.h"
#include "replay/debugger/session/inspect/message_data.h"
#include "replay/model/describe/words.h"

#include <QScopeGuard>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

Task<> searchAndListRanks(Context& c, Status begun) {
    co_await awaitSearch(c, std::move(begun));
    listRanks(c, allRanks(c.session));
    co_return Unit{};
}

template <Verb kVerb>
QString whyNotReverse(const Context& c) {
    return c.session.searches().whyNotReverse(kVerb);
}

template <Verb kVerb>
Task<> reverseVerb(Context& c) {
    const int count = co_await readStepCount(c.line.words);
    for (int done = 1; done < count; ++done) {
        co_await awaitSearch(c, c.session.searches().reverse(kVerb));
    }
    co_return co_await searchAndListRanks(c, c.session.searches().reverse(kVerb));
}

/// A long history can open without any process.
Task<> prepareReverse(Context& c) {
    return restoreIfSaved(c, c.session.ranks().shownRank());
}

Task<> reverseContinueVerb(Context& c) {
    const QVector<RankId> ranks = focusRanks(c.session);
    const std::function<Coverage()> coverage = [&] { return coverageOfPast(c, ranks); };
    co_await awaitCoveredSearch(c, c.session.searches().reverse(Verb::ReverseContinue), coverage);
    listRanks(c, allRanks(c.session));
    co_return Unit{};
}

Task<> originVerb(Context& c) {
    c.dispatcher.frontEnd().refreshSources();
    OriginApi& origin = c.session.origin();
    QString expression = u' ' + c.line.rest;
    RankId rank = c.session.ranks().shownRank();
    if (const QString suffix = takeRankSuffix(expression); !suffix.isEmpty()) {
        rank = co_await readRank(c.session, suffix);
    }
    co_await providePast(c, rank);
    const std::function<Coverage()> coverage = [&c] { return coverageOfChain(c); };
    co_await awaitCoveredSearch(c, origin.start(rank, expression), coverage);
    printOriginChain(c, origin.chain().newest);
    c.showPanel(u"origin"_s);
    co_return co_await printSavedTimeOfChain(c, expression);
}

Task<> operandVerb(Context& c) {
    OriginApi& origin = c.session.origin();
    const QStringList& words = c.line.words;
    const bool repeats = words.value(0) == u"auto";
    std::optional<qsizetype> choice;
    if (!repeats && !words.isEmpty()) {
        choice = qsizetype(words.first().toInt()) - 1;
    }
    if (words.size() > 1) {
        const qsizetype link = qsizetype(words.value(2).toInt()) - 1;
        if (!choice) {
            co_return strayWords(c.line, 1);
        }
        co_await requireForm(c.line, 1, u"link K");
        if (*choice < 0 || *choice >= origin.operandsOf(link).size()) {
            co_return failure(u"link %1 has no operand %2"_s.arg(words.at(2), words.first()));
        }
        co_await origin.returnTo(link);
    }
    if (repeats && origin.chain().verdict) {
        printOriginChain(c, origin.chain().links.size() - 1);
        co_return Unit{};
    }
    // The links that were found are also printed after a failure, a timeout or a cancel.
    {
        const auto print = qScopeGuard([&c, &origin, first = origin.chain().links.size()] {
            if (origin.chain().links.size() > first) {
                printOriginChain(c, first);
            }
        });
        const std::function<Coverage()> coverage = [&c] { return coverageOfChain(c); };
        co_await awaitCoveredSearch(c, origin.follow(choice, repeats), coverage);
    }
    co_return co_await printSavedTimeOfChain(c, QString());
}

Task<> termVerb(Context& c) {
    OriginApi& origin = c.session.origin();
    co_await awaitSearch(c, origin.showTerm(c.line.rest.toULongLong()));
    printOriginChain(c, origin.chain().links.size() - 1);
    co_return Unit{};
}

void printNans(Context& c) {
    const NanList& nans = c.session.origin().nans();
    for (const QString& line : nans.lines()) {
        c.print(c.tidy(line));
    }
    QJsonArray& list = c.reply.list(u"operations");
    for (qsizetype i = 0; i < nans.operations.size(); ++i) {
        const OriginLink& link = nans.operations[i].link;
        list << QJsonObject{{u"number"_s, qint64(i + 1)},     {u"rank"_s, toJson(link.rank)},
                            {u"event"_s, toJson(link.event)}, {u"location"_s, toJson(link.location)},
                            {u"value"_s, link.value},         {u"what"_s, link.what},
                            {u"current"_s, i == nans.current}};
    }
    c.reply.set(u"complete", nans.complete);
}

Task<> firstNanVerb(Context& c) {
    OriginApi& origin = c.session.origin();
    const QString& word = c.line.rest;
    const int number = word.toInt();
    if (number < 1 && !word.isEmpty() && word != u"next" && word != u"all") {
        co_return strayWords(c.line, 0);
    }
    NanList::Request request = NanList::Request::First;
    if (word == u"next") {
        request = NanList::Request::Next;
    } else if (word == u"all") {
        request = NanList::Request::All;
    }
    const Status begun = number > 0 ? origin.visitNan(number - 1) : origin.findNan(request);
    co_await begun;
    co_await awaitEndOfSearch(c);
    c.reply.set(u"coverage", origin.nans().coverage.toJson());
    const Status found = c.session.searches().searchResult();
    co_await found;
    printNans(c);
    printOriginChain(c, 0);
    c.showPanel(u"origin"_s);
    co_return Unit{};
}

QString whyNotSearch(const Context& c) {
    const bool canRevive = !c.session.ranks().anyoneLives() && c.session.recording().hasEvents();
    return canRevive ? whyNoSeeker() : c.session.searches().whyNotSearch();
}

QString whyNoChain(const Context& c) {
    return c.session.origin().chain().links.isEmpty() ? u"no value is being followed; start with `origin`"_s
                                                      : QString();
}

Task<> chainVerb(Context& c) {
    printOriginChain(c, 0);
    c.showPanel(u"origin"_s);
    co_return Unit{};
}

Task<> visitVerb(Context& c) {
    return searchAndListRanks(c, c.session.origin().visit(qsizetype(c.line.rest.toInt()) - 1));
}

QJsonObject payloadJson(const Payload& payload) {
    constexpr qsizetype kListed = 1000;
    QJsonArray elements;
    for (qsizetype i = 0; i < std::min(payload.elements(), kListed); ++i) {
        elements << QJsonArray::fromStringList(payload.element(i));
    }
    return {{u"title"_s, payload.title},
            {u"rank"_s, toJson(payload.rank)},
            {u"type"_s, payload.typeText()},
            {u"bytes"_s, qint64(payload.size)},
            {u"elements"_s, elements}};
}

Task<> payloadVerb(Context& c) {
    constexpr qsizetype kShownValues = 32;
    if (c.line.words.size() == 3 || c.line.words.value(2, u"as"_s) != u"as") {
        co_await requireForm(c.line, 2, u"as TYPE");
    }
    const PayloadRequest request =
        co_await PayloadRequest::parse(c.session.recording().timeline(), c.line.rest);
    if (historyOf(c) != nullptr) {
        co_await provideCall(c, request.call);
    } else if (!c.session.ranks().anyoneLives() &&
               movesData(c.session.recording().timeline(), request.call)) {
        const Status reviving = c.session.searches().revive();
        co_await awaitSearch(c, reviving);
    }
    const auto payloads = co_await c.ask(readPayloads(c.session, request));
    QJsonArray& list = c.reply.list(u"payloads");
    for (const Payload& payload : payloads) {
        c.reply.text << payload.lines(kShownValues);
        list << payloadJson(payload);
        if (const auto array = payloadArray(payload); array->count() > kShownValues) {
            c.print(u"  "_s + array->statisticsText());
            c.showPanel(u"array"_s, u"payload "_s + c.line.rest);
        }
    }
    co_return Unit{};
}

Task<> gotoOutputVerb(Context& c) {
    QString text = c.line.rest;
    const QVector<RankId> ranks = co_await readRanks(c.session, takeRankSuffix(text, u"all"_s));
    QStringList words = splitWords(text);
    std::optional<QString> file;
    if (words.size() > 2 && words[words.size() - 2] == u"in") {
        file = words.takeLast();
        words.removeLast();
    }
    const int nth = words.value(1, u"1"_s).toInt();
    if (words.isEmpty()) {
        co_return missingArgument(c.line, u"\"TEXT\"");
    }
    if (words.size() > 1 && nth < 1) {
        co_return strayText(c.line, words.mid(1).join(u' '));
    }
    if (words.size() > 2) {
        co_return strayText(c.line, words.mid(2).join(u' '));
    }
    SearchApi& searches = c.session.searches();
    co_await provideWidePast(c, ranks);
    if (file) {
        const Status begun = searches.goToWritten(ranks, *file, words.first(), nth);
        const std::function<Coverage()> coverage = [&] { return coverageOfPast(c, ranks); };
        co_await awaitCoveredSearch(c, begun, coverage);
        listRanks(c, allRanks(c.session));
        co_return Unit{};
    }
    const QVector<qint64> lines = searches.findOutput(ranks, words.value(0));
    if (nth > lines.size()) {
        const Coverage kept = searches.coverageOfOutput();
        c.reply.set(u"coverage", kept.toJson());
        co_return failure(negativeAnswer(u"the output has %1 such lines"_s.arg(lines.size()), kept));
    }
    const std::function<Coverage()> coverage = [&searches] { return searches.coverageOfOutput(); };
    co_await awaitCoveredSearch(c, searches.goToOutput(lines[nth - 1]), coverage);
    listRanks(c, allRanks(c.session));
    // In a flight recording, only the search tells whose line it is.
    if (const RankId printer = c.session.ranks().shownRank(); !ranks.contains(printer)) {
        co_return failure(u"rank %1 has printed that line"_s.arg(rankText(printer)));
    }
    co_return Unit{};
}

} // namespace

void addReverseVerbs(Registry& registry) {
    addExtractVerb(registry);
    registry.add({.usage = u"reverse-step [N]",
                  .help = u"move the focus back one source line, or N, into called functions; waits",
                  .example = u"reverse-step",
                  .aliases = {{u"rs"}},
                  .arguments = {arg::optional(arg::Word)},
                  .waits = true,
                  .repeatable = alwaysRepeatable,
                  .prepare = prepareReverse,
                  .whyNot = whyNotReverse<Verb::ReverseStep>,
                  .handler = reverseVerb<Verb::ReverseStep>});
    registry.add({.usage = u"reverse-next [N]",
                  .help = u"move the focus back one line of the current function, or N; waits",
                  .example = u"reverse-next",
                  .aliases = {{u"rn"}},
                  .arguments = {arg::optional(arg::Word)},
                  .waits = true,
                  .repeatable = alwaysRepeatable,
                  .prepare = prepareReverse,
                  .whyNot = whyNotReverse<Verb::ReverseNext>,
                  .handler = reverseVerb<Verb::ReverseNext>});
    registry.add({.usage = u"reverse-finish",
                  .help = u"move the focus back to the call of the current function; waits",
                  .example = u"reverse-finish",
                  .waits = true,
                  .repeatable = alwaysRepeatable,
                  .prepare = prepareReverse,
                  .whyNot = whyNotReverse<Verb::ReverseFinish>,
                  .handler = reverseVerb<Verb::ReverseFinish>});
    registry.add({.usage = u"reverse-continue",
                  .help = u"move the focus back to the previous breakpoint or watchpoint hit; waits",
                  .example = u"watch u[3]\nreverse-continue",
                  .aliases = {{u"rc"}},
                  .waits = true,
                  .repeatable = alwaysRepeatable,
                  .prepare = prepareReverse,
                  .whyNot = whyNotReverse<Verb::ReverseContinue>,
                  .handler = reverseContinueVerb});
    registry.add({.usage = u"origin [EXPRESSION] [rank RANK]",
                  .help = u"follow a value through messages and copies to the line that assigned it; by "
                          u"default the bad pointer or index of a crash; waits",
                  .example = u"origin u[3] rank 1",
                  .arguments = {arg::anyWords(arg::Expression), arg::clause(u"rank", arg::Ranks)},
                  .waits = true,
                  .whyNot = [](const Context&) { return whyNoSeeker(); },
                  .handler = originVerb});
    registry.add({.usage = u"operand [N [link K]|auto]",
                  .help = u"follow operand N of that line or of link K, or the one marked *; `auto` repeats "
                          u"while one is marked; waits",
                  .example = u"operand auto",
                  .arguments = {arg::optional(arg::Word, u"auto"), arg::clause(u"link", arg::Integer)},
                  .waits = true,
                  .repeatable = [](const QStringList& words) { return words.isEmpty(); },
                  .handler = operandVerb});
    registry.add(
        {.usage = u"first-nan [next|all|N]",
         .help = u"go to the operation that made the first NaN or infinity, or to a later one; waits",
         .example = u"first-nan",
         .arguments = {arg::optional(arg::Word, u"next|all")},
         .waits = true,
         .whyNot = whyNotSearch,
         .handler = firstNanVerb});
    registry.add({.usage = u"term N",
                  .help = u"list the operands of term N of the last link's sum; waits",
                  .example = u"term 2",
                  .arguments = {arg::required(arg::Word)},
                  .waits = true,
                  .handler = termVerb});
    registry.add({.usage = u"chain",
                  .help = u"print all links of the value that is being followed",
                  .example = u"chain",
                  .waits = true,
                  .whyNot = whyNoChain,
                  .handler = chainVerb});
    registry.add({.usage = u"visit N",
                  .help = u"take the rank of link N to that link; waits",
                  .example = u"visit 3",
                  .arguments = {arg::required(arg::Word)},
                  .waits = true,
                  .handler = visitVerb});
    registry.add(
        {.usage = u"payload RANK EVENT [as TYPE]",
         .help = u"print the data that a call sends or receives, decoded by its datatype",
         .example = u"payload 0 7 as double",
         .arguments = {arg::required(arg::Ranks), arg::required(arg::Word), arg::optional(arg::Word, u"as"),
                       arg::optional(arg::Word), arg::optional(arg::Word)},
         .waits = true,
         .handler = payloadVerb});
    registry.add({.usage = u"goto-output \"TEXT\" [N] [in FILE] [rank RANKS]",
                  .help = u"take a rank to where it printed the first, or Nth, line that contains TEXT, or "
                          u"wrote it to FILE; waits",
                  .example = u"goto-output \"residual nan\" rank 0",
                  .arguments = {arg::required(arg::Word), arg::optional(arg::Word),
                                arg::clause(u"in", arg::File), arg::clause(u"rank", arg::Ranks)},
                  .waits = true,
                  .handler = gotoOutputVerb});
}

} // namespace stopline::app
