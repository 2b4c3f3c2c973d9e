// The ranks of a folded row stand at different places of a stopline.
#pragma once

#include "viewer/model/diagram_model.h"
#include "viewer/model/row_order.h"

namespace stopline::viewer {

/// The places of all ranks of one folded row.
struct FoldedPlaces {
    int row = 0;
    /// These are the least and the greatest coordinate of a place.
    std::int64_t first = 0;
    std::int64_t last = 0;
    /// One of the ranks cannot stop in user code.
    bool hasObstacle = false;
    friend bool operator==(const FoldedPlaces&, const FoldedPlaces&) = default;
};

/// It visits every rank, so keep the result from one frame to the next.
[[nodiscard]] std::vector<FoldedPlaces> foldedPlaces(const DiagramModel& model, const RowOrder& order,
                                                     const replay::Line& line, Axis axis);

} // namespace stopline::viewer
