// Decides where the slice of each rank lies in the whole array.
#pragma once

#include "replay/debugger/session/api/uses.h"
#include "replay/debugger/session/inspect/whole_array.h"

namespace stopline::replay {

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

[[nodiscard]] QString gridText(const std::vector<qint64>& extents); ///< "2x3"
/// The axes without a fixed subscript, the fastest first.
[[nodiscard]] QVector<ArrayLayout::Axis> rangesOf(const ArrayData& array);

/// Follows the request, and does not look at the values.
[[nodiscard]] Result<WholeArrayPtr> placeArrays(const Arrays& arrays, const PlacementRequest& request,
                                                const PlacementFacts& facts);

/// Gathers the facts, and calls fitArrays(). `function` selects each rank's frame, as for evaluateAcross().
Task<WholeArrayPtr> assembleArray(Uses<RankApi, InspectorApi, RecordingApi> session, Arrays arrays,
                                  QVector<RankId> ranks, QString function, PlacementRequest request);

} // namespace stopline::replay
