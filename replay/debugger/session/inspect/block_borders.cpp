#include "replay/debugger/session/inspect/block_borders.h"

#include <map>

namespace stopline::replay {

namespace {

constexpr qint64 kWidestGhosts = 8;
constexpr qint64 kSamplesPerBorder = 64;
constexpr std::size_t kBordersPerAxis = 16;

/// The two slices at a border, with their ghost cells.
class BlockBorder {
  public:
    BlockBorder(const ArrayBlock& low, const ArrayBlock& high, std::size_t axis)
        : m_low{low.data}, m_high{high.data}, m_axis(axis), m_givenGhosts(low.ghosts[axis]) {
        for (std::size_t side = 0; side < m_face.size(); ++side) {
            m_low.extent[side] = low.lengthWithGhosts(side);
            m_high.extent[side] = high.lengthWithGhosts(side);
            m_face[side] = std::min(m_low.extent[side], m_high.extent[side]);
        }
    }

    struct Agreement {
        int equal = 0; ///< samples in which the common layers are equal and not constant
        int unequal = 0;

        [[nodiscard]] bool confirms() const { return equal > 9 * unequal; }
    };

    [[nodiscard]] Agreement compare(qint64 width) const {
        Agreement found;
        if (3 * width > m_face[m_axis]) {
            return found;
        }
        const qint64 common = 2 * width;
        forEachSample(width, [&](const ArrayPoint& point) {
            // A program may exchange fewer layers than it has, so only the innermost ones must be equal.
            const auto same = [&](qint64 layer) {
                return below(point, common - 1 - layer) == above(point, layer);
            };
            if (std::isnan(below(point, width)) || std::isnan(above(point, width))) {
                return;
            }
            if (!same(width - 1) || !same(width)) {
                ++found.unequal;
                return;
            }
            bool varies = false;
            for (qint64 depth = 0; depth < width && same(width - 1 - depth) && same(width + depth); ++depth) {
                varies = varies || above(point, width - 1 - depth) != above(point, width) ||
                         above(point, width + depth) != above(point, width);
            }
            found.equal += varies ? 1 : 0;
        });
        return found;
    }

    /// Without a given width the outer layers may be ghost cells that were never set, so several count.
    void addJumps(double& sum, qint64& count) const {
        const qint64 layers = m_givenGhosts != 0 ? 1 : std::clamp<qint64>(m_face[m_axis] / 8, 1, 4);
        forEachSample(0, [&](const ArrayPoint& point) {
            for (qint64 layer = m_givenGhosts; layer < m_givenGhosts + layers; ++layer) {
                if (const double jump = std::abs(below(point, layer) - above(point, layer));
                    std::isfinite(jump)) {
                    sum += jump;
                    ++count;
                }
            }
        });
    }

    [[nodiscard]] std::pair<RankId, RankId> ranks() const {
        return {m_low.data->rank(), m_high.data->rank()};
    }

  private:
    // Layers count from the end of the slice that lies at the border.
    [[nodiscard]] double below(ArrayPoint point, qint64 layer) const {
        point[m_axis] = m_low.extent[m_axis] - 1 - layer;
        return m_low.data->value(m_low.elementAt(point));
    }
    [[nodiscard]] double above(ArrayPoint point, qint64 layer) const {
        point[m_axis] = layer;
        return m_high.data->value(m_high.elementAt(point));
    }

    /// It leaves out the corners, which many programs do not exchange.
    template <typename Visit>
    void forEachSample(qint64 corner, const Visit& visit) const {
        constexpr qint64 kScatter = 2'654'435'761; // a prime, so that the samples do not fall into one column
        const std::size_t x = (m_axis + 1) % 3;
        const std::size_t y = (m_axis + 2) % 3;
        const auto marginOf = [&](std::size_t side) { return m_face[side] >= 3 * corner ? corner : 0; };
        const qint64 row = m_face[x] - 2 * marginOf(x);
        const qint64 count = row * (m_face[y] - 2 * marginOf(y));
        for (qint64 sample = 0; sample < std::min(count, kSamplesPerBorder); ++sample) {
            const qint64 index = sample * kScatter % count;
            ArrayPoint point{};
            point[x] = marginOf(x) + index % row;
            point[y] = marginOf(y) + index / row;
            visit(point);
        }
    }

    ArrayBlock m_low;
    ArrayBlock m_high;
    std::size_t m_axis;
    qint64 m_givenGhosts;
    ArrayPoint m_face{}; ///< the lengths that both slices have
};

std::vector<BlockBorder> bordersAlong(const WholeArray& whole, std::size_t axis) {
    std::map<ArrayPoint, const ArrayBlock*> byOrigin;
    for (const ArrayBlock& block : whole.blocks) {
        byOrigin[block.origin] = &block;
    }
    std::vector<BlockBorder> borders;
    for (const ArrayBlock& block : whole.blocks) {
        ArrayPoint next = block.origin;
        next[axis] += block.extent[axis];
        if (const auto neighbour = byOrigin.find(next); neighbour != byOrigin.end()) {
            borders.emplace_back(block, *neighbour->second, axis);
        }
    }
    return borders;
}

/// `borders` is a sample of `total` borders.
BorderEvidence evidenceAtWidth(const std::vector<BlockBorder>& borders, std::size_t total, qint64 width,
                               int fewestSamples) {
    BorderEvidence found;
    int samples = 0;
    for (const BlockBorder& border : borders) {
        if (const auto agreement = border.compare(width); agreement.confirms()) {
            ++found.confirmed;
            samples += agreement.equal;
        } else if (agreement.unequal > 0 && !found.unequal) {
            found.unequal = border.ranks();
        }
    }
    found.confirmed =
        samples < fewestSamples ? 0 : int(std::size_t(found.confirmed) * total / borders.size());
    return found;
}

} // namespace

BorderEvidence examineBorders(const WholeArray& whole) {
    // Small integers are often equal by chance.
    const int fewestSamples =
        whole.blocks.front().data->layout().element == ArrayLayout::Element::Real ? 1 : 8;
    BorderEvidence evidence;
    qint64 jumps = 0;
    for (std::size_t axis = 0; axis < whole.dimensions; ++axis) {
        const std::vector<BlockBorder> all = bordersAlong(whole, axis);
        std::vector<BlockBorder> borders;
        for (std::size_t i = 0, count = std::min(all.size(), kBordersPerAxis); i < count; ++i) {
            borders.push_back(all[i * all.size() / count]);
            borders.back().addJumps(evidence.jump, jumps);
        }
        BorderEvidence best;
        for (qint64 width = 1; width <= kWidestGhosts && !borders.empty(); ++width) {
            const BorderEvidence found = evidenceAtWidth(borders, all.size(), width, fewestSamples);
            if (found.confirmed >= best.confirmed) { // a pattern that repeats fits several widths
                best.ghosts[axis] = found.confirmed > best.confirmed ? width : 0;
                best.confirmed = found.confirmed;
                best.unequal = found.unequal;
            }
        }
        if (best.ghosts[axis] != 0) {
            evidence.ghosts[axis] = best.ghosts[axis];
            evidence.confirmed += best.confirmed;
            evidence.unequal = evidence.unequal ? evidence.unequal : best.unequal;
        }
    }
    evidence.jump /= double(std::max<qint64>(jumps, 1));
    return evidence;
}

} // namespace stopline::replay
