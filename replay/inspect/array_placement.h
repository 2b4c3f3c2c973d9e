// Decides where the slice of each rank lies in the whole array.
#pragma once

#include "replay/inspect/whole_array.h"
#include "replay/session/api/uses.h"

namespace stopline::replay {

/// As the user has typed it. Lists are in the order of the subscripts.
struct PlacementRequest {
    QString grid;    ///< "2x3"; empty: that of a Cartesian communicator
    QString offsets; ///< expressions for the global subscripts of each rank's first element that is no ghost
    QString ghosts;  ///< one width for all ranges, or one for each
    bool transposed = false; ///< the ranks are numbered along the other end of the subscripts

    /// Removes the clauses grid, offset, ghost and transposed from the text of a command.
    [[nodiscard]] static PlacementRequest take(QString& text);
};

/// A grid of MPI_Cart_create.
struct ProcessGrid {
    std::vector<qint64> extents;
    QVector<RankId> members; ///< the last dimension varies fastest
    QString name;            ///< "communicator 2"
};

/// What the job says about the placement.
struct PlacementFacts {
    QVector<RankId> ranks; ///< that were asked for, with those that have no array
    std::optional<ProcessGrid> cartesian = {};
    std::map<RankId, std::vector<qint64>> offsets = {}; ///< the values of PlacementRequest::offsets
};

using WholeArrayPtr = std::shared_ptr<const WholeArray>;

[[nodiscard]] Result<WholeArrayPtr> placeArrays(const Arrays& arrays, const PlacementRequest& request,
                                                const PlacementFacts& facts);

/// Gathers the facts, and places the arrays. `function` selects each rank's frame, as for evaluateAcross().
void assembleArray(Uses<RankApi, InspectorApi, RecordingApi, FindingApi> session, const Arrays& arrays,
                   const QVector<RankId>& ranks, const QString& function, const PlacementRequest& request,
                   const ResultHandler<WholeArrayPtr>& handler);

} // namespace stopline::replay
