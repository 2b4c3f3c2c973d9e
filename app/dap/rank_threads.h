// Ranks as the protocol's threads.
#pragma once

#include "replay/debugger/session/api/uses.h"

#include <QJsonArray>

namespace stopline::app::dap {

/// Some clients take 0 for no thread.
[[nodiscard]] inline int threadIdOf(RankId rank) {
    return rank.value() + 1;
}
[[nodiscard]] Result<RankId> rankOfThread(replay::Uses<replay::RankApi> session, const QJsonValue& threadId);
[[nodiscard]] QVector<RankId> threadRanks(replay::Uses<replay::RankApi> session);
/// Returns the `threads` of the response, with names such as "rank 1: paused in MPI_Recv, rows.c:45".
[[nodiscard]] QJsonArray threadList(replay::Uses<replay::RankApi, replay::RecordingApi> session);

} // namespace stopline::app::dap
