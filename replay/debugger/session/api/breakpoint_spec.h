#pragma once

#include "replay/model/timeline/place.h"

#include <QString>
#include <QVector>

namespace stopline::replay {

enum class BreakpointKind { Line, Log, Watch, Throw, Mpi };

/// A breakpoint as the user asked for it.
struct BreakpointSpec {
    BreakpointKind kind = BreakpointKind::Line;
    QString location; ///< It is FILE:LINE, a function, a watched expression, or the MPI functions.
    QString condition;
    QString message;        ///< A logpoint prints it, with the value in place of each {EXPRESSION}.
    QVector<RankId> ranks;  ///< They are in ascending order. An empty list means all ranks.
    bool temporary = false; ///< The breakpoint stops each rank once.
    int ignore = 0;         ///< Each rank first skips this many hits.
    int peer = -1;          ///< It selects MPI calls by their peer. -1 matches all.
    int tag = -1;

    [[nodiscard]] bool appliesTo(RankId rank) const { return ranks.isEmpty() || ranks.contains(rank); }
    friend bool operator==(const BreakpointSpec&, const BreakpointSpec&) = default;
};

} // namespace stopline::replay
