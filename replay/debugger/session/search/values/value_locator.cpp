#include "replay/debugger/session/search/values/value_locator.h"

#include "replay/debugger/chains/python_operands.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/api/last_operands.h"
#include "replay/debugger/session/search/operation/ask_gdb.h"
#include "replay/debugger/session/search/operation/search_operation.h"
#include "replay/protocol/wire.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

OriginChoice choiceOfHeld(RankId rank, const QString& name, const QString& kind, const seek::HeldValue& held,
                          seek::OriginRequest::Kind start) {
    OriginChoice choice{rank, {name, kind, {0, held.bytes}}, {start, held.moment}};
    choice.query.held = held;
    return choice;
}

Result<ValueLocator::Start> startAtResult(RankId rank, const CallEvaluator::Value& value) {
    if (!value.scalar) {
        return value.scalar.error();
    }
    return ValueLocator::Start{choiceInReplay(rank, value.scalar.value(), value.moment)};
}

Result<ValueLocator::Start> startAtLastValue(RankId rank, const LastValueFinder::Found& found) {
    const LastValue& last = found.variables.last.first();
    const LastValueFinder::Start& start = found.starts.front();
    if (last.value.isEmpty()) {
        return failure(u"%1 is not in memory, and cannot be followed: %2"_s.arg(last.name, last.remark));
    }
    ValueLocator::Start begun{
        choiceOfHeld(rank, last.name, start.kind, start.held, seek::OriginRequest::Kind::Held),
        start.current ? u"value of "_s + last.name
                      : u"%1 is optimised out; this is its %2"_s.arg(last.name, last.text())};
    for (const MergedVariable& merged : found.variables.merged) {
        begun.notes << u"%1 is %2"_s.arg(merged.name, merged.text());
    }
    return begun;
}

} // namespace

Task<ValueLocator::Start> ValueLocator::locate(RankId rank, const QString& expression) {
    if (expression.isEmpty()) {
        co_return co_await atCrash(rank);
    }
    Result<QJsonValue> found = co_await askGdb(m_inspector, rank, FrameId(), "origin.locate", expression);
    if (!found) {
        const Result<LastValueFinder::Found> operands =
            co_await attempt(m_finder.findOperands(rank, expression));
        if (operands && hasAllOperands(operands.value().variables)) {
            const QString recovered = withLastOperands(expression);
            const Result<QJsonValue> again =
                co_await askGdb(m_inspector, rank, FrameId(), "origin.locate", recovered);
            found = again ? again : found;
        }
    }
    if (!found) {
        co_return co_await outsideMemory(rank, expression, found.error());
    }
    const Scalar scalar = Scalar::fromJson(found.value());
    const QJsonValue again = found.value()[u"inReplay"];
    if (again.isArray()) {
        const QJsonArray arguments = again.toArray();
        co_return co_await inReplay(rank, arguments, scalar);
    }
    const Mark mark = co_await m_search.currentMark(rank);
    co_return Start{{rank, scalar, {seek::OriginRequest::Kind::Origin, mark, scalar.cell}}};
}

Task<ValueLocator::Start> ValueLocator::outsideMemory(RankId rank, const QString& expression,
                                                      const Error& why) {
    const Result<LastValueFinder::Found> variable = co_await attempt(m_finder.findStart(rank, expression));
    if (variable && !variable.value().starts.empty()) {
        co_return startAtLastValue(rank, variable.value());
    }
    Task<CallEvaluator::Value> evaluation = m_calls.evaluate(rank, expression, why);
    const CallEvaluator::Value value = co_await evaluation;
    co_return startAtResult(rank, value);
}

/// Python's objects can lie elsewhere in a replay, so the expression is evaluated there again.
Task<ValueLocator::Start> ValueLocator::inReplay(RankId rank, const QJsonArray& arguments,
                                                 const Scalar& live) {
    const Error noPast = failure(rankSentence(rank, "has no past here"));
    const CallEvaluator::Value value = co_await m_calls.evaluateInReplay(rank, arguments, noPast);
    if (value.scalar && value.scalar.value().text() != live.text()) {
        co_return failure(
            QObject::tr("%1 has another value in a replay. It is uninitialised, or comes from a "
                        "receive that has not returned.")
                .arg(live.expression));
    }
    co_return startAtResult(rank, value);
}

Task<ValueLocator::Start> ValueLocator::atCrash(RankId rank) {
    const RankView view = m_ranks.current(rank)->view();
    const QString& signal = view.signalName;
    if (view.why != StopWhy::Signal || (signal != u"SIGSEGV" && signal != u"SIGBUS")) {
        co_return failure(
            rankSentence(rank, "does not stand at a SIGSEGV or SIGBUS; name the value to follow"));
    }
    const Mark mark = co_await m_search.currentMark(rank);
    const seek::Query query(seek::CrashRequest{}, mark);
    const seek::Answer answer = co_await m_search.require(rank, query);
    const auto cause = answer.result.as<seek::CrashCause>();
    if (!cause) {
        co_return failure(rankSentence(rank, "sent an answer that cannot be read"));
    }
    const QString role = QString::fromStdString(cause->role);
    OriginChain doubts;
    doubts.addDoubts(rank, answer.doubts);
    co_return Start{choiceOfHeld(rank, role, cause->pointer ? u"pointer"_s : u"signed"_s, cause->held,
                                 seek::OriginRequest::Kind::HeldCopies),
                    u"%1: %2"_s.arg(signal, role), doubts.notes};
}

} // namespace stopline::replay
