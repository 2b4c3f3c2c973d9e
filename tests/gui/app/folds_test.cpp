// The window of a large job, in which ranks that behave alike share a tile and a row.
#include "app/panels/diagram/diagram_pane.h"
#include "tests/gui/app/window_fixture.h"
#include "tests/gui/suite.h"
#include "tests/unit/viewer/support/stuck_ring.h"
#include "viewer/geometry/geometry.h"
#include "viewer/widget/diagram_widget.h"

using namespace Qt::StringLiterals;

class FoldsTest : public WindowFixture {
    Q_OBJECT

    /// Rank 255 of 256 waits for rank 20, and the others wait in a barrier.
    void openStuckRing() {
        open();
        Scripted& script = scriptOf(*m_session);
        standAt(*m_session, m_source, std::vector(256, 10));
        script.timeline = viewer::test::stuckRing(256, 255, 20).take();
        for (RankView& view : script.ranks) {
            view.place = {script.timeline->lastEvent(view.rank), true};
            view.insideMpi = true;
            view.callName = view.rank == RankId{255} ? u"MPI_Recv"_s : u"MPI_Barrier"_s;
        }
        emit m_session->timelineReplaced();
        emit m_session->ranksChanged();
        emit m_session->verbsChanged();
        emit m_session->stopped();
        QTRY_COMPARE(tiles(), "odd 255, partner 20, partner 254, partner 0, folded 1 (252)");
    }
    [[nodiscard]] viewer::DiagramWidget* diagram() const { return m_window->diagramPane()->diagram(); }
    [[nodiscard]] RankStrip* strip() const { return m_window->rankStrip(); }
    [[nodiscard]] std::string tiles() const {
        return strip()->content().folds ? viewer::test::rowsText(*strip()->content().folds) : "";
    }
    void click(int rank, Qt::KeyboardModifiers modifiers = {}) {
        QTest::mouseClick(strip(), Qt::LeftButton, modifiers, strip()->tileRect(rank).center());
    }

  private slots:
    void theOddRankIsOneClickAway() {
        openStuckRing();
        QCOMPARE(strip()->heading(), u"256 ranks:  255 paused in MPI_Barrier   1 paused in MPI_Recv"_s);
        QCOMPARE(diagram()->geometry().layout.rowIn(0), 255);
        QCOMPARE(strip()->tileRect(100), strip()->tileRect(1));
        QVERIFY(strip()->tileRect(255).right() < strip()->tileRect(20).left());
        click(255);
        QCOMPARE(m_session->shownRank(), RankId{255});
    }

    void aTileUnfoldsWithItsRow() {
        openStuckRing();
        click(100);
        QTRY_COMPARE(tiles(), "odd 255, partner 20, partner 254, partner 0, unfolded 1 (252)");
        QCOMPARE(m_session->shownRank(), RankId{0});
        QCOMPARE(diagram()->geometry().layout.shownRows(), 256);
        int omitted = 0;
        for (int rank = 0; rank < 256; ++rank) {
            omitted += strip()->tileRect(rank).isNull() ? 1 : 0;
        }
        QVERIFY(strip()->heading().startsWith(u"256 ranks (%1 only in the diagram):"_s.arg(omitted)));
        click(5);
        QCOMPARE(m_session->shownRank(), RankId{5});
        click(1);
        QTRY_COMPARE(tiles(), "odd 255, partner 20, partner 254, partner 0, 5, folded 1 (251)");
    }

    void aTileGivesItsRanksTheFocus() {
        openStuckRing();
        click(100, Qt::ControlModifier);
        QCOMPARE(m_session->focus().group.size(), 252);
        QVERIFY(!m_session->focus().contains(RankId{255}));
    }

    void aFoldedRowSetsTheStoplineOfAllRanks() {
        openStuckRing();
        const CallRef reduction{RankId{1}, CallIndex{4}};
        diagram()->setAxis(viewer::Axis::Events);
        const auto& boxes = diagram()->geometry().boxes;
        const auto box = std::ranges::find(
            boxes, std::pair(1, 4U), [](const viewer::Box& one) { return std::pair(one.row, one.call); });
        QVERIFY(box != boxes.end());
        const QPoint at = diagram()->plotRect().topLeft() + QPoint(box->x0 + box->x1, box->y0 + box->y1) / 2;
        QTest::mouseClick(diagram(), Qt::LeftButton, {}, at);
        QCOMPARE(diagram()->selection(), reduction);
        QTRY_VERIFY(m_session->stopline());
        QVERIFY(m_session->stopline()->cut == Cut(256, Place{EventIndex{9}}));
        QTest::mouseDClick(diagram(), Qt::LeftButton, {}, at);
        QTRY_COMPARE(calls().count(u"go"_s), 1);
        QCOMPARE(m_session->shownRank(), RankId{1});
    }
};

STOPLINE_SUITE(FoldsTest) // NOLINT(bugprone-throwing-static-initialization): the factory runs later
#include "folds_test.moc"
