#include "replay/session/search/call_evaluator.h"

#include "replay/job/rank_table.h"
#include "replay/reverse/seek_client.h"
#include "replay/session/search/search_operation.h"
#include "replay/session/stops/variable_inspector.h"

#include <QJsonArray>
#include <QJsonDocument>

namespace stopline::replay {

void CallEvaluator::evaluate(RankId rank, const QString& expression, const Error& plain,
                             const ResultHandler<Value>& handler) const {
    const RankProcess* process = m_ranks.current(rank);
    const Language& language =
        languageOf(process != nullptr ? currentFrame(m_inspector, process->view()) : FrameId());
    if (!language.calls(expression) || language.assigns(expression) || m_ranks.isExternal()) {
        handler(plain);
        return;
    }
    m_inspector.callHelper(rank, {}, "calls.place", {}, [=, this](const Result<QJsonValue>& frame) {
        frame ? evaluateInReplay(rank, {expression, frame.value()}, plain, handler) : handler(plain);
    });
}

void CallEvaluator::evaluateInReplay(RankId rank, const QJsonArray& arguments, const Error& plain,
                                     const ResultHandler<Value>& handler) const {
    RankProcess* process = m_ranks.current(rank);
    if (process == nullptr || !process->stopped()) {
        handler(plain);
        return;
    }
    m_search.markOf(process, [=, this](const Result<seek::Mark>& mark) {
        if (!mark || m_ranks.live(rank) == nullptr) {
            handler(plain);
            return;
        }
        seek::Query query{seek::Query::Kind::Evaluate, {}, mark.value()};
        query.text = QJsonDocument(arguments).toJson(QJsonDocument::Compact).toStdString();
        askSeeker(rank, query, handler);
    });
}

void CallEvaluator::askSeeker(RankId rank, const seek::Query& query,
                              const ResultHandler<Value>& handler) const {
    SeekClient::of(*m_ranks.live(rank)).ask(query, [rank, handler](const seek::Answer& answer) {
        const QJsonValue reply =
            QJsonDocument::fromJson(QByteArray::fromStdString(answer.data)).array().at(0);
        if (!answer.error.empty() || !reply[u"value"].isString()) {
            handler(Error{ErrorCode::GdbError, answer.error.empty()
                                                   ? reply[u"error"].toString()
                                                   : QObject::tr("calls are made in a replay, but %1")
                                                         .arg(rankSentence(rank, answer.error))});
            return;
        }
        const QString noCell = reply[u"noCell"].toString();
        handler(Value{reply[u"value"].toString(),
                      noCell.isEmpty() ? Result<Scalar>(Scalar::fromJson(reply))
                                       : Error{ErrorCode::GdbError, noCell},
                      answer.spot.moment});
    });
}

} // namespace stopline::replay
