#include "app/verbs/past/alignment_verbs.h"

#include "app/dispatch/argument_errors.h"
#include "app/dispatch/needed_events.h"
#include "app/verbs/json_values.h"
#include "app/verbs/operations.h"
#include "app/verbs/state/rank_report.h"
#include "app/verbs/trace/analysis_scope.h"
#include "app/verbs/verbs.h"
#include "replay/debugger/session/inspect/rank_alignment.h"
#include "replay/model/describe/words.h"
#include "replay/model/summaries/iteration_search.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

QString whyNoMove(const Context& c) {
    const QString operation = c.session.control().operation();
    if (c.session.ranks().isExternal()) {
        return c.session.control().whyNot(Verb::Go);
    }
    if (!operation.isEmpty()) {
        return u"an operation is under way (%1)"_s.arg(operation);
    }
    return whyNoHistory(c);
}

namespace {

QString whyNotAlign(const Context& c) {
    const QString why = whyNoMove(c);
    const RankView shown = c.session.ranks().rank(c.session.ranks().shownRank());
    return !why.isEmpty() || shown.phase == RankPhase::Stopped
               ? why
               : u"rank %1 is not stopped; pause it, or show another rank"_s.arg(rankText(shown.rank));
}

Task<> alignVerb(Context& c) {
    const QString shown = rankText(c.session.ranks().shownRank());
    RankAlignment alignment(c.session);
    if (!alignment.possible()) {
        co_return failure(u"rank %1 has not made an MPI call yet"_s.arg(shown));
    }
    co_await runAnalysis(c, alignment);
    const std::vector<std::optional<Place>> moves = alignment.moves();
    QVector<RankId> moved;
    for (std::size_t rank = 0; rank < moves.size(); ++rank) {
        if (moves[rank]) {
            moved << RankId(int(rank));
        }
    }
    c.reply.set(u"moved", toJson(moved));
    if (!moved.isEmpty()) {
        co_await performMove(c, [&] { c.session.travel().bring(moves); });
    }
    RankAlignment result(c.session);
    co_await runAnalysis(c, result);
    const QString drift = result.driftText(allRanks(c.session));
    if (!drift.isEmpty()) {
        const QString text = u"%1, and the recording has no nearer place"_s.arg(drift);
        co_return failure(text);
    }
    if (moved.isEmpty()) {
        c.print(u"no rank has a place nearer to rank %1"_s.arg(shown));
        listRanks(c, allRanks(c.session));
    }
    co_return Unit{};
}

Task<> gotoIterationVerb(Context& c) {
    const QStringList& words = c.line.words;
    const std::uint32_t number = words.first().toUInt();
    if (words.size() > 1) {
        co_await requireForm(c.line, 1, u"loop K");
    }
    const std::size_t loop = words.value(2, u"1"_s).toUInt();
    if (number == 0) {
        co_return wrongArgument(c.line, u"N", u"a number from 1", words.first());
    }
    if (loop == 0) {
        co_return wrongArgument(c.line, u"K", u"a number from 1", words.at(2));
    }
    const RankId rank = c.session.ranks().shownRank();
    IterationSearch search(c.session.recording().timeline(), rank, loop - 1);
    co_await runAnalysis(c, search);
    const auto found = search.iterations();
    if (!found) {
        co_return failure(u"there is no loop %1; `iterations` lists the loops"_s.arg(loop));
    }
    if (number > found->count()) {
        co_return failure(u"rank %1 has only %2 iterations"_s.arg(rankText(rank)).arg(found->count()));
    }
    const Point start{{rank, CallIndex{found->calls(number).first}}, false};
    const Line line = co_await findNearestCut(c, start);
    const std::vector<std::optional<Place>> places(line.cut.begin(), line.cut.end());
    c.reply.set(u"iteration", qint64(number));
    co_await performMove(c, [&] { c.session.travel().bring(places); });
    co_return Unit{};
}

} // namespace

Task<Line> findNearestCut(Context& c, Point point) {
    Alignment alignment(c.session.recording().timeline(), Moment::of(point));
    if (!alignment.advance(Deadline::slice())) {
        c.progress(u"Matching the calls of the ranks"_s);
        co_await runAnalysis(c, alignment);
    }
    co_return alignment.nearestCut();
}

Task<> loadEventsOfPoint(Context& c) {
    for (;;) {
        co_await loadEventsUntil(c, [&c] { return !c.session.stoplines().lacksEvents(); });
        const Timeline& timeline = c.session.recording().timeline();
        const std::optional<Point> point = c.session.stoplines().point();
        if (!timeline.isPartial() || !point || c.line.words.value(0) != u"nearest") {
            co_return Unit{};
        }
        Alignment alignment(timeline, Moment::of(*point));
        co_await runAnalysis(c, alignment);
        if (alignment.isDecided() && timeline.decidesCut(alignment.nearestCut().cut)) {
            co_return Unit{};
        }
        co_await loadEarlierEvents(c);
    }
}

Task<> noteIterations(Context& c, QVector<RankId> ranks) {
    if (ranks.size() < 2) {
        co_return Unit{};
    }
    RankAlignment alignment(c.session);
    bool complete = alignment.advance(Deadline::slice());
    if (!complete) {
        // A long run without collectives must not hold up the answer.
        const Deadline patience(std::chrono::milliseconds(500));
        const auto slice = [&](Deadline deadline) {
            complete = alignment.advance(deadline);
            return complete || patience.passed();
        };
        co_await runSlices(c, slice);
    }
    const QString drift = complete && alignment.isDecided()
                              ? alignment.driftText(ranks)
                              : u"the run is too long to compare the iterations of the ranks now"_s;
    if (!drift.isEmpty()) {
        c.reply.set(u"iterationNote", drift);
        if (c.options().interactive || c.options().verbose) {
            c.print(u"note: %1; `align` brings the ranks together"_s.arg(drift));
        }
    }
    co_return Unit{};
}

void addAlignmentVerbs(Registry& registry) {
    registry.add({.usage = u"align",
                  .help = u"bring the other ranks to the shown rank's collective or iteration; waits",
                  .example = u"show 2\nalign",
                  .waits = true,
                  .whyNot = whyNotAlign,
                  .handler = alignVerb});
    registry.add({.usage = u"goto-iteration N [loop K]",
                  .help = u"bring all ranks to the start of an iteration of the shown rank; waits",
                  .example = u"goto-iteration 12",
                  .arguments = {arg::required(arg::Integer), arg::clause(u"loop", arg::Integer)},
                  .spelling = Spelling::Keywords,
                  .waits = true,
                  .whyNot = whyNoMove,
                  .handler = gotoIterationVerb});
}

} // namespace stopline::app
