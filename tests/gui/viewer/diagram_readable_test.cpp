// Logical time, the view after a stop, crowded marks, the filter, chains and export.
#include "replay/model/summaries/iterations.h"
#include "tests/gui/suite.h"
#include "tests/gui/viewer/widget_fixture.h"

#include <QSignalSpy>
#include <QTemporaryDir>

using namespace stopline;
using namespace stopline::viewer;
using namespace stopline::viewer::test;
using namespace Qt::StringLiterals;

class DiagramReadableTest : public QObject {
    Q_OBJECT

    static auto boxesOf(const DiagramWidget& widget, int row) {
        return std::ranges::count(widget.geometry().boxes, row, &Box::row);
    }

  private slots:
    void arrowsPointForwardInLogicalTime() {
        WidgetFixture f(hangStory(4, 6, 3));
        QTest::keyClick(&f.widget, Qt::Key_T, Qt::ShiftModifier);
        const Geometry& g = f.widget.geometry();
        QCOMPARE(g.axis, Axis::Logical);
        QCOMPARE(g.messages.size(), 9U);
        QCOMPARE(g.pending.size(), 4U);
        for (const auto* lines : {&g.messages, &g.pending}) {
            QVERIFY(std::ranges::all_of(*lines,
                                        [](const MessageLine& line) { return line.from.x() < line.to.x(); }));
        }
    }

    void aLongRunIsPreparedBetweenFrames() {
        WidgetFixture f(haloStory(8, 8000));
        f.widget.setAxis(Axis::Logical);
        QVERIFY(f.widget.busy());
        QCOMPARE(f.widget.geometry().axis, Axis::Time);
        QTest::keyClick(&f.widget, Qt::Key_Escape);
        QCOMPARE(f.widget.axis(), Axis::Time);
        f.widget.setAxis(Axis::Logical);
        QTRY_VERIFY_WITH_TIMEOUT(!f.widget.busy(), 60'000);
        QCOMPARE(f.widget.geometry().axis, Axis::Logical);
        QCOMPARE(f.widget.geometry().shares.size(), 8U);
        QVERIFY(std::ranges::none_of(f.widget.geometry().shares, &ShareRow::draft));
    }

    void theRecentViewFollowsThePlaces() {
        WidgetFixture f(haloStory(4, 1000));
        f.widget.setAxis(Axis::Logical);
        f.widget.fitRecent();
        QCOMPARE(boxesOf(f.widget, 0), 37);
        QVERIFY(f.boxOf(Story::ref(0, 4000)) != nullptr);
        std::vector<RowState> rows(4);
        for (RowState& row : rows) {
            row.place.event = EventIndex{2001};
        }
        f.widget.setRowStates(rows);
        QVERIFY(f.boxOf(Story::ref(0, 1000)) != nullptr);
        QVERIFY(!f.widget.viewChosen());
        f.widget.zoomBy(2);
        QVERIFY(f.widget.viewChosen());
    }

    void aFinishedRunShowsItsLastSteps() {
        constexpr std::uint32_t kSteps = 50;
        constexpr std::uint32_t kCallsOfStep = 20;
        constexpr std::uint32_t kCallsForResults = 100;
        Story story(1);
        TimeNs now = 0;
        story.init(0, now, now + 500);
        std::vector<std::uint32_t> starts;
        for (std::uint32_t call = 0; call < kSteps * kCallsOfStep + kCallsForResults; ++call) {
            now += 1000;
            story.collective(0, trace::FunctionId::Barrier, kNoPeer, now, now + 500);
            if (call % kCallsOfStep == 0 && starts.size() < kSteps) {
                starts.push_back(call + 1);
            }
        }
        story.finalize(0, now + 1000, now + 1500);
        WidgetFixture f(std::move(story));
        std::vector<RowState> rows(1);
        rows[0].place.event = f.timeline().lastEvent(RankId{0});
        f.widget.setRowStates(rows);
        f.widget.fitRecent();
        f.widget.setIterations(std::make_shared<replay::Iterations>(
            f.timeline(), RankId{0}, starts, kSteps * kCallsOfStep + 1, std::vector<std::int64_t>(kSteps)));
        const auto shownSteps = [&] {
            return std::ranges::count_if(starts,
                                         [&](auto call) { return f.boxOf(Story::ref(0, call)) != nullptr; });
        };
        QCOMPARE(shownSteps(), 3);
        QVERIFY(f.boxOf(Story::ref(0, kSteps * kCallsOfStep)) != nullptr);
        rows[0].place.event = EventIndex{101}; // in the past, the view follows the rank
        f.widget.setRowStates(rows);
        QVERIFY(f.boxOf(Story::ref(0, 50)) != nullptr);
    }

    void aHangAfterASlowStartEndsInView() {
        Story story(2);
        for (const int rank : {0, 1}) {
            story.init(rank, 0, 1'000'000);
            story.recvOpen(rank, 1 - rank, 0, 1'010'000);
        }
        WidgetFixture f(std::move(story));
        QVERIFY(f.widget.geometry().rows[0].lastX < f.widget.geometry().view.width);
    }

    void crowdedMarksAreDropped() {
        WidgetFixture f(haloStory(4, 90));
        QVERIFY(f.widget.geometry().shares.empty());
        QVERIFY(f.widget.geometry().spines.empty());
        QVERIFY(f.widget.geometry().ticks.empty());
        f.widget.zoomBy(10);
        QVERIFY(f.widget.geometry().spines.size() >= 9);
        QVERIFY(!f.widget.geometry().ticks.empty());
    }

    void theFilterHidesRowsAndMessages() {
        WidgetFixture f(hangStory(4, 6, 3));
        f.widget.setFilter({.tag = 1, .ranks = {RankId{0}, RankId{3}}});
        const Geometry& g = f.widget.geometry();
        QCOMPARE(g.rows.size(), 2U);
        QCOMPARE(g.rows[1].top, g.layout.rowHeight);
        QCOMPARE(g.messages.size(), 1U);
        QVERIFY(g.pending.empty());
        QVERIFY(f.boxOf(Story::ref(3, 1))->dimmed && !f.boxOf(Story::ref(3, 2))->dimmed);
        QTest::mouseClick(&f.widget, Qt::LeftButton, {}, f.centreOf(Story::ref(3, 2)));
        QVERIFY(f.widget.selection() == Story::ref(3, 2));
        f.widget.setFilter({.ranks = {RankId{9}}});
        QVERIFY(f.widget.geometry().rows.empty());
    }

    void linksAtOnePlaceCanEachBeClicked() {
        WidgetFixture f(hangStory(4, 6, 3));
        f.widget.setChain({{RankId{2}, EventIndex{6}, u"x"_s},
                           {RankId{2}, EventIndex{6}, u"y"_s},
                           {RankId{7}, EventIndex{1}, {}}});
        QSignalSpy activated(&f.widget, &DiagramWidget::chainLinkActivated);
        const QPoint first(f.boxOf(Story::ref(2, 2))->x1, f.widget.geometry().layout.centre(2));
        for (const int link : {0, 1}) {
            QTest::mouseClick(&f.widget, Qt::LeftButton, {},
                              f.widget.plotRect().topLeft() + first - QPoint(22 * link, 0));
            QCOMPARE(activated.value(link), QVariantList{link});
        }
    }

    void svgAndPngShowTheView() {
        WidgetFixture f(hangStory(4, 6, 3));
        f.widget.setChain({{RankId{2}, EventIndex{6}, u"a<b&c"_s}});
        const QTemporaryDir folder;
        const QPoint inSend = f.centreOf(Story::ref(0, 1)) - QPoint(0, 15);
        for (const QString& name : {u"view.svg"_s, u"view.PNG"_s}) {
            QCOMPARE(f.widget.savePicture(folder.filePath(name)), QString());
            const QImage image(folder.filePath(name));
            const double scale = double(image.width()) / f.widget.width();
            QCOMPARE(image.pixel(inSend * scale), f.colours().style(CallStyle::Send).rgb());
        }
        QFile svg(folder.filePath(u"view.svg"_s));
        QVERIFY(svg.open(QIODevice::ReadOnly) && svg.readAll().contains(">a&lt;b&amp;c</text>"));
        QVERIFY(f.widget.savePicture(folder.filePath(u"view.doc"_s)).contains(u"End the name with .svg"));
        QVERIFY(f.widget.savePicture(folder.filePath(u"missing/view.svg"_s)).startsWith(u"Cannot write"));
    }
};

STOPLINE_SUITE(DiagramReadableTest) // NOLINT(bugprone-throwing-static-initialization)
#include "diagram_readable_test.moc"
