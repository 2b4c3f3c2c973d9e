// Where the ranks are.
#include "app/verbs/state/rank_report.h"
#include "app/verbs/verbs.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

Task<> ranksVerb(Context& c) {
    co_await reportAllRanks(c);
    if (c.session.ranks().rankCount() == 0) {
        c.print(u"no job"_s);
    }
    co_return Unit{};
}

Task<> whereVerb(Context& c) {
    const QVector<RankId> ranks = co_await readRanks(c.session, c.line.rest);
    co_await lookAtRunning(c, ranks);
    for (const RankId rank : ranks) {
        c.print(rank, whereText(c, rank));
    }
    listRanks(c, ranks);
    co_return Unit{};
}

} // namespace

void addRankVerbs(Registry& registry) {
    registry.add({.usage = u"ranks",
                  .help = u"state, place and line of every rank",
                  .example = u"ranks",
                  .handler = ranksVerb});
    registry.add({.usage = u"where [RANKS]",
                  .help = u"line and function of the user's frame",
                  .example = u"where 0-3",
                  .unlikeGdb = {u"`where` prints one line for each rank. `bt` prints the stacks."},
                  .arguments = {arg::optional(arg::Ranks)},
                  .handler = whereVerb});
}

} // namespace stopline::app
