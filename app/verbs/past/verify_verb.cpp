// Comparing replays with the live run.
#include "app/dispatch/saved_rank_wait.h"
#include "app/verbs/json_values.h"
#include "app/verbs/operations.h"
#include "app/verbs/past/search_coverage.h"
#include "app/verbs/verbs.h"
#include "replay/debugger/job/verdicts.h"
#include "replay/debugger/session/api/saved_rank_api.h"
#include "replay/debugger/session/api/trust.h"

#include <QScopeGuard>

#include <ranges>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

using VerdictsByRank = std::map<RankId, std::vector<Verdict>>;

/// Verified intervals that follow each other make one line.
void printVerdicts(Context& c, RankId rank, std::span<const Verdict> intervals) {
    if (intervals.empty()) {
        c.print(rank, u"is in the present"_s);
    }
    for (auto first = intervals.begin(); first != intervals.end();) {
        const auto isOther = [](const Verdict& one) { return one.state != Verdict::State::Verified; };
        const auto end = isOther(*first) ? first + 1 : std::find_if(first, intervals.end(), isOther);
        c.print(rank, verdictText(mergedVerdict({first, end})));
        for (const verify::Variable& variable : first->variables) {
            c.print(rank, u"  "_s + variableText(variable));
        }
        if (!first->variables.empty() && !first->reason.empty()) {
            c.print(rank, QString::fromStdString(first->reason));
        }
        first = end;
    }
}

/// A verified interval does not contradict a difference elsewhere, though it may seem to.
void printScopeOfVerdicts(Context& c, RankId rank, std::span<const Verdict> intervals) {
    const auto has = [intervals](Verdict::State state) {
        return std::ranges::count(intervals, state, &Verdict::state) > 0;
    };
    if (!has(Verdict::State::Verified)) {
        return;
    }
    if (const SavedRankApi* saved = c.session.savedRanks(); saved != nullptr && saved->savedEvents(rank)) {
        c.print(rank, u"note: a restored rank is compared only between images of the live run"_s);
    }
    if (has(Verdict::State::Differs)) {
        c.print(rank, u"note: each interval starts from a checkpoint of the live run, so a verified interval "
                      u"does not cancel a difference in another one"_s);
    } else if (const QString mark = differenceText(c.session.ranks().rank(rank)); !mark.isEmpty()) {
        c.print(rank, u"note: that holds for new replays; the replay that is shown now "_s + mark);
    }
}

/// Without `whole`, only the intervals that the past processes have replayed were asked about.
Coverage coverageOfVerdicts(const Context& c, const VerdictsByRank& verdicts, bool whole) {
    using Limit = Coverage::Limit;
    QVector<RankId> ranks;
    std::ranges::copy(verdicts | std::views::keys, std::back_inserter(ranks));
    Coverage coverage = coverageOfPast(c, ranks);
    const SavedRankApi* saved = c.session.savedRanks();
    const auto isUndecided = [](const Verdict& one) {
        return one.state == Verdict::State::Pending || one.state == Verdict::State::Impossible;
    };
    for (const auto& [rank, intervals] : verdicts) {
        if (!c.session.searches().hasSeeker(rank)) {
            continue; // the history has its gap
        }
        if (std::ranges::all_of(intervals, isUndecided)) {
            coverage.dropRank(rank, Limit::Unfinished, u"no interval was compared"_s);
        } else if (std::ranges::any_of(intervals, isUndecided)) {
            coverage.addGap(Limit::Unfinished, u"some intervals were not compared"_s, {rank});
        } else if (saved != nullptr && saved->savedEvents(rank)) {
            coverage.addGap(Limit::MissingData, u"a restored rank is compared only between its images"_s,
                            {rank});
        }
    }
    if (!whole) {
        coverage.addGap(Limit::Skipped, u"only `verify all` compares the whole history"_s);
    }
    return coverage;
}

Task<VerdictsByRank> verifyRanks(Context& c, QVector<RankId> ranks, bool whole) {
    const auto stop = qScopeGuard([&c] { c.session.searches().stopVerifying(); });
    std::vector<Task<std::vector<Verdict>>> requests;
    for (const RankId rank : ranks) {
        requests.push_back(c.session.searches().verify(rank, whole));
    }
    c.progress(u"verifying"_s);
    const auto answers = co_await c.complete(allOf(requests));
    VerdictsByRank verdicts;
    for (qsizetype i = 0; i < ranks.size(); ++i) {
        std::vector<Verdict> found = co_await answers[std::size_t(i)];
        verdicts[ranks[i]] = std::move(found);
    }
    co_return std::move(verdicts);
}

/// Only the sets and the final states are true, so it replays whole intervals: that of the first rank's
/// place, or all.
Task<VerdictsByRank> verifyHistory(Context& c, QVector<RankId> ranks, bool whole) {
    HistoryApi& history = *historyOf(c);
    std::vector<history::ImageSet> sets = history.stored().index.completeSets();
    if (!whole) {
        const RankId shown = c.session.ranks().shownRank();
        const history::ImageSet set =
            co_await c.complete(history.setBefore(ranks.contains(shown) ? shown : ranks.first()));
        sets.assign(1, set);
    }
    VerdictsByRank verdicts;
    for (const history::ImageSet& set : sets) {
        SpanRequest interval = SpanRequest::afterSet(history.stored(), set);
        interval.ranks = ranks;
        co_await provideSpan(c, interval);
        const VerdictsByRank found = co_await verifyRanks(c, ranks, true);
        for (const auto& [rank, intervals] : found) {
            std::ranges::copy(intervals, std::back_inserter(verdicts[rank]));
        }
    }
    co_return std::move(verdicts);
}

Task<> verifyVerb(Context& c) {
    const bool whole = c.line.words.value(0) == u"all";
    const QString named = c.line.words.mid(whole ? 1 : 0).join(u' ');
    const QVector<RankId> ranks = co_await readRanks(c.session, named);
    const bool usesSets = historyOf(c) != nullptr && !ranks.isEmpty() && !(whole && historyOf(c)->isPart());
    Task<VerdictsByRank> verifying = usesSets ? verifyHistory(c, ranks, whole) : verifyRanks(c, ranks, whole);
    const VerdictsByRank verdicts = co_await verifying;

    c.reply.set(u"coverage", coverageOfVerdicts(c, verdicts, whole).toJson());
    QJsonArray& list = c.reply.list(u"ranks");
    QVector<RankId> differing;
    QVector<RankId> unknown;
    for (const auto& [rank, intervals] : verdicts) {
        printVerdicts(c, rank, intervals);
        printScopeOfVerdicts(c, rank, intervals);
        const Verdict merged = mergedVerdict(intervals);
        QJsonObject entry{{u"rank"_s, toJson(rank)}, {u"past"_s, c.session.ranks().rank(rank).past}};
        if (!intervals.empty()) {
            entry.insert(u"verification", toJson(merged));
        }
        if (TrustLedger* ledger = c.session.trust(); ledger != nullptr && !intervals.empty()) {
            Trust found = ledger->ofVerdict(rank, merged);
            found.isShown = true;
            emit ledger->used(found);
        }
        list << entry;
        if (merged.state == Verdict::State::Differs || merged.state == Verdict::State::Impossible) {
            (merged.state == Verdict::State::Differs ? differing : unknown) << rank;
        }
    }
    if (!differing.isEmpty()) {
        co_return failure(u"the replay of %1 differs from the live run"_s.arg(rankListText(differing)));
    }
    if (!unknown.isEmpty()) {
        co_return failure(u"the replay of %1 cannot be verified"_s.arg(rankListText(unknown)));
    }
    co_return Unit{};
}

} // namespace

void addVerifyVerb(Registry& registry) {
    registry.add(
        {.usage = u"verify [all] [RANKS]",
         .help = u"compare the replay of each rank in the past with the live run, or with `all` its whole "
                 u"history; waits, and fails on a difference",
         .example = u"verify all 0",
         .arguments = {arg::optional(arg::Ranks), arg::optional(arg::Ranks)},
         .waits = true,
         .whyNot =
             [](const Context& c) {
                 return historyOf(c) != nullptr ? QString() : c.session.searches().whyNotVerify();
             },
         .handler = verifyVerb});
}

} // namespace stopline::app
