#include "replay/debugger/session/inspect/array_data.h"
#include "replay/debugger/session/inspect/rank_values.h"
#include "replay/debugger/session/inspect/stack_tree.h"

#include <QFile>
#include <QTemporaryDir>

#include <gtest/gtest.h>
#include <random>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

std::string marksOf(const QString& values) {
    QVector<RankAnswer> answers;
    for (const QString& value : values.split(u' ')) {
        answers.append({RankId(int(answers.size())), value});
    }
    QStringList marks;
    for (const AnswerGroup& group : groupAnswers(answers)) {
        if (!group.mark().isEmpty()) {
            marks << ranksText(group.ranks) + u' ' + group.mark();
        }
    }
    return marks.join(u", ").toStdString();
}

TEST(RankValues, MarksOnlyWhatStandsOut) {
    EXPECT_EQ(marksOf(u"0 1 2 3 4 5"_s), "");
    EXPECT_EQ(marksOf(u"16 16 16 15 15"_s), "");
    EXPECT_EQ(marksOf(u"1 1000"_s), "");
    EXPECT_EQ(marksOf(u"true true false true"_s), "2 outlier");
    EXPECT_EQ(marksOf(u"1.1 0.9 1 1e9 -nan(0x8) -inf"_s), "3 outlier, 4 NaN, 5 infinite");
}

TEST(RankValues, LargeIntegersKeepTheirOrder) {
    EXPECT_LT(numberIn(u"18446744073709551614"_s), numberIn(u"18446744073709551615"_s));
    EXPECT_EQ(numberIn(u"65 'A'"_s), 65);
    EXPECT_FALSE(numberIn(u"0x10"_s));
}

TEST(StackTree, FoldsLibrariesAndCountsThreads) {
    const mi::Frame user{2, 0, u"solve"_s, u"a.f"_s, {}, {}, 7};
    const auto library = [](const QString& name) {
        return mi::Frame{0, 0, name, {}, {}, u"/lib/libmpi.so"_s};
    };
    const StackNode tree =
        mergeStacks({{RankId(0), 1, {library(u"poll"_s), library(u"pmpi_recv__"_s), user}, {}},
                     {RankId(0), 2, {user, library(u"clone"_s)}, {}},
                     {RankId(1), 0, {}, u"running"_s},
                     {RankId(2), 1, {library(u"PMPI_Recv"_s), user}, {}}});
    EXPECT_EQ(stackTreeLines(tree).join(u'|').toStdString(),
              "[0,2 (3 threads)] solve a.f:7|  [0,2] MPI_Recv|[1] (running)");
}

TEST(StackTree, StartsAtTheFortranProgram) {
    const auto frame = [](const QString& name) { return mi::Frame{0, 0, name, u"a.f90"_s, {}, {}, 7}; };
    const StackNode tree =
        mergeStacks({{RankId(0), 1, {frame(u"heat"_s)}, {}},
                     {RankId(1), 1, {frame(u"heat"_s), frame(u"main"_s), frame(u"_start"_s)}, {}}});
    EXPECT_EQ(stackTreeLines(tree).join(u'|').toStdString(), "[0,1] heat a.f90:7");
}

TEST(ArrayData, OverviewsKeepEverySpike) {
    std::mt19937 random(1); // NOLINT(bugprone-random-generator-seed): the test must repeat
    for (int round = 0; round < 20; ++round) {
        const auto columns = qint64(2 + random() % 400);
        ArrayLayout layout;
        layout.axes = {{0, columns, 1, 8}, {0, qint64(1 + random() % 300), 1, 8 * columns}};
        std::vector<double> values(std::size_t(layout.count()));
        const auto spike = qint64(random() % values.size());
        values[std::size_t(spike)] = 5;
        ArrayData data(RankId(0), layout);
        while (data.count() < layout.count()) {
            data.append(reinterpret_cast<const char*>(values.data() + data.count()),
                        std::min(qint64(random() % 999), layout.count() - data.count()));
        }
        const ArrayOverview& grid = data.grid();
        const qint64 cell =
            spike / columns / grid.rowsPerCell * grid.width + spike % columns / grid.columnsPerCell;
        EXPECT_EQ(grid.cells.at(std::size_t(cell)).high, 5);
        EXPECT_EQ(std::ranges::count(grid.cells, 0.0, &ValueRange::high), std::ssize(grid.cells) - 1);
        EXPECT_EQ(data.line().cells.at(std::size_t(spike / data.line().columnsPerCell)).high, 5);
    }
}

TEST(ArrayData, CancelledExportKeepsTheOldFile) {
    ArrayLayout layout;
    layout.axes = {{-3, 1, 1, 8}};
    layout.element = ArrayLayout::Element::Signed;
    const qint64 value = -9007199254740993;
    const auto data = std::make_shared<ArrayData>(RankId(1), layout);
    data->append(reinterpret_cast<const char*>(&value), 1);
    const QTemporaryDir folder;
    QFile file(folder.filePath(u"a.csv"_s));
    EXPECT_TRUE(writeCsv({data}, file.fileName(), [](int) { return true; }));
    EXPECT_FALSE(writeCsv({data, data}, file.fileName(), [](int) { return false; }));
    ASSERT_TRUE(file.open(QIODevice::ReadOnly));
    EXPECT_EQ(file.readAll().toStdString(), "rank,index1,value\n1,-3,-9007199254740993\n");
}

} // namespace

} // namespace stopline::replay
