// The ranks and calls that a command's arguments name.
#pragma once

#include "replay/session/session.h"

namespace stopline::app {

[[nodiscard]] QVector<RankId> allRanks(const replay::Session& session);
[[nodiscard]] QVector<RankId> focusRanks(const replay::Session& session);
/// "all", "0-3,7" or a group. An empty text is the focus.
[[nodiscard]] Result<QVector<RankId>> readRanks(const replay::Session& session, const QString& text);
/// As readRanks(), but it fails before the first launch.
[[nodiscard]] Result<QVector<RankId>> readJobRanks(const replay::Session& session, const QString& text);
[[nodiscard]] Result<RankId> readRank(const replay::Session& session, const QString& text);
/// The call to which an event belongs.
[[nodiscard]] Result<replay::CallRef> readCall(const replay::Session& session, const QString& rank,
                                               const QString& event);

} // namespace stopline::app
