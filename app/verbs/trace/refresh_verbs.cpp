// Reading the traces of running ranks.
#include "app/dispatch/context.h"
#include "app/verbs/verbs.h"

namespace stopline::app {

namespace {

Task<> refreshVerb(Context& c) {
    return c.complete(c.session.recording().refreshTimeline());
}

Task<> followVerb(Context& c) {
    c.session.recording().setFollowing(c.line.words.first() == u"on");
    co_return Unit{};
}

} // namespace

void addRefreshVerbs(Registry& registry) {
    registry.add({.usage = u"refresh",
                  .help = u"update the history without stopping the ranks; waits",
                  .example = u"refresh",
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
