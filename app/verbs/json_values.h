// The values that occur in the data of many replies. resources/docs/json.md describes their shapes.
#pragma once

#include "replay/debugger/session/api/uses.h"
#include "replay/debugger/session/inspect/rank_values.h"

#include <QJsonArray>
#include <QJsonObject>

namespace stopline::app {

/// Returns a number, or a name such as "1:0" for a spawned rank. Returns null for a rank that is not known.
[[nodiscard]] QJsonValue toJson(RankId rank);
[[nodiscard]] QJsonValue toJson(EventIndex event);
[[nodiscard]] QJsonArray toJson(const QVector<RankId>& ranks);
[[nodiscard]] QJsonObject toJson(const replay::SourceLocation& location);
[[nodiscard]] QJsonObject toJson(const mi::Frame& frame, bool internal);
[[nodiscard]] QJsonArray toJson(const QVector<mi::Frame>& stack);
[[nodiscard]] QJsonArray toJson(const QVector<replay::AnswerGroup>& groups);
[[nodiscard]] QJsonObject toJson(const verify::Verdict& verdict);
[[nodiscard]] QString whyName(replay::StopWhy why);
/// Returns null if there is no call.
[[nodiscard]] QJsonValue callJson(replay::Uses<replay::RecordingApi> session, replay::MaybeCall call);
/// Returns "before", "inside" or "after".
[[nodiscard]] QString sideName(const replay::Timeline& timeline, RankId rank, const replay::Place& place);
[[nodiscard]] QJsonObject placeJson(const replay::Timeline& timeline, RankId rank,
                                    const replay::Place& place);
[[nodiscard]] QJsonArray cutJson(const replay::Timeline& timeline, const replay::Cut& cut);
[[nodiscard]] QJsonObject rankJson(const replay::Timeline& timeline, const replay::RankView& view);

} // namespace stopline::app
