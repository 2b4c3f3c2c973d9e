// The values in one frame of a stopped rank. Reading them runs no code in the rank. Those that cannot be read
// are left out.
#pragma once

#include "replay/analyses/explain/inquest/inquest.h"

namespace stopline::replay {

using FrameValues = QVector<explain::Fact::Value>;

struct RankFrame {
    RankId rank{0};
    FrameId frame;
    SourceLocation location;
};

/// Returns the innermost frame first.
Task<QVector<mi::Frame>> framesOfRank(Inquest& inquest, RankId rank);
/// Returns the values that the statement at the location names, and the function's arguments.
Task<FrameValues> operandsOfLine(Inquest& inquest, RankFrame at);
/// Returns the values that the last conditions up to the location name, the nearest first.
Task<FrameValues> operandsOfConditions(Inquest& inquest, RankFrame at);
/// Returns the variables without arrays and structures.
Task<FrameValues> variablesOfFrame(Inquest& inquest, RankFrame at, bool onlyArguments);
/// Appends the expressions that `values` lacks.
void addNewValues(FrameValues& values, const FrameValues& more);

} // namespace stopline::replay
