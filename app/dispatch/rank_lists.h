// The ranks and calls that a command's arguments name.
#pragma once

#include "replay/debugger/session/api/uses.h"

namespace stopline::app {

[[nodiscard]] QVector<RankId> allRanks(replay::Uses<replay::RankApi> session);
[[nodiscard]] QVector<RankId> focusRanks(replay::Uses<replay::RankApi> session);
/// Reads "all", "0-3,7" or a group. An empty text is the focus.
[[nodiscard]] Result<QVector<RankId>> readRanks(replay::Uses<replay::RankApi, replay::RankGroups> session,
                                                const QString& text);
/// Works as readRanks() does, but it fails before the first launch.
[[nodiscard]] Result<QVector<RankId>> readJobRanks(replay::Uses<replay::RankApi, replay::RankGroups> session,
                                                   const QString& text);
[[nodiscard]] Result<RankId> readRank(replay::Uses<replay::RankApi, replay::RankGroups> session,
                                      const QString& text);
/// Returns the call to which an event belongs.
[[nodiscard]] Result<replay::CallRef>
readCall(replay::Uses<replay::RankApi, replay::RankGroups, replay::RecordingApi> session, const QString& rank,
         const QString& event);

} // namespace stopline::app
