// The slices of all ranks as one array.
#include "app/script/selected_frame.h"
#include "app/script/variable_node.h"
#include "app/verbs/json_values.h"
#include "app/verbs/over_time/reading_wait.h"
#include "app/verbs/past/alignment_verbs.h"
#include "app/verbs/state/array_writing.h"
#include "app/verbs/state/race_check.h"
#include "app/verbs/trace/analysis_scope.h"
#include "app/verbs/verbs.h"
#include "replay/debugger/session/inspect/array_placement.h"
#include "replay/debugger/session/inspect/array_reader.h"
#include "replay/debugger/session/inspect/visit_values.h"
#include "replay/debugger/session/over_time/step_change.h"

#include <algorithm>
#include <bit>
#include <iterator>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

void reportWholeArray(Context& c, const ArrayScan& scan) {
    const WholeArray& whole = scan.array();
    const QString shape = whole.shapeText(whole.origin, whole.extent);
    c.print(u"%1 %2, %3: %4"_s.arg(shortType(whole.blocks.front().data->layout().type), shape,
                                   whole.placement, scan.statisticsText()));
    QJsonArray& blocks = c.reply.list(u"blocks");
    for (const ArrayBlock& block : whole.blocks) {
        const QString part = whole.shapeText(block.origin, block.extent);
        c.print(block.data->rank(), part);
        blocks << QJsonObject{{u"rank"_s, toJson(block.data->rank())}, {u"shape"_s, part}};
    }
    for (const QString& doubt : whole.doubts) {
        c.print(u"note: "_s + doubt);
    }
    c.reply.set(u"shape", shape);
    c.reply.set(u"placement", whole.placement);
    c.reply.set(u"count", scan.count());
    c.reply.set(u"min", scan.range().empty() ? QJsonValue() : scan.range().low);
    c.reply.set(u"max", scan.range().empty() ? QJsonValue() : scan.range().high);
    c.reply.set(u"allFinite", scan.nonFiniteCount() == 0);
    c.reply.set(u"notes", QJsonArray::fromStringList(whole.doubts));
}

void reportLargestChanges(Context& c, const StepChange& change) {
    const auto textOf = [](double value) {
        return visitValueText(
            {.kind = seek::VisitValue::Kind::Double, .bits = std::bit_cast<std::uint64_t>(value)});
    };
    c.print(change.largest.empty() ? u"no element has changed "_s + change.text()
                                   : u"the largest changes %1:"_s.arg(change.text()));
    const auto printCell = [&](const ChangedCell& cell) {
        c.print(cell.rank, u"%1: %2, from %3 to %4"_s.arg(cell.name, textOf(cell.change()),
                                                          textOf(cell.before), textOf(cell.after)));
    };
    const auto cellJson = [&](const ChangedCell& cell) {
        return QJsonObject{{u"rank"_s, toJson(cell.rank)},
                           {u"element"_s, cell.name},
                           {u"change"_s, textOf(cell.change())},
                           {u"before"_s, textOf(cell.before)},
                           {u"after"_s, textOf(cell.after)}};
    };
    QJsonArray& list = c.reply.list(u"largest");
    for (const ChangedCell& cell : change.largest) {
        printCell(cell);
        list << cellJson(cell);
    }
    if (change.hasOtherIsolated()) {
        c.print(u"the changes that differ most from those of their neighbours:"_s);
        std::ranges::for_each(change.isolated, printCell);
    }
    QJsonArray isolated;
    std::ranges::transform(change.isolated, std::back_inserter(isolated), cellJson);
    c.reply.set(u"isolated", isolated);
    c.reply.set(u"step", qint64(change.step));
}

Task<> wholeArrayVerb(Context& c) {
    QString text = c.line.rest;
    const ArrayExport file = co_await ArrayExport::take(text);
    const QVector<RankId> ranks = co_await readJobRanks(c.session, takeRankSuffix(text, u"all"_s));
    QString slice = text;
    const bool showsChange = takeChangeClause(slice);
    const PlacementRequest request = PlacementRequest::take(slice);
    const QString function = selectedFunction(c.session);
    const ArrayReader reader(c.session.inspector(), ranks, function, slice);
    QObject::connect(&reader, &ArrayReader::progressed, &c,
                     [&c](int percent) { c.progress(u"Reading the array: %1%"_s.arg(percent)); });
    c.wakeOn(&reader, &ArrayReader::finished);
    co_await c.until([&] { return reader.done(); }, noAnswerFromGdb());
    co_await failureIfAny(reader.problems().join(u'\n'));
    WholeArrayPtr whole = co_await c.ask(assembleArray(c.session, reader.arrays(), ranks, function, request));
    std::optional<StepChange> change;
    if (showsChange) {
        co_await failureIfAny(c.session.searches().whyNotSearch());
        Task<StepChange> replaying = findStepChange(c.session, c.session.ranks().shownRank(), whole, slice);
        change = co_await awaitReading(c, u"Replaying the time step"_s, std::move(replaying));
        whole = change.value().array;
    }
    ArrayScan scan(whole, std::nullopt);
    co_await runAnalysis(c, scan);
    reportWholeArray(c, scan);
    if (change) {
        reportLargestChanges(c, *change);
    } else if (request.ghosts.isEmpty() && request.offsets.isEmpty() && whole->blocks.size() > 1 &&
               whole->blocks.front().ghosts == ArrayPoint{} && !whole->fortran &&
               c.session.ranks().rank(ranks.first()).past) {
        c.print(
            u"note: The values show no ghost cells. Before an exchange they cannot; give `ghost WIDTH` if there are some."_s);
    }
    c.reply.text << reader.doubts();
    co_await noteIterations(c, ranks);
    c.showPanel(u"whole-array"_s, text, ranks);
    co_await exportArray(c, file, *whole);
    co_return Unit{};
}

} // namespace

void addWholeArrayVerb(Registry& registry) {
    registry.add(
        {.usage = u"whole-array SLICE [change] [grid AxB] [offset EXPRESSIONS] [ghost WIDTHS] [transposed] "
                  u"[rank RANKS] [npy|png FILE]",
         .help = u"join the slices of all ranks into one array; print its blocks and statistics; "
                 u"change: take the change within the time step, and list its largest cells",
         .example = u"whole-array u grid 2x2 ghost 1",
         .arguments = {arg::words(arg::Expression), arg::clause(u"grid", arg::Word),
                       arg::clause(u"offset", arg::Expression), arg::clause(u"ghost", arg::Word),
                       arg::clause(u"rank", arg::Ranks), arg::clause(u"npy", arg::File),
                       arg::clause(u"png", arg::File)},
         .waits = true,
         .prepare = checkForRaces,
         .handler = wholeArrayVerb});
}

} // namespace stopline::app
