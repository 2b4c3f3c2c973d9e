// The diagram of a large job, in which ranks that behave alike share a row.
#include "tests/gui/suite.h"
#include "tests/gui/viewer/widget_fixture.h"
#include "tests/unit/viewer/support/stuck_ring.h"

#include <QSignalSpy>
#include <QToolTip>

#include <set>

using namespace stopline;
using namespace stopline::viewer;
using namespace stopline::viewer::test;
using namespace Qt::StringLiterals;

class DiagramFoldsTest : public QObject {
    Q_OBJECT

    [[nodiscard]] DiagramWidget& widget() const { return m_fixture->widget; }
    [[nodiscard]] bool settles() const {
        return QTest::qWaitFor([this] { return !widget().busy(); });
    }
    [[nodiscard]] QList<int> drawnRows() const {
        QList<int> ranks;
        for (const RowMarks& row : widget().geometry().rows) {
            ranks << row.row;
        }
        return ranks;
    }
    [[nodiscard]] QPoint labelOf(int rank) const {
        return {30, widget().plotRect().top() + widget().geometry().layout.centre(rank)};
    }

    std::unique_ptr<WidgetFixture> m_fixture;

  private slots:
    void init() {
        m_fixture = std::make_unique<WidgetFixture>(stuckRing(100, 77, 20));
        QVERIFY(m_fixture->ready());
        widget().setFoldsRanks(true);
        widget().setRowStates(pausedRows(m_fixture->timeline()));
        widget().setFocusRank(RankId{0});
        QVERIFY(settles());
    }
    void cleanup() {
        QToolTip::hideText();
        m_fixture.reset();
    }

    void everyRowIsPaintedInItsPlace() {
        QCOMPARE(drawnRows(), QList({77, 20, 76, 78, 0, 1}));
        const QImage plot = m_fixture->plot();
        for (const int rank : drawnRows()) {
            const Box* init = m_fixture->boxOf(Story::ref(rank, 0));
            QVERIFY(init != nullptr);
            QCOMPARE(plot.pixelColor(init->x1 - 8, init->y0 + 3), m_fixture->colours().style(init->style));
        }
    }

    void messagesRunBetweenTheFacingEdgesOfOwnRows() {
        const Geometry& geometry = widget().geometry();
        const BarLane lane = geometry.layout.lane();
        std::set<std::pair<int, int>> pairs;
        for (const MessageLine& line : geometry.messages) {
            const replay::Message message = m_fixture->timeline().messages()[line.message];
            pairs.emplace(message.sender.value(), message.receiver.value());
            const bool goesUp = message.sender == RankId{76};
            QCOMPARE(line.from.y(),
                     geometry.layout.top(message.sender.value()) + (goesUp ? lane.top : lane.bottom));
        }
        // The message from rank 0 to rank 1 would seem to go to all folded ranks.
        QCOMPARE(pairs, (std::set<std::pair<int, int>>{{76, 77}, {77, 78}}));
        QCOMPARE(geometry.pending.size(), 1U);
    }

    void aClickOnTheLabelUnfoldsAndFolds() {
        QSignalSpy focused(&widget(), &DiagramWidget::focusRequested);
        QTest::mouseClick(&widget(), Qt::LeftButton, {}, labelOf(1));
        QCOMPARE(drawnRows().first(8), QList({77, 20, 76, 78, 0, 1, 2, 3}));
        QCOMPARE(widget().geometry().layout.shownRows(), 100);
        QCOMPARE(widget().geometry().layout.level(), RowLevel::Full);
        QTest::mouseClick(&widget(), Qt::LeftButton, {}, labelOf(1));
        QCOMPARE(drawnRows(), QList({77, 20, 76, 78, 0, 1}));
        QCOMPARE(focused.size(), 0);
        QTest::mouseClick(&widget(), Qt::LeftButton, {}, labelOf(77));
        QCOMPARE(focused.size(), 1);
        QCOMPARE(focused.first().first().value<RankId>(), RankId{77});
    }

    void theTooltipSaysWhatWasCompared() {
        QHelpEvent help(QEvent::ToolTip, labelOf(1), widget().mapToGlobal(labelOf(1)));
        QApplication::sendEvent(&widget(), &help);
        QCOMPARE(
            QToolTip::text(),
            u"95 ranks: 1-19,21-75,79-99\nThey have the same state, event number and last 16 MPI calls.\n"
            u"The row shows rank 1. The times, arguments and other calls of the rest can differ.\n"
            u"Click to unfold them."_s);
    }

    void aSelectedCallGetsARowThatStays() {
        widget().select(Story::ref(40, 1));
        QCOMPARE(drawnRows(), QList({77, 20, 76, 78, 0, 40, 1}));
        QTest::mouseClick(&widget(), Qt::LeftButton, {}, m_fixture->centreOf(Story::ref(1, 0)));
        QCOMPARE(widget().selection(), Story::ref(1, 0));
        QCOMPARE(drawnRows(), QList({77, 20, 76, 78, 0, 40, 1}));
    }

    void theArrowKeysFollowTheRows() {
        widget().select(Story::ref(77, 0));
        QTest::keyClick(&widget(), Qt::Key_Down);
        QCOMPARE(widget().selection(), Story::ref(20, 0));
        QTest::keyClick(&widget(), Qt::Key_Up);
        QTest::keyClick(&widget(), Qt::Key_Up);
        QCOMPARE(widget().selection(), Story::ref(77, 0));
    }

    void theStoplineCoversTheHiddenRanks() {
        replay::Line line{replay::Cut(100, {EventIndex{4}}), {}};
        line.cut[50] = {EventIndex{2}};
        line.cut[60] = {EventIndex{9}, true};
        widget().setAxis(Axis::Events);
        widget().setStopline(line);
        const Geometry& geometry = widget().geometry();
        const std::vector<LineStep>& steps = geometry.lines.at(0).steps;
        QCOMPARE(steps.size(), 6U);
        QVERIFY(std::ranges::is_sorted(steps, {}, &LineStep::y0));
        QVERIFY(!steps.front().band && !steps.front().hollow);
        QVERIFY(steps.back().hollow);
        QCOMPARE(steps.back().band.value().first, std::floor(geometry.view.toPixel(2 * kUnitsPerEvent)));
        QCOMPARE(steps.back().band.value().second,
                 std::floor(geometry.view.toPixel(19 * kUnitsPerEvent / 2)));
    }

    void aRangeCoversAllRanks() {
        const QPoint from = m_fixture->centreOf(Story::ref(77, 0));
        QTest::mousePress(&widget(), Qt::LeftButton, {}, from);
        QTest::mouseMove(&widget(), from + QPoint(200, 0));
        QTest::mouseRelease(&widget(), Qt::LeftButton, {}, from + QPoint(200, 0));
        QVERIFY(widget().rangeText().endsWith(u" on ranks 0-99"));
    }

    void aFilterOrTheMenuShowsPlainRows() {
        widget().setFilter({.ranks = {RankId{3}, RankId{77}}});
        QCOMPARE(drawnRows(), QList({3, 77}));
        widget().setFilter({});
        QCOMPARE(drawnRows(), QList({77, 20, 76, 78, 0, 1}));
        widget().setFoldsRanks(false);
        QCOMPARE(drawnRows().first(3), QList({0, 1, 2}));
        QCOMPARE(widget().foldedRows(), nullptr);
    }

    void aSmallerJobReplacesTheFoldedOne() {
        Story small = haloStory(4, 2);
        widget().setTimeline(&small.timeline());
        QCOMPARE(drawnRows(), QList({0, 1, 2, 3}));
        widget().setRowStates(pausedRows(small.timeline()));
        QCOMPARE(widget().foldedRows(), nullptr);
        widget().setTimeline(nullptr);
    }
};

STOPLINE_SUITE(DiagramFoldsTest) // NOLINT(bugprone-throwing-static-initialization): the factory runs later
#include "diagram_folds_test.moc"
