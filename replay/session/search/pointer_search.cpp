#include "replay/session/search/pointer_search.h"

#include "gdbmi/agent/protocol/wire.h"
#include "replay/job/rank_table.h"
#include "replay/reverse/pointer_target.h"
#include "replay/session/search/search_operation.h"
#include "replay/session/stops/variable_inspector.h"

#include <QJsonArray>

namespace stopline::replay {

namespace {

void askForBlock(SearchOperation& search, const seek::Query& query, const PointerTarget& pointer,
                 const OriginApi::TargetHandler& handler) {
    search.ask(pointer.rank, query, [&search, pointer, handler](const seek::Answer& answer) {
        const auto facts = wire::decode<seek::BlockFacts>(answer.data);
        if (!answer.error.empty() || !facts) {
            search.end(rankSentence(pointer.rank, answer.error));
            return;
        }
        PointerTarget target = pointer;
        target.facts = *facts;
        target.event = answer.spot.event;
        target.allocation = answer.stack;
        for (const std::string& doubt : answer.doubts) {
            target.notes << QObject::tr("this may not be exact: %1").arg(rankSentence(pointer.rank, doubt));
        }
        handler(target);
        search.end({});
    });
}

} // namespace

Status findPointerTarget(const RankTable& ranks, SearchOperation& search, VariableInspector& inspector,
                         RankId rank, const QString& expression, const OriginApi::TargetHandler& handler) {
    const RankProcess* process = ranks.current(rank);
    if (process == nullptr || !process->stopped()) {
        return Error{ErrorCode::NotStopped, rankSentence(rank, "is not stopped")};
    }
    if (currentFrame(inspector, process->view()).interpreted()) {
        return Error{ErrorCode::Unavailable,
                     QObject::tr("Python has no pointers; select a frame of C, C++ or Fortran")};
    }
    const auto located = [&ranks, &search, rank, expression, handler](const Result<QJsonValue>& found) {
        if (!found) {
            search.end(found.error().text);
            return;
        }
        const PointerTarget pointer{rank, expression, quint64(found.value()[u"address"].toInteger())};
        seek::Query query{seek::Query::Kind::Block};
        query.cell.address = pointer.address;
        query.text = wire::encode(seek::BlockRequest{quint64(found.value()[u"slot"].toInteger())});
        search.markOf(ranks.current(rank), search.whileSearching([&search, query, pointer,
                                                                  handler](const Result<seek::Mark>& mark) {
            if (!mark) {
                search.end(mark.error().text);
                return;
            }
            seek::Query here = query;
            here.mark = mark.value();
            askForBlock(search, here, pointer, handler);
        }));
    };
    return search.begin(Verb::Origin, [&search, &inspector, rank, expression, located] {
        inspector.callHelper(rank, {}, "origin.pointer", {expression}, search.whileSearching(located));
    });
}

} // namespace stopline::replay
