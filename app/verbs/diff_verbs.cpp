// The comparison with a recording of a good run.
#include "app/verbs/operations.h"
#include "app/verbs/origin_report.h"
#include "app/verbs/rank_report.h"
#include "app/verbs/verbs.h"
#include "replay/session/api/comparison_api.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

Status applyDiffOptions(Context& c) {
    const QStringList words = splitWords(c.line.rest);
    if (words.size() % 2 != 0) {
        return failure(u"usage: "_s + c.line.command->helpText());
    }
    compare::Options options = c.session.comparison().options();
    for (qsizetype i = 0; i < words.size(); i += 2) {
        if (words[i] == u"ignore" && words[i + 1] == u"none") {
            options.ignored.clear();
        } else if (words[i] == u"noise" && words[i + 1] == u"none") {
            options.noise.clear();
        } else if (const QString wrong = options.set(words[i], words[i + 1]); !wrong.isEmpty()) {
            return failure(wrong);
        }
    }
    if (!words.isEmpty()) {
        c.session.comparison().setOptions(options);
    }
    return Unit{};
}

/// Leaves a report that covers the run so far.
Task<> updateComparison(Context& c) {
    ComparisonApi& comparison = c.session.comparison();
    if (comparison.options().reference.isEmpty()) {
        co_return failure(u"name the recording of a good run with `diff reference FILE` or --reference"_s);
    }
    if (comparison.report() != nullptr && !comparison.outdated() && !comparison.percent() &&
        (c.session.ranks().allStopped() || !c.session.ranks().anyoneLives())) {
        co_return Unit{};
    }
    if (!comparison.whyNot().isEmpty() && !c.session.ranks().anyoneLives() &&
        c.session.recording().hasEvents()) {
        const Status reviving = c.session.searches().revive();
        co_await awaitSearch(c, reviving);
    }
    const Status started = comparison.percent() ? Status(Unit{}) : comparison.start();
    co_await started;
    c.onCancel([&comparison] { comparison.cancel(); });
    c.waiter.wakeOn(c.session.events(), &SessionEvents::comparisonChanged);
    const QObject scope;
    QObject::connect(c.session.events(), &SessionEvents::comparisonChanged, &scope, [&c, &comparison] {
        if (const auto percent = comparison.percent()) {
            c.progress(u"comparing with the good run: %1%"_s.arg(*percent));
        }
    });
    c.progress(u"comparing with the good run"_s);
    co_await c.until([&] { return !comparison.percent(); });
    if (comparison.report() == nullptr) {
        co_return failure(comparison.error());
    }
    co_return Unit{};
}

Task<> diffVerb(Context& c) {
    const Status applied = applyDiffOptions(c);
    co_await applied;
    c.showPanel(u"comparison"_s);
    co_await updateComparison(c);
    const compare::Report& report = *c.session.comparison().report();
    c.reply.text << report.lines();
    const QJsonObject data = report.toJson();
    for (const QString& key : data.keys()) {
        c.reply.set(key, data[key]);
    }
    co_return Unit{};
}

Task<> diffOriginVerb(Context& c) {
    ComparisonApi& comparison = c.session.comparison();
    const int number = c.line.words.value(0, u"1"_s).toInt();
    co_await updateComparison(c);
    const std::vector<compare::Difference>& differences = comparison.report()->differences;
    if (number < 1 || number > std::ssize(differences)) {
        co_return failure(differences.empty()
                              ? u"the run does not differ from the good one"_s
                              : u"choose a difference from 1 to %1"_s.arg(differences.size()));
    }
    const compare::Difference& difference = differences[std::size_t(number - 1)];
    c.print(difference.headline());
    c.print(u"  "_s + difference.summary());
    c.reply.set(u"difference", difference.toJson());
    const Status begun = comparison.goTo(std::size_t(number - 1));
    co_await awaitSearch(c, begun);
    if (comparison.followedValue()) {
        printOriginChain(c, 0);
        c.showPanel(u"origin"_s);
    } else {
        const RankId rank = c.session.ranks().shownRank();
        c.print(rank, u"stands before that call"_s);
        listRanks(c, {rank});
        if (const OriginChain& chain = c.session.origin().chain();
            chain.compares && chain.links.size() == 1) {
            printOriginChain(c, 0);
            c.showPanel(u"origin"_s);
        }
    }
    co_return Unit{};
}

} // namespace

void addDiffVerbs(Registry& registry) {
    registry.add({.usage = u"diff [reference FILE] [rtol X] [atol X] [ignore SITE|none]… [noise FILE|none] "
                           u"[restart ALIGNMENT]",
                  .help = u"compare the run so far with a recording of a good run; the options last; waits",
                  .arguments = {arg::anyWords(arg::File)},
                  .waits = true,
                  .handler = diffVerb});
    registry.add(
        {.usage = u"diff-origin [N]",
         .help = u"go to the first difference, or to number N, and follow its value to its origin; waits",
         .arguments = {arg::optional(arg::Integer)},
         .waits = true,
         .handler = diffOriginVerb});
}

} // namespace stopline::app
