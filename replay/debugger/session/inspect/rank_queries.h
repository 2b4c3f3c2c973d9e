// Questions to many ranks at once. The answers are in rank order, and a rank that cannot answer says why.
#pragma once

#include "replay/debugger/session/api/uses.h"
#include "replay/debugger/session/inspect/rank_values.h"
#include "replay/debugger/session/inspect/stack_tree.h"

namespace stopline::replay {

[[nodiscard]] QVector<RankId> everyRank(const RankApi& job);

/// Each rank evaluates in its frame of `function`, or else in its default frame.
Task<QVector<AnswerGroup>> evaluateAcross(InspectorApi& inspector, const QVector<RankId>& ranks,
                                          const QString& function, const QString& expression);
/// Each rank performs the assignment in its default frame.
Task<QVector<AnswerGroup>> assignAcross(InspectorApi& inspector, const QVector<RankId>& ranks,
                                        const QString& expression);
/// Refuses commands that would resume a rank, remove Stopline's breakpoints or wait for more input.
Task<QVector<AnswerGroup>> consoleAcross(InspectorApi& inspector, QVector<RankId> ranks, QString command);

/// The local group of a communicator, by the number that this rank's calls show for it.
[[nodiscard]] QVector<RankId> communicatorRanks(const Timeline& timeline, RankId rank, CommIndex comm);

} // namespace stopline::replay
