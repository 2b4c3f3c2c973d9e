// Showing a rank in a second build of the program.
#include "app/verbs/operations.h"
#include "app/verbs/state/rank_report.h"
#include "app/verbs/verbs.h"
#include "replay/analyses/session/api/debug_build_api.h"
#include "replay/analyses/session/api/memory_api.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

void reportDebugBuild(Context& c, const RankBuildResult& result) {
    if (const QString text = deviationText({&result, 1}); !text.isEmpty()) {
        c.print(result.rank, text);
    }
    const debug_build::Deviation deviation = result.deviation.value_or(debug_build::Deviation());
    if (!result.run.reports.empty() || deviation.jump.event != 0) {
        c.print(result.rank, u"the debug build has findings; `findings` lists them"_s);
    }
    if (result.deviation) {
        c.reply.set(u"messages", qint64(deviation.messages));
        c.reply.set(u"differing", qint64(deviation.differing));
        c.reply.set(u"largest", QString::fromStdString(deviation.largest.size));
    }
}

Task<> debugBuildVerb(Context& c) {
    DebugBuildApi& build = c.session.memory().debugBuild();
    const RankId rank = c.session.ranks().shownRank();
    const QString word = c.line.words.value(0);
    const bool leaves = word == u"off";
    if (!leaves && !word.isEmpty()) {
        co_await build.setFile(word);
    }
    const Status begun = leaves ? build.leave(rank) : build.show(rank);
    co_await awaitSearch(c, begun);
    listRanks(c, {rank});
    if (!leaves) {
        c.publish();
        c.progress(u"Debug build: comparing its messages with the job's"_s);
        co_await c.until([&build] { return !build.comparing(); });
        for (const RankBuildResult& result : build.resultOf(rank)) {
            reportDebugBuild(c, result);
        }
    }
    co_return Unit{};
}

} // namespace

void addDebugBuildVerb(Registry& registry) {
    registry.add({.usage = u"debug-build [FILE|off]",
                  .help = u"show the rank at its last MPI call in a second build of the program, or in the "
                          u"job's again; waits",
                  .example = u"debug-build ./app_debug",
                  .arguments = {arg::optional(arg::File)},
                  .waits = true,
                  .handler = debugBuildVerb});
}

} // namespace stopline::app
