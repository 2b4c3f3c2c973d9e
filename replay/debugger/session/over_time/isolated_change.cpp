#include "replay/debugger/session/over_time/isolated_change.h"

#include <algorithm>
#include <cmath>

namespace stopline::replay {

double isolationOf(const ArrayBlock& block, std::span<const double> changes, qint64 element,
                   double threshold) {
    const double own = changes[std::size_t(element)];
    if (std::isnan(own)) {
        return INFINITY;
    }
    ArrayPoint first{};
    ArrayPoint last{};
    qint64 rest = element;
    for (std::size_t axis = 0; axis < first.size(); ++axis) {
        const qint64 place = rest % block.lengthWithGhosts(axis);
        rest /= block.lengthWithGhosts(axis);
        first[axis] = std::max<qint64>(place - 1, 0);
        last[axis] = std::min(place + 1, block.lengthWithGhosts(axis) - 1);
    }
    double lowest = INFINITY;
    double highest = -INFINITY;
    const auto isolation = [&] { return std::max(own - highest, lowest - own); };
    for (qint64 z = first[2]; z <= last[2]; ++z) {
        for (qint64 y = first[1]; y <= last[1]; ++y) {
            for (qint64 x = first[0]; x <= last[0]; ++x) {
                const qint64 neighbour = x + block.lengthWithGhosts(0) * (y + block.lengthWithGhosts(1) * z);
                if (neighbour == element) {
                    continue;
                }
                lowest = std::fmin(lowest, changes[std::size_t(neighbour)]);
                highest = std::fmax(highest, changes[std::size_t(neighbour)]);
                if (isolation() <= threshold) {
                    return 0;
                }
            }
        }
    }
    const bool hasNeighbours = lowest <= highest;
    return hasNeighbours ? isolation() : 0;
}

} // namespace stopline::replay
