// Reading the traces of running ranks.
#include "app/dispatch/context.h"
#include "app/dispatch/needed_events.h"
#include "app/verbs/verbs.h"

namespace stopline::app {

namespace {

Task<> refreshVerb(Context& c) {
    const QString range = c.line.words.value(0);
    if (range == u"earlier") {
        co_return co_await loadEarlierEvents(c);
    }
    co_await c.complete(c.session.recording().refreshTimeline());
    if (range == u"all") {
        co_await loadAllEvents(c);
    }
    co_return Unit{};
}

Task<> followVerb(Context& c) {
    c.session.recording().setFollowing(c.line.words.first() == u"on");
    co_return Unit{};
}

} // namespace

void addRefreshVerbs(Registry& registry) {
    registry.add(
        {.usage = u"refresh [earlier|all]",
         .help =
             u"update the history without stopping the ranks; or load earlier events of a large job; waits",
         .example = u"refresh",
         .arguments = {arg::optional(arg::Keyword, u"earlier|all")},
         .spelling = Spelling::Keywords,
         .waits = true,
         .handler = refreshVerb});
    registry.add({.usage = u"follow on|off",
                  .help = u"refresh twice a second while the ranks run",
                  .example = u"follow on",
                  .arguments = {arg::required(arg::Keyword, u"on|off", u"says on or off")},
                  .spelling = Spelling::Keywords,
                  .handler = followVerb});
}

} // namespace stopline::app
