#pragma once

#include "replay/model/timeline/place.h"

#include <QString>
#include <QVector>

namespace stopline::replay {

enum class BreakpointKind { Line, Log, Watch, Throw, Mpi };

/// A breakpoint as the user asked for it.
struct BreakpointSpec {
    BreakpointKind kind = BreakpointKind::Line;
    QString location; ///< FILE:LINE, a function, a watched expression, or the MPI functions
    QString condition;
    QString message;        ///< of a logpoint; {EXPRESSION} stands for its value
    QVector<RankId> ranks;  ///< ascending; empty means all
    bool temporary = false; ///< stops each rank once
    int ignore = 0;         ///< hits that each rank skips first
    int peer = -1;          ///< of an MPI call; -1 matches all
    int tag = -1;

    [[nodiscard]] bool appliesTo(RankId rank) const { return ranks.isEmpty() || ranks.contains(rank); }
    friend bool operator==(const BreakpointSpec&, const BreakpointSpec&) = default;
};

} // namespace stopline::replay
