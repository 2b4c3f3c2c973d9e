// All parts of the window show one moment, or name theirs.
#include "tests/e2e/daily/laptop_window.h"

#include "app/source/print_line.h"
#include "app/source/python_call.h"
#include "app/source/run_annotator.h"
#include "app/views/array_plot.h"
#include "app/window/automatic_view.h"
#include "app/window/inspection_panels.h"
#include "app/window/launch_dialog.h"
#include "replay/debugger/session/api/past_values_api.h"

#include <QComboBox>
#include <QDir>
#include <QPushButton>
#include <QScopeGuard>
#include <QScrollBar>
#include <QTextDocumentFragment>
#include <QToolTip>

#include <algorithm>
#include <set>

/// A failure prints both values.
#define BECOMES(actual, expected)                                                                            \
    std::ignore = QTest::qWaitFor([&] { return (actual) == (expected); }, 30000);                            \
    QCOMPARE(actual, expected)

class MomentWindowTest : public LaptopWindow {
    Q_OBJECT

    using Kind = RunOverlay::Piece::Kind;

    // Lines of time_loop.f90.
    static constexpr int kTimeLoop = 13;
    static constexpr int kSetsDt = 15;
    static constexpr int kCallsKernel = 17;
    static constexpr int kCellLoop = 30;
    static constexpr int kSetsGain = 31;
    static constexpr int kAfterCells = 33;

    QVector<RunOverlay::Piece> piecesAt(int line) {
        return editor() != nullptr ? editor()->overlay().piecesOf(line) : QVector<RunOverlay::Piece>();
    }
    QString noteAt(int line) {
        QStringList texts;
        for (const RunOverlay::Piece& piece : piecesAt(line)) {
            if (piece.kind != Kind::Earlier && piece.kind != Kind::Later) {
                texts << piece.text.trimmed();
            }
        }
        return texts.join(u" | ");
    }
    QPoint pointOfPiece(int line, Kind kind) {
        editor()->revealLine(line);
        const QVector<RunOverlay::Piece> pieces = piecesAt(line);
        const auto piece = std::ranges::find(pieces, kind, &RunOverlay::Piece::kind);
        return piece != pieces.end() ? piece->area.center() : QPoint();
    }
    QString tipOfPiece(int line, Kind kind) {
        const QPoint point = pointOfPiece(line, kind);
        QHelpEvent hover(QEvent::ToolTip, point, editor()->mapToGlobal(point));
        QCoreApplication::sendEvent(editor()->viewport(), &hover);
        return QTextDocumentFragment::fromHtml(QToolTip::text()).toPlainText().simplified();
    }
    void clickPiece(int line, Kind kind) {
        SOON(!m_window->findChild<RunAnnotator*>()->busy() && !pointOfPiece(line, kind).isNull());
        QTest::mouseClick(editor()->viewport(), Qt::LeftButton, {}, pointOfPiece(line, kind));
    }
    void chooseInContextMenu(const QPoint& point, const QString& text) {
        chooseInMenuOf(editor()->viewport(), point, text);
    }
    static void chooseInMenuOf(QWidget* widget, const QPoint& point, const QString& text) {
        QTimer user;
        user.callOnTimeout([&] {
            if (auto* menu = qobject_cast<QMenu*>(QApplication::activePopupWidget())) {
                user.stop();
                const QList<QAction*> items = menu->actions();
                const auto item = std::ranges::find(items, text, &QAction::text);
                const auto closeMenu = qScopeGuard([menu] { menu->close(); });
                QVERIFY(item != items.end());
                QTest::mouseClick(menu, Qt::LeftButton, {}, menu->actionGeometry(*item).center());
            }
        });
        user.start(20);
        QContextMenuEvent click(QContextMenuEvent::Mouse, point, widget->mapToGlobal(point));
        QCoreApplication::sendEvent(widget, &click);
        SOON(!user.isActive());
    }
    QString valueOf(const QString& name) {
        const QAbstractItemModel* rows = in<QTreeView>(u"variables"_s)->model();
        const QModelIndex row =
            rows->match(rows->index(0, 0), Qt::DisplayRole, name, 1, Qt::MatchExactly).value(0);
        return row.siblingAtColumn(1).data().toString();
    }
    QString column(const QString& panel, int number) {
        const QAbstractItemModel* rows = in<QTableView>(panel)->model();
        QStringList cells;
        for (int row = 0; row < rows->rowCount(); ++row) {
            cells << rows->index(row, number).data().toString();
        }
        return cells.join(u' ');
    }
    QString arrayStatus() { return named<QLabel>(u"arrayStatus"_s)->text().section(u'\n', 0, 0); }
    QString originValue() {
        const QVector<OriginLink>& links = api().origin().chain().links;
        return idle() && links.size() > 1 ? links.last().value.left(6) : QString();
    }
    bool allStandAt(int line) {
        return idle() && api().ranks().allStopped() && api().ranks().rank(RankId(0)).location.line == line &&
               api().ranks().rank(RankId(1)).location.line == line;
    }
    /// Rank 1 is shown, at the end of the kernel.
    void runToFourthStep() {
        prepare(u"time_loop.f90"_s, u"mpif90"_s);
        start(u"break time_loop.f90:%1 if span > 0.35"_s.arg(kAfterCells));
        click(u"Run"_s);
        SOON(allStandAt(kAfterCells));
        m_window->look()->showRank(RankId(1));
        SOON(idle() && button(u"of 4"_s) != nullptr);
    }
    void runDemo() {
        openWindow();
        new AutomaticView(m_window.get());
        LaunchSpec launch;
        launch.program = QStringLiteral(DEMOS "/rows");
        launch.workingDirectory = m_folder.emplace().path();
        m_window->setLaunch(launch);
        click(u"Run"_s);
        BECOMES(valueOf(u"worker"_s), u"1"_s);
    }
    void runPython() {
        prepare(u"objects.py"_s, {});
        start(u"break objects.py:30 if step == 5"_s);
        click(u"Run"_s);
        SOON(allStandAt(30));
        m_window->look()->showRank(RankId(0));
    }

  private slots:
    /// The steps of tutorial.md. Rank 0 sends its fourth row with the events 9 and 10.
    void theTutorialWorks() {
        runDemo();
        auto* diagram = m_window->findChild<viewer::DiagramWidget*>();
        m_window->actions()->axisLogical->trigger();
        settleWindow(m_window.get());
        const auto middleOf = [diagram](int event) {
            const viewer::AxisView view = diagram->geometry().view;
            const QRect plot = diagram->plotRect();
            const double units = (event + 0.5) * viewer::kUnitsPerEvent - double(view.begin);
            return QPoint(plot.left() + int(units / view.unitsPerPixel()), plot.top() + plot.height() / 8);
        };
        // A double-click begins with a click, which sets the point under the pointer.
        QTest::mouseClick(diagram, Qt::LeftButton, {}, middleOf(9));
        settleWindow(m_window.get());
        QTest::mouseDClick(diagram, Qt::LeftButton, {}, middleOf(9));
        SOON(isAt(0, 9) && valueOf(u"i"_s) == u"3");
        QVERIFY(isAt(1, 9) && isAt(2, 3) && isAt(3, 3)); // rank 1 is about to receive that row
        click(u"Message back"_s);
        SOON(isAt(0, 7) && valueOf(u"i"_s) == u"2");
        press(Qt::Key_Z, Qt::ControlModifier);
        SOON(isAt(0, 9) && valueOf(u"i"_s) == u"3");
        press(Qt::Key_End, Qt::AltModifier);
        SOON(isAt(0, 29) && !named(u"pastBanner"_s)->isVisible());

        clickCall(7);
        press(Qt::Key_B, Qt::ShiftModifier);
        click(u"Future frontier"_s);
        click(u"Go to stopline"_s);
        SOON(isAt(0, 8) && isAt(1, 9) && isAt(2, 3) && isAt(3, 3));
    }

    void theDemoShowsItsBug() {
        runDemo();
        QVERIFY(api().ranks().allStopped() && says(u"deadlockBanner"_s, u"Deadlock"_s));

        // Real time hides the sends unless the machine is so busy that they take equally long.
        auto* diagram = m_window->findChild<viewer::DiagramWidget*>();
        SOON(!diagram->hidesCalls() && !diagram->busy());
        shoot(u"firstScreen"_s);
        QVERIFY2(diagram->caption().endsWith(u"12 messages, and 4 open"), qPrintable(diagram->caption()));
        const auto* findings = in<QTreeView>(u"findings"_s);
        SOON(findings->isVisible() && !findings->verticalScrollBar()->isVisible());
        const QRect plot = diagram->plotRect();
        std::set<std::uint32_t> clicked;
        for (int x = plot.left() + 1; x < plot.right(); x += 4) {
            QTest::mouseClick(diagram, Qt::LeftButton, {}, QPoint(x, plot.top() + plot.height() / 8));
            if (const auto call = diagram->selection(); call && call->rank == RankId(0)) {
                clicked.insert(call->call.value());
            }
        }
        QCOMPARE(std::distance(clicked.lower_bound(1), clicked.upper_bound(12)), 12);

        clickCall(3);
        shoot(u"stopline"_s);
        click(u"Go to stopline"_s);
        SOON(isAt(0, 3));
        click(u"Continue"_s);
        SOON(api().ranks().allStopped() && idle() && editor()->cursorLine() == 83);
        click(u"Undo"_s);
        SOON(isAt(0, 3));
        click(u"Continue"_s);
        SOON(api().ranks().allStopped() && idle() && editor()->cursorLine() == 83);

        start(u"why rows.c:36 rank 0"_s);
        SOON(!m_window->actions()->commands()->isAtWork(u"why"_s));
        start(u"goto-visit 2 rank 0"_s);
        BECOMES(noteAt(34), u"4 of 4 so far | i: 4 | middle: 4"_s);
        BECOMES(valueOf(u"i"_s), u"4"_s);
    }

    void aStoplineComesIntoView() {
        openWindow();
        new AutomaticView(m_window.get());
        m_window->actions()->axisTime->trigger();
        LaunchSpec launch;
        launch.program = QStringLiteral(DEMOS "/ring");
        launch.workingDirectory = m_folder.emplace().path();
        launch.arguments << u"40"_s;
        m_window->setLaunch(launch);
        start(u"catch MPI_Finalize"_s);
        click(u"Run"_s);
        SOON(api().ranks().allStopped() && idle() && api().ranks().rank(RankId(0)).place.event.value() > 160);
        auto* diagram = m_window->findChild<viewer::DiagramWidget*>();
        QCOMPARE(diagram->axis(), viewer::Axis::Time);
        diagram->setAxis(viewer::Axis::Events);
        settleWindow(m_window.get());
        const auto firstEvent = [diagram] { return diagram->geometry().view.begin / viewer::kUnitsPerEvent; };
        const std::int64_t outside = (firstEvent() - 10) | 1;
        QVERIFY(outside > 2);
        start(u"point 0 %1 before"_s.arg(outside));
        start(u"stopline past"_s);
        SOON(firstEvent() < outside);
    }

    void theLaunchDialogBuildsADemo() {
        const QString before = QDir::currentPath();
        const auto leave = qScopeGuard([&] { QDir::setCurrent(before); });
        QDir::setCurrent(m_folder.emplace().path());
        openWindow();
        m_window->showLaunchDialog();
        const auto* dialog = m_window->findChild<LaunchDialog*>();
        QVERIFY(button(u"Open recording…"_s) != nullptr);
        QCOMPARE(button(u"&Demo"_s)->window(), dialog);
        qobject_cast<QPushButton*>(button(u"&Demo"_s))->menu()->actions().first()->trigger();
        BECOMES(api().job().launch().workingDirectory, m_folder->filePath(u"stopline-rows"_s));
        click(u"Run"_s);
        SOON(says(u"deadlockBanner"_s, u"rows.c:83"_s));
    }

    void valuesLeadToTheirIteration() {
        runToFourthStep();
        BECOMES(noteAt(kCellLoop), u"5 of 5 | i = 5"_s);
        expectHover(pointOf(kCellLoop, u"i ="_s), u"i = 6<"_s);
        QVERIFY(in<QLabel>(u"valuePopup"_s) != nullptr);
        QCOMPARE(in<QLabel>(u"valuePopup"_s)->text(), u"At the stop, after the loop"_s);
        press(Qt::Key_Escape);
        clickPiece(kCellLoop, Kind::Earlier);
        clickPiece(kCellLoop, Kind::Earlier);
        BECOMES(noteAt(kSetsGain).left(13), u"gain = 2.0592"_s);
        QVERIFY(named<QLabel>(u"runRemarks"_s)->text().contains(u"Variables show the stop"));
        expectHover(pointOf(kSetsGain, u"span"_s), u"span = 0.4"_s);
        QCOMPARE(in<QLabel>(u"valuePopup"_s)->text(), u"At the stop, not in iteration 3 of 5"_s);
        expectHover(pointOf(kSetsGain, u"gain"_s), u"gain = 2.059"_s);
        QCOMPARE(in<QLabel>(u"valuePopup"_s)->text(), u"From line 31, in iteration 3 of 5"_s);
        shoot(u"hover"_s);
        press(Qt::Key_Escape);

        clickPiece(kSetsGain, Kind::Value);
        BECOMES(valueOf(u"i"_s), u"3"_s);
        QCOMPARE(api().ranks().rank(RankId(1)).location.line, kSetsGain);
        clickPiece(kCellLoop, Kind::Earlier);
        BECOMES(noteAt(kSetsGain).left(13), u"gain = 1.3728"_s);
        chooseInContextMenu(pointOfPiece(kSetsGain, Kind::Value), u"Where did this value come from?"_s);
        BECOMES(originValue(), u"1.3728"_s);
        BECOMES(valueOf(u"i"_s), u"2"_s);
    }

    void aCallShowsWhatItHasStored() {
        runToFourthStep();
        m_window->look()->selectFrame(1);
        BECOMES(noteAt(kSetsDt + 1), u"dt = 0.4"_s); // the minimum of the ranks
        QCOMPARE(noteAt(kSetsDt), u"dt = 0.8"_s);
        QCOMPARE(noteAt(kTimeLoop), u"4 of 4 so far"_s);
    }

    void aChangedValueSaysSo() {
        prepare(u"blocks.c"_s, u"mpicc"_s);
        start(u"break blocks.c:19"_s);
        click(u"Run"_s);
        BECOMES(noteAt(16), u"level = 5 | now 10"_s);
        QVERIFY(tipOfPiece(16, Kind::Now).contains(u"level has changed since, and is 10"));
        QCOMPARE(noteAt(13), u"level = 3"_s);
        QCOMPARE(noteAt(15), u"part = 5"_s);
        QCOMPARE(noteAt(11), u"part = 1"_s);
    }

    void inlinedCodeHasValuesAndGivesWay() {
        prepare(u"inlined.cpp"_s, u"mpicxx -O2 -DOMPI_SKIP_MPICXX"_s);
        start(u"break inlined.cpp:29 if cells[0] > 4"_s);
        click(u"Run"_s);
        SOON(allStandAt(29));
        m_window->look()->showRank(RankId(0));
        SOON(m_window->findChild<RunAnnotator*>()->busy());
        click(u"Line back"_s);
        SOON(idle() && api().ranks().rank(RankId(0)).location.line == 28);
        BECOMES(noteAt(26), u"cells[0] = 4.5"_s);
        BECOMES(tipOfPiece(26, Kind::Value), u"cells[0] = 4.5 Earlier passes: 1.5, 3"_s);
        BECOMES(named<QLabel>(u"runRemarks"_s)->text(), u"Optimised: values of the latest pass"_s);
    }

    void theHoverFollowsAPythonIteration() {
        runPython();
        clickPiece(16, Kind::Earlier);
        clickPiece(16, Kind::Earlier);
        BECOMES(noteAt(26), u"local = 15.1748"_s);
        expectHover(pointOf(27, u"local"_s), u"local = 15.174"_s);
        for (auto* one : named(u"valuePopup"_s)->findChildren<QAbstractButton*>()) {
            if (one->text() == u"Origin") {
                QTest::mouseClick(one, Qt::LeftButton);
            }
        }
        BECOMES(originValue(), u"15.174"_s);
    }

    void aMessageIsOneCallOfPython() {
        runPython();
        const std::uint64_t end = api().ranks().rank(RankId(0)).place.event.value();
        click(u"Message back"_s);
        SOON(isAt(0, end - 7)); // four MPI calls
        QCOMPARE(api().ranks().rank(RankId(0)).location.line, 27);
        BECOMES(m_window->rankStrip()->content().place, u"before MPI_Recv of comm.allreduce"_s);
        for (const QString& other :
             {u"c.bcast(c.gather(x))"_s, u"c.send(c.Allreduce(x))"_s, u"f() # c.recv()"_s}) {
            QCOMPARE(objectCallIn(other), QString());
        }
        m_window->actions()->forward->trigger();
        SOON(isAt(0, end));
        click(u"Message back"_s);
        click(u"Message back"_s);
        SOON(idle() && api().ranks().rank(RankId(0)).location.line == 17);
    }

    void theSliderKeepsTheLine() {
        runToFourthStep();
        emit m_window->look()->viewWanted(u"array"_s, u"field"_s);
        BECOMES(column(u"array"_s, 0).section(u' ', -1), u"12.012"_s);
        press(Qt::Key_PageUp, Qt::AltModifier);
        BECOMES(column(u"array"_s, 0).section(u' ', -1), u"8.58"_s);
        QVERIFY(allStandAt(kAfterCells) && editor()->isVisible() && editor()->cursorLine() == kAfterCells);
        shoot(u"array"_s);
        press(Qt::Key_PageDown, Qt::AltModifier);
        BECOMES(column(u"array"_s, 0).section(u' ', -1), u"12.012"_s);
        SOON(allStandAt(kAfterCells));

        m_window->look()->selectFrame(1);
        const auto moves = api().history().entries().size();
        auto* slider = named<QSlider>(u"timeStep"_s);
        SOON(slider->value() == 4 && !m_window->actions()->commands()->isAtWork(u"goto-time-step"_s));
        QTest::mouseClick(slider, Qt::LeftButton, {}, QPoint(slider->width() / 3, slider->height() / 2));
        BECOMES(valueOf(u"step"_s), u"2"_s);
        SOON(allStandAt(kAfterCells) && !m_window->actions()->commands()->isAtWork(u"goto-time-step"_s));
        QCOMPARE(api().history().entries().size(), moves + 1);
        m_window->look()->showRank(RankId(0));
        SOON(idle() && editor()->cursorLine() == kCallsKernel);
    }

    void theSliderKeepsTheFrameAtACall() {
        prepare(u"first_call.c"_s, u"mpicc"_s);
        QCOMPARE(named<QAbstractButton>(u"timeLoop"_s)->text(), u"no loop"_s);
        click(u"Run"_s);
        SOON(api().ranks().retired() && button(u"of 6"_s) != nullptr);
        QCOMPARE(named(u"timeStep"_s)->parentWidget()->findChild<QSpinBox*>()->text(), u"choose"_s);
        const auto moveTo = [this](int step) {
            named<QSlider>(u"timeStep"_s)->setValue(step);
            SOON(isInStep(step) && !m_window->actions()->commands()->isAtWork(u"goto-time-step"_s));
        };
        moveTo(5);
        BECOMES(valueOf(u"step"_s), u"5"_s);
        m_window->look()->selectFrame(m_window->look()->frame() - 1);
        emit m_window->look()->viewWanted(u"array"_s, u"*cells"_s);
        BECOMES(column(u"array"_s, 0), u"0 50"_s);
        moveTo(3);
        BECOMES(column(u"array"_s, 0), u"0 30"_s);
        QCOMPARE(editor()->cursorLine(), 5);
    }

    void anArrayOutlastsTheSearchForItsOrigin() {
        runToFourthStep();
        m_window->look()->selectFrame(1);
        emit m_window->look()->viewWanted(u"array"_s, u"heat"_s);
        BECOMES(column(u"array"_s, 0).section(u' ', -1), u"12.012"_s);
        for (auto* pages : named(u"array"_s)->findChildren<QComboBox*>()) {
            pages->setCurrentText(u"Heat map"_s);
        }
        auto* map = named(u"array"_s)->findChildren<ArrayPlot*>().last();
        SOON(map->isVisible());
        settleWindow(m_window.get());
        const QPoint third(map->width() * 3 / 5, map->height() / 2); // the labels are left of the five cells
        QTest::mouseClick(map, Qt::RightButton, {}, third);
        QVERIFY(map->isVisible());
        chooseInMenuOf(map, third, u"Where did this value come from?"_s);
        BECOMES(originValue(), u"7.2072"_s);

        BECOMES(arrayStatus(), u"Read in the caller time_loop."_s);
        BECOMES(column(u"array"_s, 0), u"1.4 4.8048 5.148 6.864 8.58"_s);
        QCOMPARE(in<QTableView>(u"array"_s)->currentIndex().row(), 2);

        emit m_window->look()->viewWanted(u"array"_s, u"field"_s);
        SOON(arrayStatus().contains(u"5 values"));
        m_window->look()->selectFrame(1);
        BECOMES(arrayStatus(), u"The array was last shown in warm."_s);
        QCOMPARE(column(u"array"_s, 0), QString());
    }

    void printsFollowAnAssignment() {
        const auto lineFor = [](const QString& text) { return lineForPrint(text.split(u'\n'), 1, u"x"_s); };
        QCOMPARE(lineFor(u"  double x = f(1,\n      2);\n  // why\n\n  g();"_s), 5);
        QCOMPARE(lineFor(u"  x += 1;\n  done = 1;"_s), 2);
        for (const QString& text :
             {u"  y = x;\n  g();"_s, u"  x == 1;\n  g();"_s, u"  x = 1;\n}"_s, u"  ax = 1;\n  g();"_s,
              u"  x = 1\n  do i = 1, 3"_s, u"  if (a) x = 1;\n  g();"_s, u"x = 1"_s}) {
            QCOMPARE(lineFor(text), 1);
        }
    }

    void aPrintListsTheAssignedValues() {
        runToFourthStep();
        editor()->revealLine(kSetsDt);
        chooseInContextMenu(pointOf(kSetsDt, u"dt"_s), u"Add a print for the past…"_s);
        BECOMES(column(u"values"_s, 3), u"0.1 0.2 0.3 0.4 0.2 0.4 0.6 0.8"_s);
        BECOMES(column(u"values"_s, 2), u"1 2 3 4 1 2 3 4"_s);
        BECOMES(in<QTableView>(u"values"_s)->currentIndex().row(), 7);
        QVERIFY(editor()->isVisible());
        shoot(u"print"_s);
    }

    void anEndlessLoopHasNoFalseZero() {
        runToFourthStep();
        clickInMenu(named<QAction>(u"showCounts"_s));
        BECOMES(noteAt(kCallsKernel), u"4×"_s);
        QCOMPARE(noteAt(kTimeLoop), QString());
        QCOMPARE(noteAt(20), u"◆0×"_s);
    }

    void optimisedCountsAreNotCompared() {
        LineCounts counts;
        counts.visits.lines[1].counts = {{RankId(0), 4}, {RankId(1), 0}};
        QVERIFY(counts.ranksDiffer(1));
        counts.visits.lines[1].isBlurred = true;
        QVERIFY(!counts.ranksDiffer(1));
    }

    void aRecordingOffersItsSavedTime() {
        const QString recording = m_folder.emplace().filePath(u"run.stopline"_s);
        const QString report = m_folder->filePath(u"report.html"_s);
        QProcess recorder;
        recorder.setWorkingDirectory(m_folder->path());
        recorder.start(QStringLiteral(STOPLINE),
                       {u"record"_s, u"--last"_s, u"100ms"_s, u"--html"_s, report, u"-o"_s, recording,
                        u"-n"_s, u"3"_s, QStringLiteral(DEMOS "/seasons")});
        QVERIFY(recorder.waitForFinished(200'000));
        QFile file(report);
        QVERIFY(file.open(QIODevice::ReadOnly));
        const QString page = QString::fromUtf8(file.readAll());
        const auto section = [&page](const QString& title) {
            return page.section(u"<h2>"_s + title, 1).section(u"</section>"_s, 0, 0);
        };
        QVERIFY2(section(u"Merged stacks"_s).contains(u"seasons.c:34"),
                 qPrintable(section(u"Merged stacks"_s)));
        QVERIFY2(section(u"Variables"_s).contains(u"year = -68"), qPrintable(section(u"Variables"_s)));
        QVERIFY(
            page.contains(QRegularExpression(uR"(started on 20\d\d-.* ran for \d.* in time step 818\.)"_s)));

        openWindow();
        api().job().openRecording(recording);
        const auto* slider = named<QSlider>(u"timeStep"_s);
        SOON(idle() && editor() != nullptr && slider->maximum() == 818);
        const int first = slider->minimum();
        QVERIFY(first > 1);
        clickInMenu(named<QAction>(u"showCounts"_s));
        BECOMES(named<QLabel>(u"runRemarks"_s)->text().section(u" · "_s, -1),
                u"Counts of the saved time of rank 2"_s);
        QStringList differing;
        for (int line = 1; line <= editor()->lines(); ++line) {
            if (noteAt(line).contains(u'◆')) {
                differing << QString::number(line);
            }
        }
        // Only rank 0 has the calendar, and only rank 2 waters.
        QCOMPARE(differing.join(u' '), u"16 17 18 19 29 31 34 35 46 48 51 53"_s);
        const QString tip = tipOfPiece(44, Kind::Count);
        const auto shared =
            QRegularExpression(uR"( (\d+) on rank 0-2 in the time steps (\d+) to (\d+) )"_s).match(tip);
        QVERIFY2(shared.hasMatch(), qPrintable(tip));
        QCOMPARE(shared.captured(1).toInt(), shared.captured(3).toInt() - shared.captured(2).toInt() + 1);
        QVERIFY(!editor()->overlay().isDimmed(40));
        shoot(u"recording"_s);
        m_window->look()->selectFrame(1);
        SOON(noteAt(48).endsWith(u"| year = -68"));
        auto* number = slider->parentWidget()->findChild<QSpinBox*>();
        number->setValue(first - 1);
        SOON(
            m_window->messageBar()->text().contains(u"only the time steps %1 to 818 of rank 2"_s.arg(first)));
        number->setValue(first);
        SOON(isInStep(first) && !m_window->messageBar()->text().contains(u"only the time steps"));

        start(u"present"_s);
        SOON(idle() && !m_window->actions()->commands()->isAtWork(u"present"_s) &&
             !named(u"pastBanner"_s)->isVisible());
        click(u"Explain"_s);
        const auto* summary = in<QTextBrowser>(u"explanation"_s);
        SOON(summary->toPlainText().contains(u"traced back to here"));
        const QString lead = summary->toPlainText().section(u"traced back to here."_s, 1).simplified();
        QVERIFY2(lead.startsWith(u"3. traced [0] seasons.c:17 -2145263296"), qPrintable(lead));
    }

    void aChainGoesOnInTheHistory() {
        const QString recording = m_folder.emplace().filePath(u"run.stopline"_s);
        const QString part = m_folder->filePath(u"part.stopline"_s);
        QProcess::execute(QStringLiteral(STOPLINE), {u"record"_s, u"--history"_s, u"1G"_s, u"-o"_s, recording,
                                                     u"-n"_s, u"3"_s, QStringLiteral(DEMOS "/seasons")});
        QCOMPARE(QProcess::execute(QStringLiteral(STOPLINE), {u"replay"_s, recording, u"--last"_s, u"1s"_s,
                                                              u"--save"_s, u"2"_s, u"-o"_s, part}),
                 0);
        openWindow();
        api().job().openRecording(part);
        SOON(idle() && editor() != nullptr);
        start(u"origin year rank 2"_s);
        m_window->inspection()->open(u"origin"_s, {}, {});
        click(u"Follow to the source"_s);
        const auto isOverflow = [](const OriginLink& link) {
            return link.location.line == 17 && link.value == u"-2145263296";
        };
        SOON(idle() && std::ranges::any_of(api().origin().chain().links, isOverflow));
    }
};

QTEST_MAIN(MomentWindowTest)
#include "tests/e2e/daily/moc_laptop_window.cpp" // NOLINT(bugprone-suspicious-include): made by moc
#include "window_test.moc"
