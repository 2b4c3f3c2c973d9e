#include "replay/debugger/session/inspect/placement_search.h"

#include <gtest/gtest.h>

#include <numeric>

namespace stopline::replay {
namespace {

using namespace Qt::StringLiterals;

/// A field that is divided among the ranks of a grid. All lists are in storage order.
struct DividedField {
    std::vector<qint64> grid;
    std::vector<qint64> ghosts;
    bool fastestFirst = true; ///< consecutive ranks lie along the fastest subscript
    bool fortran = true;
    bool exchanged = true; ///< otherwise the ghost cells are 0
    qint64 cells = 16;     ///< of a rank along each axis
    std::function<double(int rank, const ArrayPoint&)> value = [](int /*rank*/, const ArrayPoint& at) {
        return std::sin(double(at[0]) / 17) + std::cos(double(at[1]) / 13) + double(at[2]) / 19;
    };

    [[nodiscard]] int ranks() const {
        return int(std::reduce(grid.begin(), grid.end(), 1LL, std::multiplies()));
    }

    [[nodiscard]] std::shared_ptr<const ArrayData> sliceOf(int rank) const {
        ArrayLayout layout;
        layout.fortran = fortran;
        layout.blocks = {0x1000};
        ArrayPoint origin{};
        qint64 rest = rank;
        for (std::size_t turn = 0; turn < grid.size(); ++turn) {
            const std::size_t axis = fastestFirst ? turn : grid.size() - 1 - turn;
            origin[axis] = rest % grid[axis] * cells;
            rest /= grid[axis];
            layout.axes << ArrayLayout::Axis{fortran ? 1 - ghosts[turn] : 0, cells + 2 * ghosts[turn]};
        }
        const auto data = std::make_shared<ArrayData>(RankId{rank}, layout);
        for (qint64 i = 0; i < layout.count(); ++i) {
            ArrayPoint at = origin;
            bool isGhost = false;
            rest = i;
            for (std::size_t axis = 0; axis < grid.size(); ++axis) {
                const qint64 local = rest % (cells + 2 * ghosts[axis]) - ghosts[axis];
                rest /= cells + 2 * ghosts[axis];
                at[axis] += local;
                isGhost = isGhost || local < 0 || local >= cells;
            }
            data->append(
                std::bit_cast<std::array<char, 8>>(isGhost && !exchanged ? 0 : value(rank, at)).data(), 1);
        }
        return data;
    }

    /// The shape, the placement and the doubts.
    [[nodiscard]] std::string fitted(const std::vector<qint64>& cartesian,
                                     const PlacementRequest& request = {}) const {
        Arrays arrays;
        PlacementFacts facts;
        for (int rank = 0; rank < ranks(); ++rank) {
            arrays << sliceOf(rank);
            facts.ranks << RankId{rank};
        }
        if (!cartesian.empty()) {
            facts.cartesian = {cartesian, facts.ranks, u"communicator 2"_s};
        }
        const WholeArrayPtr whole = fitArrays(arrays, request, facts).value();
        return (QStringList{whole->shapeText(whole->origin, whole->extent), whole->placement} + whole->doubts)
            .join(u' ')
            .toStdString();
    }
};

TEST(PlacementSearch, GhostCellsTurnACartesianGrid) {
    EXPECT_EQ((DividedField{{2, 2}, {2, 2}}.fitted({2, 2})),
              "(1:32,1:32) grid 2x2, ghost 2 (found from the values)");
    EXPECT_EQ((DividedField{{2, 2}, {2, 2}, false}.fitted({2, 2})),
              "(1:32,1:32) grid 2x2 of communicator 2, ghost 2 (found from the values)");
    EXPECT_EQ((DividedField{{2, 3, 1}, {1, 1, 1}, false}.fitted({2, 3})),
              "(1:32,1:48,1:16) grid 2x3x1, transposed, ghost 1 (found from the values)");
}

TEST(PlacementSearch, GhostCellsGiveAGridWithoutACommunicator) {
    EXPECT_EQ((DividedField{{3, 2, 1}, {2, 2, 0}, true, false}.fitted({})),
              "[0:16][0:32][0:48] grid 1x2x3, ghost 0,2,2 (found from the values)");
    EXPECT_EQ((DividedField{{1, 4}, {0, 1}, true, false}.fitted({})),
              "[0:64][0:16] in the order of the ranks, ghost 1,0 (found from the values)");
}

TEST(PlacementSearch, SmoothValuesTurnAGridWithoutGhostCells) {
    EXPECT_EQ((DividedField{{2, 2}, {0, 0}}.fitted({2, 2})), "(1:32,1:32) grid 2x2 (found from the values)");
    EXPECT_EQ((DividedField{{2, 2}, {0, 0}, false}.fitted({2, 2})), "(1:32,1:32) grid 2x2 of communicator 2");
    EXPECT_EQ(
        (DividedField{{2, 2}, {1, 1}, true, true, false, 32}.fitted({2, 2})),
        "(1:68,1:68) grid 2x2 (found from the values) A subscript begins at 0. Give a ghost width if the "
        "blocks have ghost cells.");
}

TEST(PlacementSearch, DoubtsAGridThatTheValuesDoNotShow) {
    DividedField field{{2, 2}, {0, 0}};
    for (const double constant : {1.0, double(NAN)}) {
        field.value = [constant](int /*rank*/, const ArrayPoint& /*at*/) { return constant; };
        EXPECT_EQ(field.fitted({2, 2}),
                  "(1:32,1:32) grid 2x2 of communicator 2 The values do not show which subscripts this grid "
                  "divides, so the blocks may be misplaced. Give a grid or offsets.");
    }
    field.value = [](int /*rank*/, const ArrayPoint& at) { return double((at[0] + at[1]) % 2); };
    EXPECT_EQ(field.fitted({}, {u"2x2"_s, {}, {}}), "(1:32,1:32) grid 2x2") << "a pattern is no ghost layer";
}

TEST(PlacementSearch, KeepsWhatTheUserGivesAndNamesContradictions) {
    DividedField field{{2, 2}, {2, 2}};
    EXPECT_EQ(field.fitted({}, {u"2x2"_s, {}, u"2"_s, true}),
              "(1:32,1:32) grid 2x2, transposed The ghost cells show another layout: grid 2x2.");
    EXPECT_EQ(field.fitted({}, {u"2x2"_s, {}, u"1"_s}),
              "(1:36,1:36) grid 2x2 The values show the ghost width 2.");
    EXPECT_EQ(field.fitted({}, {u"2x2"_s, {}, u"0"_s}), "(1:40,1:40) grid 2x2");
    field.value = [sound = field.value](int rank, const ArrayPoint& at) {
        return rank == 3 && at[0] < 16 ? -1 : sound(rank, at);
    };
    EXPECT_EQ(
        field.fitted({}, {u"2x2"_s, {}, u"2"_s}),
        "(1:32,1:32) grid 2x2 The ghost cells between ranks 2 and 3 differ from the neighbour's cells. They "
        "are out of date, or these ranks are no neighbours.");
}

} // namespace
} // namespace stopline::replay
