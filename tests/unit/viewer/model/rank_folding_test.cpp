#include "viewer/model/rank_folding.h"

#include "tests/unit/viewer/support/stuck_ring.h"
#include "tracelib/reader/start_state.h"

#include <gtest/gtest.h>

namespace stopline::viewer::test {
namespace {

class RankFoldingTest : public testing::Test {
  protected:
    void tell(Story story) {
        m_story = std::move(story);
        m_states = pausedRows(m_story.timeline());
        m_folding.forgetCalls();
    }
    std::string rows() {
        EXPECT_TRUE(m_folding.update(m_story.timeline(), m_states));
        return m_folding.order() ? rowsText(*m_folding.order()) : "not folded";
    }
    [[nodiscard]] const RankKind& lastKind() const { return m_folding.order()->rows().back().alike; }

    Story m_story{1};
    std::vector<RowState> m_states;
    RankFolding m_folding;
};

TEST_F(RankFoldingTest, ASmallJobIsNotFolded) {
    tell(stuckRing(64, 50, 20));
    EXPECT_EQ(rows(), "not folded");
    tell(stuckRing(65, 50, 20));
    EXPECT_EQ(rows(), "odd 50, partner 20, partner 49, partner 51, folded 0 (61)");
}

TEST_F(RankFoldingTest, TheShownRankFollowsTheOddOnes) {
    tell(stuckRing(100, 77, 20));
    m_folding.setShown(RankId{0});
    EXPECT_EQ(rows(), "odd 77, partner 20, partner 76, partner 78, 0, folded 1 (95)");
    EXPECT_EQ(likenessText(lastKind()).toStdString(),
              "95 ranks: 1-19,21-75,79-99\nThey have the same state, event number and last 16 MPI calls.");
    m_folding.setShown(RankId{77});
    EXPECT_EQ(rows(), "odd 77, partner 20, partner 76, partner 78, folded 0 (96)");
}

TEST_F(RankFoldingTest, WithoutOddRanksTheShownOneHasItsPartners) {
    tell(haloStory(100, 2));
    m_folding.setShown(RankId{0});
    EXPECT_EQ(rows(), "0, partner 99, partner 1, folded 2 (97)");
}

TEST_F(RankFoldingTest, ARankInTheSameCallOfAnotherIterationIsOdd) {
    tell(haloStory(100, 8));
    m_states[40].place.event = EventIndex{m_states[40].place.event.value() - 8};
    EXPECT_EQ(rows(), "odd 40, partner 39, partner 41, folded 0 (97)");
}

TEST_F(RankFoldingTest, ManyEventNumbersAreNotCompared) {
    tell(haloStory(100, 20));
    for (std::size_t rank = 0; rank < m_states.size(); ++rank) {
        m_states[rank].place.event = EventIndex{m_states[rank].place.event.value() - 8 * (rank % 12)};
    }
    EXPECT_EQ(rows(), "folded 0 (100)");
    EXPECT_EQ(lastKind().likeness, Likeness::LastCalls);
}

TEST_F(RankFoldingTest, ManyHistoriesAreNotCompared) {
    Story story(100);
    for (int rank = 0; rank < 100; ++rank) {
        story.init(rank, 0, 10);
        for (int i = 0; i < rank % 12; ++i) {
            story.send(rank, kProcNull, 0, 8, 20 + 2 * i, 21 + 2 * i);
        }
        story.collectiveOpen(rank, trace::FunctionId::Barrier, kNoPeer, 100);
    }
    tell(std::move(story));
    EXPECT_EQ(rows(), "folded 0 (100)");
    EXPECT_EQ(lastKind().likeness, Likeness::LastCall);
}

TEST_F(RankFoldingTest, ARankWithFewerLoadedCallsIsNotOdd) {
    Story story(100);
    for (int rank = 0; rank < 100; ++rank) {
        const int missingCalls = rank == 8 ? 10 : 2;
        trace::StartState start;
        start.firstEvent = 2 * missingCalls + 1;
        story.timeline().setStart(RankId{rank}, start);
        for (int i = missingCalls; i < 20; ++i) {
            story.send(rank, kProcNull, 0, 8, 20 + 2 * i, 21 + 2 * i);
        }
        story.collectiveOpen(rank, trace::FunctionId::Barrier, kNoPeer, 100);
    }
    tell(std::move(story));
    EXPECT_EQ(rows(), "folded 0 (100)");
    EXPECT_EQ(likenessText(lastKind()).toStdString(),
              "100 ranks: 0-99\nThey have the same state, event number and last 10 MPI calls.");
}

TEST_F(RankFoldingTest, TheCallsOfRunningRanksAreNotCompared) {
    tell(stuckRing(100, 77, 20));
    for (RowState& state : m_states) {
        state.running = true;
        state.icon = StateIcon::Running;
    }
    EXPECT_EQ(rows(), "folded 0 (100)");
    EXPECT_EQ(likenessText(lastKind()).toStdString(),
              "100 ranks: 0-99\nThey have the same state. Their calls were not compared.");
    for (RowState& state : m_states) {
        state.icon = StateIcon::Deadlocked;
    }
    EXPECT_EQ(rows(), "odd 77, partner 20, partner 76, partner 78, folded 0 (96)");
}

TEST_F(RankFoldingTest, FailedRanksComeFirst) {
    tell(stuckRing(100, 77, 20));
    for (std::size_t rank = 90; rank < 100; ++rank) {
        m_states[rank].icon = StateIcon::Error;
    }
    EXPECT_EQ(rows(), "odd 90, odd 77, partner 20, partner 89, partner 91, partner 76, folded 92 (8), "
                      "folded 0 (86)");
}

TEST_F(RankFoldingTest, BreakpointsInOtherFunctionsDiffer) {
    tell(haloStory(100, 2));
    m_states[5].label = QStringLiteral("solve");
    EXPECT_EQ(rows(), "folded 0 (100)");
    for (RowState& state : m_states) {
        state.mark = StopMark::Breakpoint;
    }
    EXPECT_EQ(rows(), "odd 5, partner 4, partner 6, folded 0 (97)");
}

TEST_F(RankFoldingTest, UnfoldingGivesEachRankARow) {
    tell(stuckRing(100, 77, 20));
    m_folding.setShown(RankId{0});
    rows();
    EXPECT_EQ(m_folding.order()->rowOf(30), nullptr);
    EXPECT_EQ(m_folding.order()->slotOf(30), 5);
    m_folding.toggle(1);
    EXPECT_EQ(rows(), "odd 77, partner 20, partner 76, partner 78, 0, unfolded 1 (95)");
    EXPECT_EQ(m_folding.order()->rows().size(), 100U);
    EXPECT_EQ(m_folding.order()->slotOf(30), 33);
    m_folding.setShown(RankId{30});
    EXPECT_EQ(rows(), "odd 77, partner 20, partner 76, partner 78, unfolded 0 (96)");
    EXPECT_EQ(m_folding.order()->slotOf(30), 33);
    m_folding.toggle(0);
    EXPECT_EQ(rows(), "odd 77, partner 20, partner 76, partner 78, 30, folded 0 (95)");
}

TEST_F(RankFoldingTest, MarkedAndRevealedRanksHaveRows) {
    tell(haloStory(100, 2));
    rows();
    m_folding.setMarked({60, 50, 60, 1000});
    for (const int rank : {10, 11, 12, 13, 14}) {
        m_folding.reveal(rank);
    }
    EXPECT_EQ(rows(), "60, 50, 11, 12, 13, 14, folded 0 (94)");
}

TEST_F(RankFoldingTest, SlicesGiveTheSameRows) {
    tell(stuckRing(100, 77, 20));
    int slices = 1;
    while (!m_folding.update(m_story.timeline(), m_states, replay::Deadline(std::chrono::milliseconds(0)))) {
        ASSERT_EQ(m_folding.order(), nullptr);
        ASSERT_LE(++slices, 101);
    }
    EXPECT_EQ(slices, 101);
    const std::shared_ptr<const RowOrder> sliced = m_folding.order();
    EXPECT_EQ(rows(), "odd 77, partner 20, partner 76, partner 78, folded 0 (96)");
    EXPECT_EQ(m_folding.order(), sliced);
}

} // namespace
} // namespace stopline::viewer::test
