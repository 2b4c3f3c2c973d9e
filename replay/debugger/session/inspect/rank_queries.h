// Questions to many ranks at once. The answers are in rank order, and a rank that cannot answer says why.
#pragma once

#include "replay/debugger/session/api/uses.h"
#include "replay/debugger/session/inspect/rank_values.h"
#include "replay/debugger/session/inspect/stack_tree.h"

namespace stopline::replay {

[[nodiscard]] QVector<RankId> everyRank(const RankApi& job);

/// The level of the rank's innermost frame of `function`, unless its selected frame is one. -1 if there is
/// none.
void findFrame(InspectorApi& inspector, RankId rank, const QString& function,
               const std::function<void(FrameId)>& handler);
/// Each rank evaluates in its frame of `function`, or else in its default frame.
void evaluateAcross(InspectorApi& inspector, const QVector<RankId>& ranks, const QString& function,
                    const QString& expression, const ResultHandler<QVector<AnswerGroup>>& handler);
/// Each rank performs the assignment in its default frame.
void assignAcross(InspectorApi& inspector, const QVector<RankId>& ranks, const QString& expression,
                  const ResultHandler<QVector<AnswerGroup>>& handler);
/// Refuses commands that would resume a rank, remove Stopline's breakpoints or wait for more input.
void consoleAcross(InspectorApi& inspector, const QVector<RankId>& ranks, const QString& command,
                   const ResultHandler<QVector<AnswerGroup>>& handler);

/// The local group of a communicator, by the number that this rank's calls show for it.
[[nodiscard]] QVector<RankId> communicatorRanks(const Timeline& timeline, RankId rank, CommIndex comm);

} // namespace stopline::replay
