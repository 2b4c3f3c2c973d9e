// Questions to many ranks at once. The answers are in rank order, and a rank that cannot answer says why.
#pragma once

#include "replay/inspect/rank_values.h"
#include "replay/inspect/stack_tree.h"

namespace stopline::replay {

class SessionParts;

[[nodiscard]] QVector<RankId> everyRank(const SessionParts& parts);

enum class Threads { Selected, All };

void collectStacks(SessionParts& parts, const QVector<RankId>& ranks, Threads threads,
                   const ResultHandler<QVector<ThreadStack>>& handler);

/// The level of the rank's innermost frame of `function`, unless its selected frame is one. -1 if there is
/// none.
void findFrame(SessionParts& parts, RankId rank, const QString& function,
               const std::function<void(int)>& handler);
/// Each rank evaluates in its frame of `function`, or else in its default frame.
void evaluateAcross(SessionParts& parts, const QVector<RankId>& ranks, const QString& function,
                    const QString& expression, const ResultHandler<QVector<AnswerGroup>>& handler);
/// Refuses commands that would resume a rank, remove Stopline's breakpoints or wait for more input.
void consoleAcross(SessionParts& parts, const QVector<RankId>& ranks, const QString& command,
                   const ResultHandler<QVector<AnswerGroup>>& handler);

/// Stacks, variables and steps use this thread until the rank stops again.
void selectThread(SessionParts& parts, RankId rank, int thread, const ResultHandler<Unit>& handler);
/// The local group of a communicator, by the number that this rank's calls show for it.
[[nodiscard]] QVector<RankId> communicatorRanks(const SessionParts& parts, RankId rank, CommIndex comm);

} // namespace stopline::replay
