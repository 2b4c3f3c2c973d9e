// The last values of variables that are optimised out, for verbs and editors.
#pragma once

#include "app/dispatch/context.h"
#include "replay/debugger/session/api/last_value_api.h"

namespace stopline::app {

using OptimisedByRank = std::map<RankId, replay::OptimisedVariables>;

/// Asks for `print`, in the selected frames. It finds nothing unless the expression names a variable or a
/// member, never fails, and gives up on a long replay.
Task<OptimisedByRank> askAboutPrinted(Context& c, QVector<RankId> ranks, QString expression);
/// Does the same for the operands of an expression; see withLastOperands().
Task<OptimisedByRank> askAboutOperands(Context& c, RankId rank, const QString& expression);
/// Asks about all variables of the selected frames. A rank whose gdb cannot answer is left out.
Task<OptimisedByRank> askAboutLocals(Context& c, QVector<RankId> ranks);
Task<replay::OptimisedVariables> askAboutFrame(Context& c, RankId rank, replay::FrameId frame);

/// Prints the lines that follow the value of a variable, and adds their data to `object`. An empty name means
/// the expression of askAboutPrinted().
void reportOptimised(Context& c, RankId rank, const replay::OptimisedVariables& found, const QString& name,
                     int hiddenBy, QJsonObject& object);

} // namespace stopline::app
