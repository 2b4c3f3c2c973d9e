// Editing breakpoints, finding variables and lines, and the room that banners and the window take.
#include "app/panels/frames/variables_dock.h"
#include "app/panels/frames/variables_model.h"
#include "app/source/program_source.h"
#include "app/source/source_view.h"
#include "app/views/whole_array_view.h"
#include "app/window/launch_dialog.h"
#include "tests/gui/app/window_fixture.h"
#include "tests/gui/suite.h"
#include "viewer/geometry/geometry.h"
#include "viewer/widget/diagram_widget.h"

#include <QAbstractItemModelTester>
#include <QInputDialog>
#include <QLineEdit>
#include <QMenu>
#include <QProcess>
#include <QSignalSpy>
#include <QSpinBox>
#include <QTimer>
#include <QToolButton>
#include <QTreeView>

using namespace Qt::StringLiterals;

class WorkflowTest : public WindowFixture {
    Q_OBJECT

    [[nodiscard]] VariablesDock* variables() const { return m_window->findChild<VariablesDock*>(); }

    /// Without the row for a new expression.
    [[nodiscard]] QString shownVariables() const {
        QStringList names;
        for (int row = 0; row + 1 < variables()->model()->rowCount(); ++row) {
            if (!variables()->view()->isRowHidden(row, {})) {
                names << variables()->model()->index(row, 0).data().toString();
            }
        }
        return names.join(u' ');
    }

    void stopWithVariables(int line) {
        for (const int number : {10, 20, 21}) {
            if (scriptOf(*m_session).variables.size() < 3) {
                scriptOf(*m_session)
                    .variables.append({u"line_%1"_s.arg(number), u"int"_s, u"1"_s, false, false});
            }
        }
        stop({line});
    }

    /// Types into a field of the breakpoint dialog, and accepts it.
    void editField(int field, const QString& text) {
        auto* dialog = m_window->findChild<QDialog*>(u"breakpointDialog"_s);
        QVERIFY(dialog != nullptr);
        dialog->findChildren<QLineEdit*>().at(field)->setText(text);
        scriptOf(*m_session).calls.clear();
        dialog->accept();
        QCoreApplication::sendPostedEvents(nullptr, QEvent::DeferredDelete);
    }

  private slots:
    void aConditionEditsTheBreakpointOfItsDot() {
        open();
        stop({3});
        SourceEditor* editor = m_window->sourceView()->currentEditor();
        m_window->sourceView()->toggleBreakpoint(editor, 3);
        QTimer::singleShot(0, editor, [editor] {
            auto* menu = editor->findChild<QMenu*>();
            for (QAction* action : menu->actions()) {
                if (action->text() == u"Conditional breakpoint…") {
                    action->trigger();
                }
            }
            menu->close();
        });
        const QPoint dot(editor->marginWidth(0) + 4, editor->textHeight(0) * 5 / 2);
        QContextMenuEvent click(QContextMenuEvent::Mouse, dot, editor->mapToGlobal(dot));
        QCoreApplication::sendEvent(editor->viewport(), &click);
        editField(0, u"n > 3"_s);
        QCOMPARE(calls(), QStringList{u"setCondition 1 n > 3"_s});
        QCOMPARE(m_session->list().size(), 1);
    }

    void thePanelEditsTheRanksOfABreakpoint() {
        open();
        stop({3, 3});
        m_session->addAt(u"solver.c:7"_s, u"n > 3"_s);
        auto* view = m_window->findChild<QDockWidget*>(u"breakpoints"_s)->findChild<QTreeView*>();
        view->setCurrentIndex(view->model()->index(0, 1));
        emit view->activated(view->currentIndex());
        editField(2, u"nobody"_s);
        QCOMPARE(m_session->list().first().id, 1);
        editField(2, u"1"_s);
        QCOMPARE(m_session->list().size(), 1);
        QCOMPARE(m_session->list().first().ranks, QVector{RankId{1}});
        QCOMPARE(m_session->list().first().condition, u"n > 3"_s);
    }

    void theVariablesOfTheLineComeFirstAndCanBeFiltered() {
        open();
        new QAbstractItemModelTester(variables()->model(), m_window.get());
        stopWithVariables(21);
        QTRY_COMPARE(shownVariables(), u"line_21 line_10 line_20"_s);
        stopWithVariables(20);
        QTRY_COMPARE(shownVariables(), u"line_20 line_10 line_21"_s);
        variables()->findChild<QLineEdit*>(u"variableFilter"_s)->setText(u"E_2"_s);
        QCOMPARE(shownVariables(), u"line_20 line_21"_s);
        scriptOf(*m_session).variables.append({u"other"_s, u"int"_s, u"1"_s, false, false});
        stopWithVariables(21);
        QTRY_COMPARE(shownVariables(), u"line_21 line_20"_s);
    }

    void variablesStayDuringASearch() {
        open();
        stopWithVariables(10);
        QTRY_COMPARE(shownVariables(), u"line_10 line_20 line_21"_s);
        scriptOf(*m_session).operation = u"Origin: searching"_s;
        emit m_session->operationChanged();
        QVERIFY(m_window->look()->stale());
        QCOMPARE(shownVariables(), u"line_10 line_20 line_21"_s);
        scriptOf(*m_session).ranks[0].phase = RankPhase::Starting; // the process of the next link
        emit m_session->ranksChanged();
        QCOMPARE(shownVariables(), u"line_10 line_20 line_21"_s);
        scriptOf(*m_session).ranks[0].phase = RankPhase::Exited;
        emit m_session->ranksChanged();
        QCOMPARE(shownVariables(), QString());
    }

    void goesToALine() {
        open();
        stop({3});
        m_window->actions()->goToLine->trigger();
        auto* dialog = m_window->findChild<QInputDialog*>();
        dialog->setIntValue(150);
        dialog->accept();
        QCOMPARE(m_window->sourceView()->currentEditor()->cursorLine(), 150);
        QVERIFY(m_window->sourceView()->currentEditor()->markersAtLine(149) != 0);
    }

    void theWholeArrayKeepsAFoundLayoutAndShowsDoubts() {
        ArrayLayout layout;
        layout.axes = {{.length = 5}};
        const auto data = std::make_shared<ArrayData>(RankId(0), layout);
        data->append(std::array<char, 40>().data(), 5);
        WholeArray whole;
        whole.blocks = {{data}};
        whole.found = {u"2x2"_s, {}, u"1"_s, true};
        whole.doubts = {u"It may be misplaced."_s};
        WholeArrayView view(nullptr);
        const PlacementRequest typed{{}, {}, u"1"_s};
        view.setRequest(typed);
        view.setArray(std::make_shared<WholeArray>(whole));
        QVERIFY(view.request() == whole.found);
        const auto* doubts = view.findChild<QLabel*>(u"arrayDoubts"_s);
        QVERIFY(doubts->isVisibleTo(&view) && doubts->text().contains(u"It may be misplaced."));
        view.forgetFound();
        QVERIFY(view.request() == typed);
        whole.dimensions = 3;
        whole.extent = {1, 1, 10};
        whole.blocks = {{data, {}, {}, {1, 1, 5}}, {data, {}, {0, 0, 5}, {1, 1, 5}}};
        view.setArray(std::make_shared<WholeArray>(whole));
        QCOMPARE(view.findChild<QSpinBox*>(u"arrayDepth"_s)->value(), 7); // 0 and 5 may hold ghosts
        view.setArray(nullptr);
        QVERIFY(!doubts->isVisibleTo(&view));
    }

    void findsTheSourceOfPreprocessedFortran() {
        const QString source = m_directory.filePath(u"flow.F90"_s);
        QFile file(source);
        QVERIFY(file.open(QIODevice::WriteOnly) && file.write("program flow\nprint *, 1\nend program\n") > 0);
        file.close();
        QCOMPARE(
            QProcess::execute(u"gfortran"_s, {u"-g"_s, source, u"-o"_s, m_directory.filePath(u"flow"_s)}), 0);
        ProgramSource finder;
        QSignalSpy found(&finder, &ProgramSource::found);
        finder.find(u"flow"_s, m_directory.path());
        QVERIFY(found.wait(20'000));
        QCOMPARE(found.first().first().toString(), source);
    }

    void theLaunchDialogKeepsTheDirectory() {
        open();
        const QString start = QDir::currentPath();
        QVERIFY(QDir::setCurrent(m_directory.path()));
        const QString directory = QDir::currentPath();
        LaunchSpec spec;
        spec.program = u"./solver"_s;
        m_window->setLaunch(spec);
        QVERIFY(QDir::setCurrent(start));
        QCOMPARE(LaunchDialog().spec().workingDirectory, directory);
    }

    void fitsASmallScreen() {
        open();
        stop({3});
        for (auto* panel : m_window->findChildren<QDockWidget*>()) {
            panel->show();
        }
        const QRect screen(0, 0, 1366, 740);
        m_window->fitInto(screen);
        QVERIFY(stopline::test::becomesIdle(*m_window));
        QCOMPARE(m_window->size(), QSize(1358, 696));
    }

    void theDiagramLeavesOutWorkBetweenTries() {
        Timeline timeline(2);
        const auto add = [&timeline](int rank, trace::FunctionId function, TimeNs begin, TimeNs end,
                                     int mode) {
            trace::EventDetails details;
            details.function = function;
            timeline.addEvent(RankId{rank}, timeline.addDetails(RankId{rank}, details), begin);
            details.kind = trace::EventKind::End;
            details.mode = mode;
            if (end != 0) {
                timeline.addEvent(RankId{rank}, timeline.addDetails(RankId{rank}, details), end);
            }
        };
        add(0, trace::FunctionId::Test, 0, 4'000'000, 8); // three quarters of it are work
        add(0, trace::FunctionId::Test, 5'000'000, 0, 0);
        add(1, trace::FunctionId::Wait, 0, 8'000'000, 0);
        viewer::DiagramWidget diagram;
        diagram.setTimeline(&timeline);
        std::vector<viewer::RowState> rows(2);
        rows[0].place = {EventIndex{3}, true};
        rows[0].betweenTries = true;
        diagram.setRowStates(rows);
        diagram.resize(1000, 300);
        diagram.show();
        QVERIFY(QTest::qWaitForWindowExposed(&diagram));
        diagram.fitAll();
        QMap<std::pair<int, std::uint32_t>, double> widths;
        for (const viewer::Box& box : diagram.geometry().boxes) {
            widths[{box.row, box.call}] = box.x1 - box.x0;
        }
        QCOMPARE(qRound(widths.value({1, 0}) / widths.value({0, 0}, 1)), 8);
        QCOMPARE(widths.value({0, 1}), 6.0);
    }

    void showsOneBannerAtATime() {
        open();
        auto* crash = m_window->findChild<QWidget*>(u"failureBanner"_s);
        auto* more = m_window->findChild<QToolButton*>(u"moreBanners"_s);
        crash->show();
        QVERIFY(crash->isVisible() && !more->isVisible());
        emit m_session->message(Severity::Warning, u"Mind this."_s, {});
        QVERIFY(m_window->messageBar()->isVisible() && crash->isVisible() && !more->isVisible());
        auto* deadlock = m_window->findChild<QWidget*>(u"deadlockBanner"_s);
        deadlock->show();
        QVERIFY(m_window->messageBar()->isVisible() && deadlock->isVisible() && !crash->isVisible());
        QCOMPARE(more->text(), u"1 more"_s);
        more->click();
        QVERIFY(!deadlock->isVisible() && crash->isVisible());
        deadlock->hide();
        m_window->messageBar()->clear();
        QVERIFY(crash->isVisible() && !more->isVisible());
    }
};

STOPLINE_SUITE(WorkflowTest) // NOLINT(bugprone-throwing-static-initialization): the factory runs later
#include "workflow_test.moc"
