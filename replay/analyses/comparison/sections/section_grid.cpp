#include "replay/analyses/comparison/sections/section_grid.h"

#include "gdbmi/base/diagnostics/assertion.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>

namespace stopline::compare {

namespace {

constexpr std::size_t kMostAxes = 6;
using Axes = std::array<std::size_t, kMostAxes>;
using Boxes = std::vector<SectionPool::Box>;

/// One way to put the boxes of a run together.
class BoxGrid {
  public:
    /// On an axis, `counts` boxes lie side by side, and their numbers are `strides` apart. Nothing if the
    /// boxes' sizes do not allow that.
    static std::optional<BoxGrid> of(const Boxes& boxes, const Axes& counts, const Axes& strides) {
        BoxGrid grid(boxes, strides);
        for (std::size_t axis = 0; axis < grid.m_cuts.size(); ++axis) {
            std::vector<std::size_t>& cuts = grid.m_cuts[axis] = {0};
            for (std::size_t place = 0; place < counts[axis]; ++place) {
                cuts.push_back(cuts.back() + boxes[place * strides[axis]].extents[axis]);
            }
            for (std::size_t box = 0; box < boxes.size(); ++box) {
                const std::size_t place = grid.placeOf(box, axis);
                if (boxes[box].extents[axis] != cuts[place + 1] - cuts[place]) {
                    return std::nullopt;
                }
            }
        }
        return grid;
    }

    [[nodiscard]] Axes extents() const {
        Axes extents{};
        std::ranges::transform(m_cuts, extents.begin(), [](const auto& cuts) { return cuts.back(); });
        return extents;
    }

    [[nodiscard]] Axes pointOf(std::size_t index) const {
        const auto box = std::prev(std::ranges::upper_bound(*m_boxes, index, {}, &SectionPool::Box::first));
        Axes point{};
        index -= box->first;
        for (std::size_t axis = m_cuts.size(); axis-- > 0; index /= box->extents[axis]) {
            point[axis] =
                m_cuts[axis][placeOf(std::size_t(box - m_boxes->begin()), axis)] + index % box->extents[axis];
        }
        return point;
    }

    [[nodiscard]] std::size_t indexAt(const Axes& point) const {
        std::size_t box = 0;
        std::size_t offset = 0;
        for (std::size_t axis = 0; axis < m_cuts.size(); ++axis) {
            const auto end = std::ranges::upper_bound(m_cuts[axis], point[axis]);
            STOPLINE_ASSERT(end != m_cuts[axis].end(), "both grids cover the same points");
            box += std::size_t(end - m_cuts[axis].begin() - 1) * m_strides[axis];
            offset = offset * (*end - *std::prev(end)) + point[axis] - *std::prev(end);
        }
        return (*m_boxes)[box].first + offset;
    }

  private:
    BoxGrid(const Boxes& boxes, const Axes& strides)
        : m_boxes(&boxes), m_strides(strides), m_cuts(boxes.front().extents.size()) {}

    [[nodiscard]] std::size_t placeOf(std::size_t box, std::size_t axis) const {
        return box / m_strides[axis] % (m_cuts[axis].size() - 1);
    }

    const Boxes* m_boxes;
    Axes m_strides;
    std::vector<std::vector<std::size_t>> m_cuts; ///< for each axis: where its boxes begin, and its end
};

/// Whether two series rise and fall together, as they do if one is the other times a wrong factor.
class Correlation {
  public:
    void add(double x, double y) {
        const double dx = x - m_meanX;
        const double dy = y - m_meanY;
        ++m_count;
        m_meanX += dx / m_count;
        m_meanY += dy / m_count;
        m_xx += dx * (x - m_meanX);
        m_yy += dy * (y - m_meanY);
        m_xy += dx * (y - m_meanY);
    }

    [[nodiscard]] bool isStrong() const {
        constexpr double kFewest = 16;
        constexpr double kLeast = 0.95;
        return m_count >= kFewest && std::abs(m_xy) > kLeast * std::sqrt(m_xx) * std::sqrt(m_yy);
    }

  private:
    double m_count = 0;
    double m_meanX = 0;
    double m_meanY = 0;
    double m_xx = 0;
    double m_yy = 0;
    double m_xy = 0;
};

/// Splits one more axis in every possible way. The axes that have been split hold `stride` boxes.
void addGrids(const Boxes& boxes, Axes counts, Axes strides, std::size_t stride,
              std::vector<BoxGrid>& grids) {
    constexpr std::size_t kMostGrids = 2000;
    const std::size_t left = boxes.size() / stride;
    if (auto grid = left == 1 ? BoxGrid::of(boxes, counts, strides) : std::nullopt) {
        grids.push_back(*std::move(grid));
    }
    // The last axis is that of the real and imaginary parts.
    for (std::size_t axis = 0; axis + 1 < boxes.front().extents.size(); ++axis) {
        for (std::size_t count = 2; count <= left && counts[axis] == 1 && grids.size() < kMostGrids;
             ++count) {
            if (left % count == 0) {
                Axes moreCounts = counts;
                Axes moreStrides = strides;
                moreCounts[axis] = count;
                moreStrides[axis] = stride;
                addGrids(boxes, moreCounts, moreStrides, stride * count, grids);
            }
        }
    }
}

std::vector<BoxGrid> gridsOf(const Boxes& boxes) {
    std::vector<BoxGrid> grids;
    if (!boxes.empty() && boxes.front().extents.size() <= kMostAxes) {
        Axes ones{};
        ones.fill(1);
        addGrids(boxes, ones, ones, 1, grids);
    }
    return grids;
}

} // namespace

std::vector<ElementPair> differencesOnGrids(const SectionPool& good, const SectionPool& bad,
                                            std::size_t unmatched, std::size_t most,
                                            const std::function<bool(std::uint64_t, std::uint64_t)>& equal,
                                            const std::function<void()>& tick) {
    constexpr std::size_t kSamples = 1 << 15;
    constexpr std::size_t kMostPerUnmatched = 8; // a wrong value can take the place of another one
    constexpr double kNear = 0.01;
    const Boxes goodBoxes = good.boxes();
    const Boxes badBoxes = bad.boxes();
    const std::vector<BoxGrid> goodGrids = gridsOf(goodBoxes);
    const std::vector<BoxGrid> badGrids = gridsOf(badBoxes);

    using Misfit = std::pair<std::size_t, double>; // the differing elements, and their relative distances
    std::multimap<double, ElementPair, std::greater<>> largest;
    Correlation differing;
    const auto measure = [&](const BoxGrid& own, const BoxGrid& other, std::size_t step, std::size_t limit) {
        Misfit misfit;
        largest.clear();
        differing = {};
        for (std::size_t index = 0; index < bad.size() && misfit.first <= limit; index += step, tick()) {
            const std::size_t partner = other.indexAt(own.pointOf(index));
            if (!equal(good.key(partner), bad.key(index))) {
                const double right = good.numberOf(good.key(partner));
                const double wrong = bad.numberOf(bad.key(index));
                const double distance = std::isnan(right - wrong) ? HUGE_VAL : std::abs(right - wrong);
                misfit = {misfit.first + 1,
                          misfit.second + std::fmin(1, distance / (std::abs(right) + std::abs(wrong)))};
                differing.add(right, wrong);
                largest.emplace(distance, ElementPair{index, partner});
                largest.erase(largest.size() > most ? std::prev(largest.end()) : largest.end(),
                              largest.end());
            }
        }
        return misfit;
    };

    std::pair<const BoxGrid*, const BoxGrid*> best;
    Misfit least(SIZE_MAX, 0);
    for (const BoxGrid& own : badGrids) {
        for (const BoxGrid& other : goodGrids) {
            if (own.extents() != other.extents()) {
                continue;
            }
            if (const Misfit misfit = measure(own, other, bad.size() / kSamples | 1, least.first);
                misfit < least) {
                least = misfit;
                best = {&own, &other};
            }
        }
    }
    std::vector<ElementPair> pairs;
    if (best.first != nullptr) {
        const auto [count, distance] = measure(*best.first, *best.second, 1, kMostPerUnmatched * unmatched);
        if (count <= kMostPerUnmatched * unmatched &&
            (2 * count <= bad.size() || distance < kNear * double(count) || differing.isStrong())) {
            std::ranges::transform(largest, std::back_inserter(pairs),
                                   [](const auto& one) { return one.second; });
        }
    }
    return pairs;
}

} // namespace stopline::compare
