// Views across ranks, arrays and Fortran modules.
#include "app/script/module_row.h"
#include "app/script/selected_frame.h"
#include "app/script/variable_node.h"
#include "app/verbs/json_values.h"
#include "app/verbs/operations.h"
#include "app/verbs/past/alignment_verbs.h"
#include "app/verbs/state/array_writing.h"
#include "app/verbs/state/race_check.h"
#include "app/verbs/state/rank_questions.h"
#include "app/verbs/trace/communicators.h"
#include "app/verbs/verbs.h"
#include "replay/debugger/session/inspect/array_reader.h"
#include "replay/model/describe/counted_ranks.h"

#include <QScopeGuard>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

QJsonArray calleesJson(const StackNode& node) {
    QJsonArray list;
    for (const StackNode& child : node.children) {
        list << QJsonObject{{u"location"_s, toJson(child.location)},
                            {u"library"_s, child.library},
                            {u"ranks"_s, toJson(child.ranks())},
                            {u"threads"_s, qint64(child.members.size())},
                            {u"callees"_s, calleesJson(child)}};
    }
    return list;
}

Task<> stacksVerb(Context& c) {
    QStringList words = c.line.words;
    const Threads threads = words.removeOne(u"threads"_s) ? Threads::All : Threads::SelectedForMerging;
    const QString ranks = words.isEmpty() ? u"all"_s : words.join(u' ');
    const QVector<ThreadStack> stacks = co_await askStacks(c, ranks, threads);
    const StackNode tree = mergeStacks(stacks);
    c.reply.text << stackTreeLines(tree);
    c.reply.set(u"tree", calleesJson(tree));
    const QVector<RankId> members = co_await readRanks(c.session, ranks);
    co_await noteIterations(c, members);
    c.showPanel(u"stacks"_s, threads == Threads::All ? u"threads"_s : u"ranks"_s);
    co_return Unit{};
}

/// Handles differ between the members of a communicator, so the ranks are grouped anew.
Task<> listCommunicators(Context& c, QString expression, QVector<AnswerGroup> groups) {
    QVector<RankAnswer> answers;
    std::map<RankId, QJsonObject> objects;
    for (const AnswerGroup& group : groups) {
        for (qsizetype i = 0; !group.failed && i < group.ranks.size(); ++i) {
            const ShownCommunicator shown =
                co_await communicatorIn(c, group.ranks[i], expression, group.text);
            if (!shown.text.isEmpty()) {
                answers.append({group.ranks[i], shown.text});
                objects[group.ranks[i]] = shown.json;
            }
        }
    }
    std::ranges::sort(answers, {}, &RankAnswer::rank);
    for (const AnswerGroup& group : groupAnswers(answers)) {
        c.print(u"[%1] %2"_s.arg(countedRanksText(group.ranks), group.text));
        QJsonObject object = objects[group.ranks.first()];
        object.insert(u"ranks", toJson(group.ranks));
        c.reply.list(u"communicators") << object;
    }
    co_return Unit{};
}

Task<> acrossVerb(Context& c) {
    QString expression = c.line.rest;
    const QVector<RankId> ranks = co_await readJobRanks(c.session, takeRankSuffix(expression, u"all"_s));
    const auto groups =
        co_await c.ask(evaluateAcross(c.session.inspector(), ranks, selectedFunction(c.session), expression));
    c.reply.set(u"expression", expression);
    co_await listAnswers(c, groups);
    for (const AnswerGroup& group : groups) {
        c.print(u"[%1] %2%3"_s.arg(countedRanksText(group.ranks), c.tidy(group.text),
                                   group.mark().isEmpty() ? QString() : u"  (%1)"_s.arg(group.mark())));
        c.reply.text << group.doubtLines();
    }
    if (const QString extremes = extremesText(groups); !extremes.isEmpty()) {
        c.print(extremes);
    }
    co_await listCommunicators(c, expression, groups);
    co_await noteIterations(c, ranks);
    c.showPanel(u"across"_s, expression);
    co_return Unit{};
}

QStringList firstValues(const ArrayData& array) {
    constexpr qint64 kShown = 10;
    const ArrayLayout& layout = array.layout();
    const qint64 width = layout.columns() > 1 ? layout.columns() : array.count();
    QStringList lines;
    for (qint64 row = 0; row * width < array.count(); ++row) {
        if (row == kShown) {
            return lines << u"…"_s;
        }
        QStringList cells;
        if (layout.columns() > 1) {
            cells << layout.rowLabel(row);
        }
        for (qint64 column = 0; column < std::min(width, kShown + 1); ++column) {
            cells << (column < kShown ? array.text(row * width + column) : u"…"_s);
        }
        lines << cells.join(u' ');
    }
    return lines;
}

QJsonObject arrayJson(const ArrayData& array) {
    constexpr qint64 kListed = 1000;
    QJsonArray values;
    for (qint64 i = 0; i < std::min(array.count(), kListed); ++i) {
        values << array.text(i);
    }
    const ValueRange& range = array.range();
    return {{u"rank"_s, toJson(array.rank())},
            {u"type"_s, shortType(array.layout().type)},
            {u"shape"_s, array.layout().shapeText()},
            {u"count"_s, array.count()},
            {u"min"_s, range.empty() ? QJsonValue() : range.low},
            {u"max"_s, range.empty() ? QJsonValue() : range.high},
            {u"allFinite"_s, !range.nonFinite},
            {u"values"_s, values}};
}

/// For the reader's bare pointers, as far as replays find their allocations.
Task<ArrayReader::OwnSlices> allocatedSlices(Context& c, const ArrayReader& reader, QString pointer) {
    const auto slices = std::make_shared<ArrayReader::OwnSlices>();
    for (const BarePointer& bare : reader.barePointers()) {
        const OriginApi::TargetHandler keep = [slices, bare](const PointerTarget& target) {
            if (const QString slice = bare.sliceOf(target); !slice.isEmpty()) {
                slices->insert(bare.rank, slice);
            }
        };
        const Status begun = c.session.origin().findTarget(bare.rank, pointer, keep);
        if (begun) {
            co_await awaitEndOfSearch(c);
        }
    }
    co_return *slices;
}

Task<> showArrays(Context& c, QString expression, QVector<RankId> ranks, ArrayExport file,
                  ArrayReader::OwnSlices own) {
    const ArrayReader reader(c.session.inspector(), ranks, selectedFunction(c.session), expression, own);
    QObject::connect(&reader, &ArrayReader::progressed, &c,
                     [&c](int percent) { c.progress(u"Reading the array: %1%"_s.arg(percent)); });
    c.wakeOn(&reader, &ArrayReader::finished);
    co_await c.until([&] { return reader.done(); }, noAnswerFromGdb());
    if (own.isEmpty()) {
        own = co_await allocatedSlices(c, reader, expression);
        if (!own.isEmpty()) {
            co_return co_await showArrays(c, expression, ranks, file, own);
        }
    }
    QJsonArray& list = c.reply.list(u"arrays");
    for (const auto& array : reader.arrays()) {
        c.print(array->rank(), u"%1 %2: %3"_s.arg(shortType(array->layout().type),
                                                  array->layout().shapeText(), array->statisticsText()));
        for (const QString& line :
             file.format == ArrayExport::Format::None ? firstValues(*array) : QStringList()) {
            c.print(array->rank(), u"  "_s + line);
        }
        QJsonObject object = arrayJson(*array);
        if (const QString doubt = reader.doubtAbout(array->rank()); !doubt.isEmpty()) {
            c.print(array->rank(), u"    "_s + doubt);
            object[u"doubt"] = doubt;
        }
        list << object;
    }
    co_await failureIfAny(reader.problems().join(u'\n'));
    co_await noteIterations(c, ranks);
    own.isEmpty() ? c.showPanel(u"array"_s, expression, ranks)
                  : c.showPanel(u"array"_s, own.first(), {own.firstKey()});
    co_await exportArray(c, file, reader.arrays());
    co_return Unit{};
}

Task<> arrayVerb(Context& c) {
    QString expression = c.line.rest;
    const ArrayExport file = co_await ArrayExport::take(expression);
    const QVector<RankId> ranks = co_await readJobRanks(c.session, takeRankSuffix(expression));
    const ArrayReader::OwnSlices none;
    co_return co_await showArrays(c, expression, ranks, file, none);
}

Task<> modulesVerb(Context& c) {
    InspectorApi& inspector = c.session.inspector();
    const RankId rank = c.session.ranks().shownRank();
    if (c.line.words.isEmpty()) {
        const auto modules = co_await c.ask(inspector.modules(rank, FrameId()));
        QJsonArray& list = c.reply.list(u"modules");
        for (const mi::Variable& found : modules) {
            c.print(u"%1: %2"_s.arg(found.name, found.value));
            list << QJsonObject{{u"name"_s, found.name}, {u"summary"_s, found.value}};
        }
        co_return Unit{};
    }
    const auto whole = co_await c.ask(inspector.openValue(rank, FrameId(), moduleRowName(c.line.rest)));
    const auto close = qScopeGuard([&] { inspector.closeValue(rank, whole.handle); });
    const auto parts = co_await c.ask(inspector.valueParts(rank, whole.handle, 0, whole.parts));
    QJsonArray& list = c.reply.list(u"variables");
    for (const mi::ValueTree& part : parts) {
        list << printPart(c, rank, part.name, part);
    }
    co_return Unit{};
}

} // namespace

void addAcrossVerbs(Registry& registry) {
    registry.add({.usage = u"stacks [RANKS] [threads]",
                  .help = u"merge the stacks of all ranks, or of all their threads, into one tree",
                  .example = u"stacks all threads",
                  .arguments = {arg::optional(arg::Ranks, u"threads"), arg::optional(arg::Word, u"threads")},
                  .waits = true,
                  .handler = stacksVerb});
    registry.add({.usage = u"across EXPRESSION [rank RANKS]",
                  .help = u"group all ranks by the value of an expression; mark outliers and NaN",
                  .example = u"across residual",
                  .arguments = {arg::words(arg::Expression), arg::clause(u"rank", arg::Ranks)},
                  .waits = true,
                  .prepare = checkForRaces,
                  .handler = acrossVerb});
    registry.add(
        {.usage = u"array SLICE [rank RANKS] [csv|npy|png FILE]",
         .help = u"print statistics and the first values of a, p[0:n] or u(1,:,:), or export all values",
         .example = u"array u[0:n] rank 1 csv u.csv",
         .arguments = {arg::words(arg::Expression), arg::clause(u"rank", arg::Ranks),
                       arg::clause(u"csv", arg::File), arg::clause(u"npy", arg::File),
                       arg::clause(u"png", arg::File)},
         .waits = true,
         .prepare = checkForRaces,
         .handler = arrayVerb});
    registry.add({.usage = u"modules [NAME]",
                  .help = u"list the Fortran modules, or the variables of one, on the shown rank",
                  .example = u"modules grid",
                  .arguments = {arg::optional(arg::Word)},
                  .waits = true,
                  .handler = modulesVerb});
}

} // namespace stopline::app
