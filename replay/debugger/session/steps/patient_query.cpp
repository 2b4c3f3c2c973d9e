#include "replay/debugger/session/steps/patient_query.h"

#include "gdbmi/base/tasks/task_group.h"
#include "replay/protocol/background_protocol.h"

#include <QTimer>

namespace stopline::replay {

Task<seek::Answer> askAfterOthers(SearchApi& searches, RankId rank, seek::Query query, PartHandler onPart) {
    constexpr int kLookMs = 20;
    while (true) {
        while (searches.seekerIsBusy(rank)) {
            Future<Unit> due;
            QTimer::singleShot(kLookMs, [wake = due.handler()] { wake(Unit{}); });
            co_await due;
        }
        if (!searches.hasSeeker(rank)) {
            co_return failure(QStringLiteral("the job has ended"));
        }
        Task<seek::Answer> request = searches.askSeeker(rank, seek::inBackground(query), onPart);
        seek::Answer answer = co_await request;
        const bool isOvertaken =
            answer.dropped == seek::Answer::Dropped::GaveWay && searches.seekerIsBusy(rank);
        if (!isOvertaken) {
            co_return std::move(answer);
        }
    }
}

Task<seek::Answer> askAfterOthers(SearchApi& searches, RankId rank, seek::Query query) {
    return askAfterOthers(searches, rank, std::move(query), PartHandler());
}

} // namespace stopline::replay
