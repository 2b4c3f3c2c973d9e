#include "replay/debugger/session/inspect/array_placement.h"

#include <gtest/gtest.h>

namespace stopline::replay {
namespace {

using namespace Qt::StringLiterals;

/// The lengths are in storage order. Element i has the value 100 * rank + i.
std::shared_ptr<const ArrayData> numberedSlice(int rank, const QVector<qint64>& lengths, bool fortran,
                                               qint64 nanAt = -1) {
    ArrayLayout layout;
    layout.fortran = fortran;
    layout.blocks = {0x1000};
    for (const qint64 length : lengths) {
        layout.axes << ArrayLayout::Axis{.length = length};
    }
    const auto data = std::make_shared<ArrayData>(RankId{rank}, layout);
    for (qint64 i = 0; i < layout.count(); ++i) {
        const auto bytes =
            std::bit_cast<std::array<char, 8>>(i == nanAt ? double(NAN) : double(100LL * rank + i));
        data->append(bytes.data(), 1);
    }
    return data;
}

PlacementFacts factsOfRanks(int count) {
    PlacementFacts facts;
    for (int rank = 0; rank < count; ++rank) {
        facts.ranks << RankId{rank};
    }
    return facts;
}

/// The blocks and the doubts, or the error.
std::string placedBlocks(const Arrays& arrays, const PlacementRequest& request, const PlacementFacts& facts) {
    const auto whole = placeArrays(arrays, request, facts);
    if (!whole) {
        return whole.error().text.toStdString();
    }
    QStringList parts;
    for (const ArrayBlock& block : whole.value()->blocks) {
        parts << whole.value()->shapeText(block.origin, block.extent);
    }
    return (parts + whole.value()->doubts).join(u' ').toStdString();
}

Arrays equalSlices(int ranks, const QVector<qint64>& lengths, bool fortran) {
    Arrays arrays;
    for (int rank = 0; rank < ranks; ++rank) {
        arrays << numberedSlice(rank, lengths, fortran);
    }
    return arrays;
}

TEST(WholeArray, FollowsACartesianCommunicator) {
    PlacementFacts facts = factsOfRanks(4);
    facts.cartesian = {{2, 2}, {RankId{0}, RankId{1}, RankId{3}, RankId{2}}, u"communicator 2"_s};
    EXPECT_EQ(placedBlocks(equalSlices(4, {3, 2}, false), {}, facts),
              "[0:2][0:3] [0:2][3:6] [2:4][3:6] [2:4][0:3]");
    EXPECT_EQ(placedBlocks(equalSlices(4, {3, 2}, true), {}, facts),
              "(1:3,1:2) (1:3,3:4) (4:6,3:4) (4:6,1:2)");
    facts = factsOfRanks(2);
    facts.cartesian = {{2, 1}, facts.ranks, {}};
    EXPECT_EQ(placedBlocks(equalSlices(2, {3, 2, 2}, true), {}, facts), "(1:3,1:2,1:2) (1:3,3:4,1:2)");
    EXPECT_EQ(placedBlocks(equalSlices(2, {3, 2}, true), {{}, {}, {}, true}, facts), "(1:3,1:2) (1:3,3:4)");
}

TEST(WholeArray, NumbersAGivenGridAlongTheFastestSubscript) {
    const Arrays arrays = equalSlices(4, {5, 4}, true);
    EXPECT_EQ(placedBlocks(arrays, {u"2x2"_s, {}, u"1"_s}, factsOfRanks(4)),
              "(1:3,1:2) (4:6,1:2) (1:3,3:4) (4:6,3:4)");
    EXPECT_EQ(placedBlocks(arrays, {u"2x2"_s, {}, u"1,0"_s, true}, factsOfRanks(4)),
              "(1:3,1:4) (1:3,5:8) (4:6,1:4) (4:6,5:8)");
    EXPECT_EQ(placedBlocks({arrays[0], arrays[2]}, {u"3x1"_s, {}, {}}, factsOfRanks(3)),
              "(1:5,1:4) (11:15,1:4)")
        << "a hole";
}

TEST(WholeArray, NamesAWrongPlacement) {
    const Arrays arrays{numberedSlice(0, {4, 2}, false), numberedSlice(1, {3, 2}, false)};
    PlacementFacts facts = factsOfRanks(2);
    EXPECT_EQ(placedBlocks(arrays, {u"1x2"_s, {}, {}}, facts), "[0:2][0:4] [0:2][4:7]");
    EXPECT_EQ(placedBlocks(arrays, {u"2x1"_s, {}, {}}, facts),
              "[0:2][0:4] [2:4][0:3] The blocks do not fit this grid. Transpose it, or give another grid or "
              "offsets.");
    EXPECT_EQ(placedBlocks(arrays, {u"2x2"_s, {}, {}}, facts), "The grid must have 2 ranks, as in 2x1.");
    EXPECT_EQ(placedBlocks(arrays, {u"1x2"_s, {}, u"1"_s}, facts),
              "The ghost cells cover all of [0:2][0:4] on rank 0. Give a smaller width.");
    facts.offsets = {{RankId{0}, {0, -1}}, {RankId{1}, {0, 2}}};
    EXPECT_EQ(
        placedBlocks(arrays, {{}, u"0, left"_s, {}}, facts),
        "[0:2][-1:3] [0:2][2:5] The blocks of ranks 0 and 1 overlap. Check the offsets and the ghost width.");
}

TEST(WholeArray, ReadsTheClausesOfACommand) {
    QString text = u"grid[0:n + ghost - 1] offset lo(1, 2) + offset, grid ghost 1,2 transposed"_s;
    const PlacementRequest request = PlacementRequest::take(text);
    EXPECT_EQ(text, u"grid[0:n + ghost - 1]");
    EXPECT_EQ(request.offsets, u"lo(1, 2) + offset, grid");
    EXPECT_EQ(request.ghosts, u"1,2");
    EXPECT_TRUE(request.transposed && request.grid.isEmpty());
}

TEST(WholeArray, KeepsOneNanInAReducedPlane) {
    const Arrays arrays{numberedSlice(0, {900, 3, 2}, true),
                        numberedSlice(1, {900, 3, 2}, true, 900 * 4 + 451)};
    ArrayScan scan(placeArrays(arrays, {u"1x2x1"_s, {}, {}}, factsOfRanks(2)).value(),
                   ArrayScan::Plane{2, 2});
    while (!scan.advance(Deadline(std::chrono::milliseconds(0)))) {
    }
    EXPECT_EQ(scan.statisticsText().section(u", mean"_s, 0, 0),
              u"5400 values, min 2700 at (1,1,2), max 5499 at (900,6,2)");
    EXPECT_TRUE(scan.statisticsText().endsWith(u"1 NaN or infinite (first at (452,5,2) on rank 1)"));
    EXPECT_EQ(scan.cells(0), 300);
    EXPECT_EQ(scan.cell(150, 4).element(), 900 * 4 + 451);
    EXPECT_EQ(scan.cell(0, 0).value, 2702);
}

} // namespace
} // namespace stopline::replay
