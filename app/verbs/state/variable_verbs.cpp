// The values and the stack of each rank.
#include "app/dispatch/context.h"
#include "app/script/selected_frame.h"
#include "app/script/variable_node.h"
#include "app/verbs/json_values.h"
#include "app/verbs/operations.h"
#include "app/verbs/past/alignment_verbs.h"
#include "app/verbs/state/last_value_report.h"
#include "app/verbs/state/lost_operands.h"
#include "app/verbs/state/race_check.h"
#include "app/verbs/state/rank_answers.h"
#include "app/verbs/state/rank_questions.h"
#include "app/verbs/state/stack_report.h"
#include "app/verbs/trace/communicators.h"
#include "app/verbs/verbs.h"
#include "replay/analyses/session/api/finding_api.h"
#include "replay/debugger/chains/pointer_target.h"
#include "replay/debugger/job/frames/user_frames.h"
#include "replay/debugger/session/inspect/rank_queries.h"
#include "replay/debugger/session/over_time/rank_reductions.h"
#include "replay/model/describe/words.h"

#include <QJsonDocument>
#include <QRegularExpression>
#include <QScopeGuard>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

FrameId frameOf(Uses<RankApi, InspectorApi> session, RankId rank) {
    return currentFrame(session.inspector(), session.ranks().rank(rank));
}

/// Lists a rank that could not answer, and returns the command's error.
Error rankFailure(QJsonArray& list, RankId rank, const Error& error) {
    list << QJsonObject{{u"rank"_s, toJson(rank)}, {u"error"_s, error.text}};
    return failure(u"rank %1: %2"_s.arg(rankText(rank), error.text));
}

QJsonObject printBlockCall(Context& c, RankId rank, const QString& heading, quint64 event,
                           const std::vector<std::uint64_t>& addresses) {
    const CallStack stack = c.session.findings().stackAt(rank, addresses);
    c.print(rank, heading);
    for (const QString& line : stackLines(stack, c.options().verbose)) {
        c.print(rank, u"  "_s + line);
    }
    QJsonArray frames;
    for (const FindingSource& frame : stack) {
        frames << toJson(SourceLocation{frame.file, frame.line, frame.function, {}});
    }
    return {{u"event"_s, qint64(event)}, {u"frames"_s, frames}};
}

QString memoryKindName(seek::BlockFacts::Kind kind) {
    switch (kind) {
    case seek::BlockFacts::Kind::Frame:
        return u"stack"_s;
    case seek::BlockFacts::Kind::Static:
        return u"static"_s;
    default:
        return u"heap"_s;
    }
}

QJsonObject printPointerTarget(Context& c, const PointerTarget& target) {
    using Kind = seek::BlockFacts::Kind;
    const seek::BlockFacts& facts = target.facts;
    c.print(target.rank, target.summary());
    QJsonObject json{{u"rank"_s, toJson(target.rank)},
                     {u"address"_s, u"0x%1"_s.arg(target.address, 0, 16)},
                     {u"memory"_s, memoryKindName(facts.kind)}};
    if (facts.kind == Kind::Heap || facts.kind == Kind::OldHeap) {
        json[u"bytes"] = qint64(facts.bytes);
        json[u"offset"] = qint64(facts.offset);
    }
    if (!facts.function.empty()) {
        json[u"function"] = QString::fromStdString(facts.function);
    }
    if (!target.allocation.empty()) {
        json[u"allocation"] =
            printBlockCall(c, target.rank, target.allocationText(), target.event, target.allocation);
    }
    if (!facts.release.empty()) {
        json[u"release"] =
            printBlockCall(c, target.rank, target.releaseText(), facts.releaseEvent, facts.release);
    }
    for (const QString& note : target.notes) {
        c.print(target.rank, u"note: "_s + note);
    }
    return json;
}

Task<> printBlocks(Context& c, QString expression, QVector<RankId> ranks) {
    c.reply.set(u"expression", expression);
    QJsonArray& list = c.reply.list(u"blocks");
    for (const RankId rank : ranks) {
        const auto target = std::make_shared<PointerTarget>();
        const OriginApi::TargetHandler keep = [target](const PointerTarget& found) { *target = found; };
        const Status begun = c.session.origin().findTarget(rank, expression, keep);
        co_await awaitSearch(c, begun);
        list << printPointerTarget(c, *target);
    }
    co_return Unit{};
}

/// For `$`. It fails in a gdb without Python, whose history then stays empty.
Task<> addToValueHistory(Context& c, QString expression, QVector<RankAnswer> printed) {
    std::vector<Task<EvaluatedValue>> additions;
    for (const RankAnswer& one : printed) {
        if (!frameOf(c.session, one.rank).interpreted()) {
            const QByteArray arguments = QJsonDocument(QJsonArray{expression, one.text}).toJson().toHex();
            const QString command = u"stopline-call history.add "_s + QString::fromLatin1(arguments);
            additions.push_back(c.session.inspector().console(one.rank, command));
        }
    }
    co_await c.ask(allOf(additions));
    co_return Unit{};
}

Task<> printVerb(Context& c) {
    QString expression = c.line.rest;
    const QVector<RankId> ranks = co_await readRanks(c.session, takeRankSuffix(expression));
    // "--block" alone still decrements a variable of that name.
    static const QRegularExpression option(uR"(^--block +(?=[\w&*(:]))"_s);
    if (expression.contains(option)) {
        co_await printBlocks(c, expression.remove(option), ranks);
        co_return Unit{};
    }
    QString evaluated = expression;
    if (mayReduceOverRanks(expression) && !ranks.isEmpty()) {
        evaluated = co_await c.ask(
            withReducedRanks(c.session, ranks.first(), selectedFunction(c.session), expression));
        co_await noteIterations(c, everyRank(c.session.ranks()));
    }
    std::vector<Task<EvaluatedValue>> requests;
    for (const RankId rank : ranks) {
        Task<EvaluatedValue> plain = c.session.inspector().print(rank, frameOf(c.session, rank), evaluated);
        requests.push_back(withCalls(c.session.origin(), rank, evaluated, std::move(plain)));
    }
    const std::vector<Result<EvaluatedValue>> answers = co_await c.ask(allOf(requests));
    QVector<RankId> maybeOptimised;
    QVector<RankAnswer> printed;
    for (qsizetype i = 0; i < ranks.size(); ++i) {
        const Result<EvaluatedValue>& answer = answers[std::size_t(i)];
        if (!answer) {
            continue;
        }
        printed.append({ranks[i], answer.value().text});
        if (answer.value().mayBeOptimised || answer.value().text.contains(u"<optimized out>")) {
            maybeOptimised << ranks[i];
        }
    }
    const OptimisedByRank optimised = co_await askAboutPrinted(c, maybeOptimised, expression);
    c.reply.set(u"expression", expression);
    QJsonArray& list = c.reply.list(u"values");
    Status status = Unit{};
    for (qsizetype i = 0; i < ranks.size(); ++i) {
        // The window reacts meanwhile if the job is large.
        if (constexpr qsizetype kRanksAtOnce = 512; i % kRanksAtOnce == kRanksAtOnce - 1) {
            co_await c.sleep(std::chrono::milliseconds(1));
        }
        if (const Result<EvaluatedValue>& answer = answers[std::size_t(i)]) {
            QJsonObject object =
                printNamedValue(c, ranks[i], expression, answer.value(), {{u"rank"_s, toJson(ranks[i])}});
            const QString& value = answer.value().text;
            if (value.startsWith(u"{<text variable")) {
                c.print(
                    ranks[i],
                    u"    This is a library's function. For a variable of a caller, select its frame with `up`."_s);
            }
            const ShownCommunicator comm = co_await communicatorIn(c, ranks[i], expression, value);
            if (!comm.text.isEmpty()) {
                c.print(ranks[i], u"    "_s + comm.text);
                object.insert(u"communicator", comm.json);
            }
            if (const auto found = optimised.find(ranks[i]); found != optimised.end()) {
                reportOptimised(c, ranks[i], found->second, {}, 0, object);
            }
            list << object;
        } else {
            // gdb's methods for containers hide the reason.
            const bool lacksOperand = answer.error().text.contains(u"optimized out") ||
                                      answer.error().text.contains(u"executing Python");
            EvaluatedValue recovered;
            if (lacksOperand) {
                recovered = co_await recoverValue(c, ranks[i], frameOf(c.session, ranks[i]), expression);
            }
            if (!recovered.text.isEmpty()) {
                list << printNamedValue(c, ranks[i], expression, recovered, {{u"rank"_s, toJson(ranks[i])}});
                continue;
            }
            list << QJsonObject{{u"rank"_s, toJson(ranks[i])}, {u"error"_s, answer.error().text}};
            static const QRegularExpression macro(uR"(^No symbol "[A-Z][A-Z\d_]+")"_s);
            const QString hint =
                answer.error().text.contains(macro) ? u" If it is a macro, compile with -g3."_s : QString();
            status = failure(u"rank %1: %2"_s.arg(ranks[i].value()).arg(answer.error().text + hint));
            if (lacksOperand) {
                const QString lost =
                    co_await reportLostOperands(c, ranks[i], frameOf(c.session, ranks[i]), expression);
                if (!lost.isEmpty()) {
                    status = failure(
                        u"rank %1: value has been optimized out: %2"_s.arg(ranks[i].value()).arg(lost));
                }
            }
        }
    }
    if (c.options().interactive) {
        co_await addToValueHistory(c, evaluated, printed);
    }
    co_return status;
}

Task<> printPartsOf(Context& c, RankId rank, QString expression, bool showsValues) {
    constexpr int kMost = 200;
    QJsonArray& list = c.reply.list(u"ranks");
    const Result<mi::ValueTree> opened = co_await c.resultOf(
        c.session.inspector().openValue(rank, frameOf(c.session, rank), expression), noAnswerFrom(rank));
    if (!opened) {
        co_return rankFailure(list, rank, opened.error());
    }
    const mi::ValueTree& whole = opened.value();
    const auto close = qScopeGuard([&] { c.session.inspector().closeValue(rank, whole.handle); });
    auto request = showsValues ? c.session.inspector().valueParts(rank, whole.handle, 0, kMost)
                               : c.session.inspector().plainParts(rank, whole.handle, 0, kMost);
    const auto inside = co_await c.tryAsk(std::move(request));
    if (!inside) {
        co_return failure(inside.error().text);
    }
    VariableNode node;
    node.kind = VariableNode::Kind::Variable;
    node.type = whole.type;
    QJsonArray parts;
    for (const mi::ValueTree& part : inside.value()) {
        const QString name = partName(node, part.name);
        parts << printPart(c, rank, name, part);
    }
    if (parts.isEmpty()) {
        c.print(rank, expression + u" has no parts"_s);
    }
    list << QJsonObject{{u"rank"_s, toJson(rank)}, {u"variables"_s, parts}};
    co_return Unit{};
}

Task<> partsVerb(Context& c) {
    const bool showsValues = c.line.words.value(0) == u"--values";
    QString expression = showsValues ? c.line.rest.section(u' ', 1).trimmed() : c.line.rest;
    const QVector<RankId> ranks = co_await readRanks(c.session, takeRankSuffix(expression));
    for (const RankId rank : ranks) {
        co_await printPartsOf(c, rank, expression, showsValues);
    }
    co_return Unit{};
}

Task<> localsVerb(Context& c) {
    const bool last = c.line.words.value(0) == u"--last";
    const QString named = last ? c.line.rest.section(u' ', 1).trimmed() : c.line.rest;
    const QVector<RankId> ranks = co_await readRanks(c.session, named);
    OptimisedByRank optimised;
    if (last) {
        optimised = co_await askAboutLocals(c, ranks);
    }
    QJsonArray& list = c.reply.list(u"ranks");
    Status status = Unit{};
    RankAnswers<QVector<mi::Variable>> answers(c, ranks, [&c](RankId rank) {
        return c.session.inspector().variables(rank, frameOf(c.session, rank));
    });
    for (const RankId rank : ranks) {
        const Result<QVector<mi::Variable>> answer = co_await answers.next();
        if (!answer) {
            status = rankFailure(list, rank, answer.error());
            continue;
        }
        QJsonArray variables;
        for (const mi::Variable& variable : answer.value()) {
            const EvaluatedValue value{.text = variable.value, .doubt = variable.doubt};
            QJsonObject object = printNamedValue(
                c, rank, (variable.argument ? u"argument "_s : QString()) + variable.name, value,
                {{u"name"_s, variable.name},
                 {u"type"_s, shortType(variable.type)},
                 {u"argument"_s, variable.argument}});
            reportOptimised(c, rank, optimised[rank], variable.name,
                            hiddenByOf(answer.value(), variables.size()), object);
            variables << object;
        }
        for (const QString& note : std::as_const(optimised[rank].notes)) {
            c.print(rank, u"note: "_s + note);
        }
        list << QJsonObject{{u"rank"_s, toJson(rank)}, {u"variables"_s, variables}};
    }
    co_return status;
}

bool isBacktraceWithCount(const ScriptLine& line) {
    return line.text.startsWith(u'b', Qt::CaseInsensitive) && !line.words.isEmpty() &&
           line.words.last().toInt() != 0;
}

Task<> stackVerb(Context& c) {
    const QString first = c.line.words.value(0);
    if (first == u"-full" || (first == u"full" && !c.session.groups().all().contains(first))) {
        co_await printFullStacks(c, c.line.words.value(1));
        co_return Unit{};
    }
    const QVector<RankId> ranks = co_await readRanks(c.session, c.line.rest);
    QJsonArray& list = c.reply.list(u"ranks");
    Status status = Unit{};
    RankAnswers stacks = askForStacks(c, ranks);
    for (const RankId rank : ranks) {
        const Result<QVector<mi::Frame>> answer = co_await stacks.next();
        if (!answer) {
            status = rankFailure(list, rank, answer.error());
            continue;
        }
        const QVector<mi::Frame>& frames = answer.value();
        const LibraryFrames isLibrary(frames);
        // A stripped program has no other frames.
        const bool verbose = c.options().verbose || std::ranges::all_of(frames, isLibrary);
        for (const mi::Frame& frame : frames) {
            if (verbose || !isLibrary(frame)) {
                c.print(rank, stackFrameText(frame, verbose));
            }
        }
        list << QJsonObject{{u"rank"_s, toJson(rank)}, {u"frames"_s, toJson(frames)}};
    }
    co_return status;
}

} // namespace

void addVariableVerbs(Registry& registry) {
    registry.add({.usage = u"print [--block] EXPRESSION [rank RANKS]",
                  .help = u"evaluate an expression in the program's innermost frame; --block: the heap "
                          u"block of a pointer, with its size and allocation",
                  .example = u"print u[3] rank 0-1",
                  .aliases = {{u"p"}},
                  .arguments = {arg::words(arg::Expression), arg::clause(u"rank", arg::Ranks)},
                  .waits = true,
                  .prepare = checkForRaces,
                  .handler = printVerb});
    registry.add({.usage = u"parts [--values] EXPRESSION [rank RANKS]",
                  .help = u"members of a structure, elements of an array: at most 200; --values: with the "
                          u"first values inside each",
                  .example = u"parts grid rank 0",
                  .arguments = {arg::words(arg::Expression), arg::clause(u"rank", arg::Ranks)},
                  .waits = true,
                  .prepare = checkForRaces,
                  .handler = partsVerb});
    registry.add({.usage = u"locals [--last] [RANKS]",
                  .help = u"arguments and local variables; --last: also the last values of those that are "
                          u"optimised out",
                  .example = u"locals 0",
                  .arguments = {arg::optional(arg::Ranks, u"--last"), arg::optional(arg::Ranks)},
                  .waits = true,
                  .prepare = checkForRaces,
                  .handler = localsVerb});
    registry.add(
        {.usage = u"stack [full] [RANKS]",
         .help = u"frames, innermost first; MPI's own only with --verbose; full: with their variables",
         .example = u"stack full 0",
         .unlikeGdb = {u"`bt N` prints the stack of rank N. `console bt N` prints N frames.",
                       isBacktraceWithCount},
         .aliases = {{u"bt"}, {u"backtrace"}},
         .arguments = {arg::optional(arg::Ranks, u"full"), arg::optional(arg::Ranks)},
         .waits = true,
         .prepare = checkForRaces,
         .handler = stackVerb});
}

} // namespace stopline::app
