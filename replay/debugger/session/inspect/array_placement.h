// Decides where the slice of each rank lies in the whole array.
#pragma once

#include "replay/debugger/session/api/uses.h"
#include "replay/debugger/session/inspect/whole_array.h"

namespace stopline::replay {

/// A grid of MPI_Cart_create.
struct ProcessGrid {
    std::vector<qint64> extents;
    QVector<RankId> members; ///< The last dimension varies fastest.
    QString name;            ///< An example is "communicator 2".
};

/// What the job says about the placement.
struct PlacementFacts {
    QVector<RankId> ranks; ///< These are all ranks that were asked for, including those that have no array.
    std::optional<ProcessGrid> cartesian = {};
    /// These are the values of PlacementRequest::offsets.
    std::map<RankId, std::vector<qint64>> offsets = {};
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
