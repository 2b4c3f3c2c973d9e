#include "replay/debugger/session/search/values/call_evaluator.h"

#include "gdbmi/gdb/effect_ban.h"
#include "replay/debugger/job/clients/seek_client.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/search/operation/ask_gdb.h"
#include "replay/debugger/session/search/operation/search_operation.h"
#include "replay/debugger/session/stops/variable_inspector.h"
#include "replay/protocol/search_requests.h"

#include <QJsonArray>
#include <QJsonDocument>

namespace stopline::replay {

Task<CallEvaluator::Value> CallEvaluator::evaluate(RankId rank, QString expression, Error plain) const {
    const RankProcess* process = m_ranks.current(rank);
    const Language& language =
        languageOf(process != nullptr ? currentFrame(m_inspector, process->view()) : FrameId());
    if (!language.calls(expression) || language.assigns(expression) || m_ranks.isExternal() ||
        mi::EffectBan::isActive()) {
        co_return plain;
    }
    const Result<QJsonValue> frame = co_await askGdb(m_inspector, rank, FrameId(), "calls.place");
    if (!frame) {
        co_return plain;
    }
    const QJsonArray arguments{expression, frame.value()};
    co_return co_await evaluateInReplay(rank, arguments, plain);
}

Task<CallEvaluator::Value> CallEvaluator::evaluateInReplay(RankId rank, const QJsonArray& arguments,
                                                           const Error& plain) const {
    const Result<Mark> mark = co_await attempt(m_search.currentMark(rank));
    if (!mark || m_ranks.live(rank) == nullptr) {
        co_return plain;
    }
    const seek::EvaluateRequest request{
        QJsonDocument(arguments).toJson(QJsonDocument::Compact).toStdString()};
    const seek::Query query(request, mark.value());
    const seek::Answer answer = co_await m_search.ask(rank, query);
    if (!answer.error.empty()) {
        co_return Error{
            ErrorCode::GdbError,
            QObject::tr("calls are made in a replay, but %1").arg(rankSentence(rank, answer.error))};
    }
    const seek::Evaluation evaluation = answer.resultOf<seek::EvaluateRequest>();
    const QJsonValue reply =
        QJsonDocument::fromJson(QByteArray::fromStdString(evaluation.reply)).array().at(0);
    if (!reply[u"value"].isString()) {
        co_return Error{ErrorCode::GdbError, reply[u"error"].toString()};
    }
    const QString noCell = reply[u"noCell"].toString();
    co_return Value{reply[u"value"].toString(),
                    noCell.isEmpty() ? Result<Scalar>(Scalar::fromJson(reply))
                                     : Error{ErrorCode::GdbError, noCell},
                    evaluation.moment};
}

} // namespace stopline::replay
