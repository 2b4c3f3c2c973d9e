#include "app/verbs/past/extract_verb.h"

#include "app/dispatch/argument_errors.h"
#include "app/dispatch/front_end_state.h"
#include "app/dispatch/invocation.h"
#include "app/dispatch/saved_rank_wait.h"
#include "app/verbs/operations.h"
#include "app/verbs/past/origin_report.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

Task<> repeatInHistory(Context& c, ScriptLine line) {
    const Reply reply = co_await performNested(c, line);
    c.reply.text << reply.text;
    c.publish();
    if (reply.error) {
        co_return *reply.error;
    }
    co_return Unit{};
}

Task<> resumeChain(Context& c) {
    OriginApi& origin = c.session.origin();
    const Status begun = origin.resume();
    co_await awaitSearch(c, begun);
    printOriginChain(c, origin.chain().newest);
    c.showPanel(u"origin"_s);
    co_return Unit{};
}

Task<> extractVerb(Context& c) {
    if (!c.line.words.isEmpty()) {
        co_await requireForm(c.line, 0, u"step N");
    }
    HistoryApi* history = historyOf(c);
    if (history == nullptr) {
        co_return failure(u"no recording with a history is open; record the job with --history"_s);
    }
    const std::shared_ptr<const void> allowance = history->allowReplays();
    const std::optional<HistorySequel> sequel = c.dispatcher.frontEnd().historySequel().take();
    if (!c.line.words.isEmpty()) {
        const ScriptLine move = c.dispatcher.line(u"goto-time-step"_s, c.line.words.value(1));
        co_return co_await repeatInHistory(c, move);
    }
    if (!sequel) {
        c.print(u"no command waits for a further replay"_s);
        co_return Unit{};
    }
    const bool followsChain = sequel->line.name == u"origin" || sequel->line.name == u"operand";
    if (followsChain && c.session.origin().chain().unanswered) {
        co_return co_await resumeChain(c);
    }
    if (sequel->cut) {
        const SpanRequest earlier =
            co_await c.complete(history->earlierTime(sequel->cut->rank, sequel->cut->unwritten));
        co_await provideSpan(c, earlier);
    }
    co_return co_await repeatInHistory(c, sequel->line);
}

} // namespace

void offerEarlierWrites(Context& c, RankId rank, std::optional<seek::Cell> unwritten) {
    const std::optional<ReadySpan> span = historyOf(c) != nullptr ? historyOf(c)->spanOf(rank) : std::nullopt;
    if (span && !span->startsRun) {
        c.dispatcher.frontEnd().historySequel().set(
            {.line = c.line, .cut = HistorySequel::CutList{.rank = rank, .unwritten = std::move(unwritten)}});
        c.print(u"note: `extract` lists the writes in the earlier time of the history"_s);
    }
}

void addExtractVerb(Registry& registry) {
    registry.add({.usage = u"extract [step N]",
                  .help =
                      u"start the replay of a long history that the last command needs, and go on with that "
                      u"command; or go to a time step without a question; waits",
                  .example = u"extract step 1200",
                  .arguments = {arg::clause(u"step", arg::Integer)},
                  .waits = true,
                  .handler = extractVerb});
}

} // namespace stopline::app
