// Runs a reading verb in a replay of the good run.
#include "app/verbs/past/good_verb.h"

#include "app/dispatch/invocation.h"
#include "app/verbs/operations.h"
#include "app/verbs/state/rank_report.h"
#include "replay/analyses/session/api/comparison_api.h"
#include "replay/analyses/session/api/good_run_api.h"

#include <QScopeGuard>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

constexpr QStringView kGoodVerbsAtPlace =
    u"print locals array stack frame up down origin writes walk reverse-step reverse-next reverse-finish";
constexpr QStringView kGoodVerbsThatMove = u"when goto-visit goto-output operand term visit chain";
constexpr QStringView kGoodVerbsOfRun = u"values counts why";

/// The front end of the good run's session.
struct GoodFrontEnd {
    explicit GoodFrontEnd(Dispatcher&) {}
    std::shared_ptr<const Implementations> session;
    std::unique_ptr<Dispatcher> dispatcher;
    std::optional<Target> placedFor; ///< the user's stop at which the good rank has got its place

    void adopt(const Context& c, const std::shared_ptr<const Implementations>& next) {
        if (next != session) {
            dispatcher.reset();
            placedFor.reset();
            session = next;
            dispatcher = std::make_unique<Dispatcher>(
                UsesAll(*session), c.dispatcher.registry(),
                DispatchOptions{.verbose = c.options().verbose || c.options().interactive,
                                .longLists = c.options().longLists,
                                .warn = c.options().warn});
        }
    }
};

/// Waits within the limit of the outer command.
Task<> awaitGoodRun(Context& c, const GoodFrontEnd& good, const Context::Condition& isOver) {
    auto cancel = qScopeGuard([session = good.session] { session->control.cancel(); });
    c.wakeOn(&good.session->events, &SessionEvents::operationFinished);
    co_await c.until(isOver);
    cancel.dismiss();
    co_return Unit{};
}

Task<> startGoodRank(Context& c, GoodFrontEnd& good, RankId rank) {
    GoodRunApi& run = c.session.comparison().goodRun();
    co_await awaitSearch(c, run.prepare(rank, GoodRunApi::Need::Replay));
    good.adopt(c, run.session());
    good.session->ranks.setFocus(Focus::of({rank}));
    co_return Unit{};
}

Task<> placeGoodRank(Context& c, GoodFrontEnd& good, RankId rank) {
    GoodRunApi& run = c.session.comparison().goodRun();
    co_await awaitSearch(c, run.prepare(rank, GoodRunApi::Need::Place));
    SearchApi& searches = good.session->searches;
    const Status begun = searches.goToSpot(rank, run.place());
    co_await begun;
    const Context::Condition hasArrived = [&searches] { return !searches.searching(); };
    co_await awaitGoodRun(c, good, hasArrived);
    co_return searches.searchResult();
}

Task<Reply> performInGoodRun(Context& c, const GoodFrontEnd& good, const ScriptLine& line) {
    Invocation inner(*good.dispatcher, line);
    QObject::connect(&inner, &Invocation::progressed, &c, &Context::progressed);
    QObject::connect(&good.session->events, &SessionEvents::message, &inner,
                     [&c](Severity severity, const QString& text) {
                         if (severity != Severity::Info) {
                             c.warn(u"In the good run: "_s + text);
                         }
                     });
    c.wakeOn(&inner, &Invocation::finished);
    inner.start();
    const Context::Condition isOver = [&inner] { return inner.isFinished(); };
    co_await awaitGoodRun(c, good, isOver);
    co_return inner.reply();
}

Task<> goodVerb(Context& c) {
    QString text = c.line.rest;
    const QString number = takeRankSuffix(text, QString::number(c.session.ranks().shownRank().value()));
    const RankId rank = co_await readRank(c.session, number);
    const ScriptLine line = co_await c.dispatcher.parse(text);
    const auto isOneOf = [&line](QStringView names) { return names.split(u' ').contains(line.name); };
    if (!isOneOf(kGoodVerbsAtPlace) && !isOneOf(kGoodVerbsThatMove) && !isOneOf(kGoodVerbsOfRun)) {
        co_return failure(
            u"`%1` is no question about one rank; use a verb such as print, locals, origin or values"_s.arg(
                line.name));
    }
    if (c.session.comparison().options().reference.isEmpty()) {
        co_return failure(u"name the recording of a good run with `diff reference FILE` or --reference"_s);
    }
    auto& good = c.dispatcher.state<GoodFrontEnd>();
    GoodRunApi& run = c.session.comparison().goodRun();
    co_await startGoodRank(c, good, rank);
    const Target own = run.ownStop(rank);
    if (isOneOf(kGoodVerbsAtPlace) && good.placedFor != own) {
        good.placedFor.reset();
        co_await placeGoodRank(c, good, rank);
        good.placedFor = own;
    }
    const Reply reply = co_await performInGoodRun(c, good, line);
    if (isOneOf(kGoodVerbsThatMove) && !reply.error) {
        good.placedFor = own;
    }
    const Context there(*good.dispatcher, line);
    const QString place = isOneOf(kGoodVerbsOfRun) ? QString() : whereText(there, rank);
    c.print(place.isEmpty() ? u"good run:"_s : u"good run, rank %1 at %2:"_s.arg(number, place));
    c.reply.text << reply.text;
    c.reply.set(u"rank", rank.value());
    c.reply.set(u"place", place);
    c.reply.set(u"reply", reply.data());
    co_return reply.error ? Status(*reply.error) : Status(Unit{});
}

} // namespace

Task<GoodReply> askWholeGoodRun(Context& c, RankId rank, const QString& verb) {
    auto& good = c.dispatcher.state<GoodFrontEnd>();
    co_await startGoodRank(c, good, rank);
    const ScriptLine line = co_await c.dispatcher.parse(verb);
    const Reply reply = co_await performInGoodRun(c, good, line);
    if (reply.error) {
        co_return failure(u"in the good run: "_s + reply.error->text);
    }
    co_return GoodReply{reply.data(), good.dispatcher.get()};
}

void addGoodVerb(Registry& registry) {
    registry.add({.usage = u"good VERB... [rank RANK]",
                  .help = u"run a reading verb at the corresponding place of the good run; waits",
                  .example = u"good print u[i]",
                  .arguments = {arg::required(arg::Verb), arg::anyWords(arg::Expression)},
                  .spelling = Spelling::FreeText,
                  .waits = true,
                  .handler = goodVerb});
}

} // namespace stopline::app
