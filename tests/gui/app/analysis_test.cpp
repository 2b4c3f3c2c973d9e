// The analysis bar, the panels about a range, and the views that the window chooses.
#include "app/analysis/call_table.h"
#include "app/analysis/matrix_view.h"
#include "app/panels/diagram/diagram_pane.h"
#include "app/script/text.h"
#include "app/source/source_view.h"
#include "app/window/diagram_tools.h"
#include "tests/gui/app/window_fixture.h"
#include "tests/gui/suite.h"
#include "tests/unit/viewer/support/synthetic.h"
#include "viewer/geometry/geometry.h"
#include "viewer/widget/diagram_widget.h"

#include <QDockWidget>
#include <QLineEdit>
#include <QMenu>
#include <QScrollBar>
#include <QSpinBox>
#include <QStatusBar>
#include <QTreeView>

using namespace Qt::StringLiterals;
using viewer::test::Story;

class AnalysisTest : public WindowFixture {
    Q_OBJECT

    /// 1,000 rounds of 1 µs between two ranks. In round 700, rank 1 answers with 16 bytes instead of 8.
    void openPingPong() {
        Story story(2);
        for (TimeNs round = 1, at = 0; round <= 1000; ++round, at += 1000) {
            story.send(0, 1, 1, 100, at, at + 100);
            story.recv(1, 0, 1, 100, at + 10, at + 200);
            story.send(1, 0, 2, round == 700 ? 16 : 8, at + 300, at + 400);
            story.recv(0, 1, 2, 16, at + 310, at + 800);
        }
        standAt(*m_session, m_source, {1, 1});
        scriptOf(*m_session).timeline = story.take();
        for (RankView& rank : scriptOf(*m_session).ranks) {
            rank.place = {EventIndex{4000}, false};
        }
        open();
        settle();
    }
    void settle() {
        QCoreApplication::processEvents();
        QTRY_VERIFY_WITH_TIMEOUT(!m_window->diagramTools()->busy(), 30'000);
    }
    viewer::DiagramWidget& diagram() { return *m_window->diagramPane()->diagram(); }
    QWidget* panel(const QString& name) {
        m_window->findChild<QAction*>(name)->trigger();
        settle();
        return m_window->findChild<QDockWidget*>(name)->focusProxy();
    }
    void enter(const QString& field, const QString& text) {
        auto* widget = m_window->findChild<QWidget*>(field);
        QTest::keyClick(widget, Qt::Key_A, Qt::ControlModifier);
        QTest::keyClicks(widget, text);
        QTest::keyClick(widget, Qt::Key_Return);
        settle();
    }
    static QString rowText(const QModelIndex& row, int columns) {
        QStringList cells;
        for (int column = 0; column < columns; ++column) {
            cells << row.siblingAtColumn(column).data().toString();
        }
        return cells.join(u'|');
    }

  private slots:
    void jumpsToIterations() {
        openPingPong();
        m_window->actions()->goToIteration->trigger();
        enter(u"iterationNumber"_s, u"250"_s);
        QVERIFY(diagram().selection() == Story::ref(0, 498));
        QCOMPARE(diagram().rangeText(), u"1.00 µs on ranks 0-1"_s);
        QTest::mouseClick(&diagram(), Qt::LeftButton, {}, diagram().plotRect().topRight() - QPoint(5, 8));
        QCOMPARE(m_window->findChild<QSpinBox*>(u"iterationNumber"_s)->value(), 251);
        m_window->actions()->firstDifference->trigger();
        settle();
        QVERIFY(diagram().selection() == Story::ref(1, 1399));
        QVERIFY(m_window->statusBar()->currentMessage().startsWith(u"Rank 1, iteration 700 of 1000"));
    }

    void theTableAndTheDiagramShareTheSelection() {
        openPingPong();
        auto* table = qobject_cast<QTreeView*>(panel(u"calls"_s));
        diagram().select(Story::ref(1, 1399));
        settle();
        QCOMPARE(rowText(table->currentIndex(), CallTable::Source),
                 u"0.000699 s|100 ns|1|2799|MPI_Send|to 0|2|16 B|MPI_COMM_WORLD"_s);
        QTest::keyClick(table, Qt::Key_Down);
        QVERIFY(diagram().selection() == Story::ref(0, 1399));
        for (int page = 0; page < 3; ++page) {
            table->verticalScrollBar()->triggerAction(QScrollBar::SliderToMaximum);
            settle();
        }
        QCOMPARE(table->model()->index(table->model()->rowCount() - 1, CallTable::Event).data().toInt(),
                 3999);
        scriptOf(*m_session).timeline = std::make_unique<Timeline>(2);
        emit m_session->executionsChanged(); // the session sends this one first
        QCOMPARE(diagram().timeline(), &m_session->timeline());
        emit m_session->timelineReplaced();
        settle();
        QCOMPARE(table->model()->rowCount(), 0);
    }

    void statisticsFollowRangeAndFilter() {
        openPingPong();
        const auto* matrix = dynamic_cast<MatrixView*>(panel(u"matrix"_s));
        const auto* sites = qobject_cast<QTreeView*>(panel(u"profile"_s));
        const auto sent = [this, matrix] {
            panel(u"matrix"_s);
            QString text = matrix->textAt(matrix->cellRect(RankId{0}, RankId{1}).center());
            panel(u"profile"_s);
            return text;
        };
        diagram().selectRange(viewer::Axis::Time, 5000, 15'000);
        settle();
        QCOMPARE(sent(), u"From 0 to 1: 10 messages, 1000 B"_s);
        QCOMPARE(rowText(sites->model()->index(0, 0), 7), u"6.80 µs|77.3%|20|340 ns|490 ns|0|MPI_Recv"_s);
        enter(u"filterTag"_s, u"2"_s);
        QCOMPARE(sent(), u"From 0 to 1: 0 messages, 0 B"_s);
        enter(u"filterRanks"_s, u"1"_s);
        QCOMPARE(rowText(sites->model()->index(0, 0), 7), u"1.00 µs|100.0%|10|100 ns|100 ns|1|MPI_Send"_s);
        enter(u"filterRanks"_s, u"7"_s);
        QVERIFY(m_window->statusBar()->currentMessage().startsWith(u"The filter is unchanged"));
        QVERIFY(diagram().filter().ranks == std::vector{RankId{1}});
    }

    void theLoadOfEachRankIsListed() {
        openPingPong();
        m_window->diagramTools()->showPanel(u"load"_s);
        diagram().selectRange(viewer::Axis::Time, 5000, 15'000);
        settle();
        const QAbstractItemModel* rows =
            m_window->findChild<QWidget*>(u"load"_s)->findChild<QTreeView*>()->model();
        QTRY_COMPARE(rowText(rows->index(0, 0), 4), u"0|4.10 µs|5.90 µs|59.0%"_s);
        QCOMPARE(rowText(rows->index(1, 0), 4), u"1|7.10 µs|2.90 µs|29.0%"_s);
    }

    void aStopShowsTheLastCallsUnlessAViewWasChosen() {
        openPingPong();
        emit m_session->stopped();
        QCOMPARE(diagram().geometry().messages.size(), 37U);
        m_window->actions()->fitAll->trigger();
        emit m_session->stopped();
        QVERIFY(diagram().geometry().view.begin <= 0);
    }

    void aRecordingOpensWithALargeDiagram() {
        open();
        const int usual = m_window->sourceView()->height();
        scriptOf(*m_session).opened = u"run.stopline"_s;
        emit m_session->timelineReplaced();
        QVERIFY(m_window->diagramPane()->height() > m_window->sourceView()->height());
        stop({1});
        QCOMPARE(m_window->sourceView()->height(), usual);
    }

    void countsAreAbbreviated() {
        QStringList texts;
        for (const std::uint64_t count :
             {0UL, 999UL, 1000UL, 9996UL, 39'120UL, 999'500UL, 1'270'000UL, ~0UL}) {
            texts << shortCountText(count);
        }
        QCOMPARE(texts.join(u' '), u"0 999 1.00k 10.0k 39.1k 1.00M 1.27M 18.4E"_s);
        QCOMPARE(shortCountText(1'270'000, 2), u"1.3M"_s);
    }

    void logpointsHaveTheirOwnMark() {
        for (const BreakpointKind kind : {BreakpointKind::Line, BreakpointKind::Log}) {
            UserBreakpoint& point = scriptOf(*m_session).breakpoints.emplaceBack();
            point.kind = kind;
            point.file = m_source;
            point.line = kind == BreakpointKind::Log ? 2 : 1;
            point.pending = false;
        }
        open();
        m_window->sourceView()->openFile(m_source);
        const auto* editor = m_window->findChild<SourceEditor*>();
        QVERIFY(editor->markersAtLine(0) != 0 && editor->markersAtLine(1) != 0);
        QVERIFY(editor->markersAtLine(0) != editor->markersAtLine(1));
    }

    void darkMenusHaveABorder() {
        applyStyle(ColourStyle::Dark);
        QMenu menu;
        menu.addAction(u"Run"_s);
        const QImage image = menu.grab().toImage();
        QCOMPARE(image.pixel(0, image.height() / 2), fieldEdge(menu.palette()).rgb());
    }
};

STOPLINE_SUITE(AnalysisTest) // NOLINT(bugprone-throwing-static-initialization)
#include "analysis_test.moc"
