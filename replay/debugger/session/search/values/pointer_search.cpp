#include "replay/debugger/session/search/values/pointer_search.h"

#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/search/operation/ask_gdb.h"
#include "replay/debugger/session/search/operation/search_operation.h"
#include "replay/debugger/session/stops/variable_inspector.h"
#include "replay/protocol/wire.h"

#include <QJsonArray>

namespace stopline::replay {

Task<PointerTarget> findPointerTarget(const SearchOperation& search, VariableInspector& inspector,
                                      RankId rank, const QString& expression) {
    const Result<QJsonValue> reply =
        co_await askGdb(inspector, rank, FrameId(), "origin.pointer", expression);
    const QJsonValue pointer = co_await reply;
    const Mark mark = co_await search.currentMark(rank);
    PointerTarget target{rank, expression, quint64(pointer[u"address"].toInteger())};
    const seek::Query query(seek::BlockRequest{target.address, quint64(pointer[u"slot"].toInteger())}, mark);
    const seek::Answer answer = co_await search.require(rank, query);
    const auto facts = answer.result.as<seek::BlockFacts>();
    if (!facts) {
        co_return failure(rankSentence(rank, "sent an answer that cannot be read"));
    }
    target.facts = *facts;
    target.event = facts->allocationEvent;
    target.allocation = facts->allocation;
    for (const std::string& doubt : answer.doubts.texts()) {
        target.notes << QObject::tr("this may not be exact: %1").arg(rankSentence(rank, doubt));
    }
    co_return target;
}

} // namespace stopline::replay
