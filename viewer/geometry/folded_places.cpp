#include "viewer/geometry/folded_places.h"

#include <algorithm>
#include <limits>

namespace stopline::viewer {

std::vector<FoldedPlaces> foldedPlaces(const DiagramModel& model, const RowOrder& order,
                                       const replay::Line& line, Axis axis) {
    std::vector<FoldedPlaces> all;
    if (std::ssize(line.cut) != model.ranks() || order.foldedJobSize() != model.ranks()) {
        return all;
    }
    for (const RankRow& row : order.rows()) {
        if (row.role != RowRole::Folded) {
            continue;
        }
        FoldedPlaces places{.row = row.rank, .first = std::numeric_limits<std::int64_t>::max()};
        for (const int rank : row.alike.ranks) {
            const replay::Place& place = line.cut[std::size_t(rank)];
            const std::int64_t unit = model.position(rank, place, axis);
            places.first = std::min(places.first, unit);
            places.last = std::max(places.last, unit);
            places.hasObstacle = places.hasObstacle || place.inside;
        }
        all.push_back(places);
    }
    return all;
}

} // namespace stopline::viewer
