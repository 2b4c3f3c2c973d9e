// The run as the source view and the picture of an array show it.
#include "tests/e2e/daily/laptop_window.h"

#include "app/source/run_annotator.h"
#include "replay/debugger/session/api/past_values_api.h"
#include "replay/debugger/session/steps/python_outline.h"

#include <QComboBox>

/// A failure prints both values.
#define BECOMES(actual, expected)                                                                            \
    std::ignore = QTest::qWaitFor([&] { return (actual) == (expected); }, 40000);                            \
    QCOMPARE(actual, expected)

class SourceWindowTest : public LaptopWindow {
    Q_OBJECT

    using Kind = RunOverlay::Piece::Kind;

    RunOverlay& overlay() { return editor()->overlay(); }
    bool isReading() { return m_window->findChild<RunAnnotator*>()->busy(); }
    QString noteAt(int line) {
        QStringList texts;
        for (const auto& piece :
             editor() != nullptr ? overlay().piecesOf(line) : QVector<RunOverlay::Piece>()) {
            if (piece.kind != Kind::Earlier && piece.kind != Kind::Later) {
                texts << piece.text.trimmed();
            }
        }
        return texts.join(u" | ");
    }
    void clickPiece(int line, Kind kind) {
        editor()->revealLine(line);
        const QVector<RunOverlay::Piece> pieces = overlay().piecesOf(line);
        const auto piece = std::ranges::find(pieces, kind, &RunOverlay::Piece::kind);
        QVERIFY(piece != pieces.end());
        QTest::mouseClick(editor()->viewport(), Qt::LeftButton, {}, piece->area.center());
    }
    bool allStandAt(int line) {
        return idle() && api().ranks().allStopped() && api().ranks().rank(RankId(0)).location.line == line &&
               api().ranks().rank(RankId(1)).location.line == line;
    }
    void runTo(const QString& file, const QString& compiler, int line, const QString& condition) {
        prepare(file, compiler);
        start(u"break %1:%2 if %3"_s.arg(file).arg(line).arg(condition));
        click(u"Run"_s);
        SOON(allStandAt(line));
        m_window->look()->showRank(RankId(0));
    }
    void keepGoodRun(const QString& file, const QString& compiler, const QString& good, const QString& bad) {
        run(file, compiler);
        click(u"Keep as the good run"_s);
        SOON(named(u"goodRunOffer"_s)->isVisible());
        edit(good, bad);
        build();
        click(u"Restart"_s);
        SOON(button(u"Compare with the good run"_s) != nullptr && api().ranks().retired());
    }
    QString column(int number) {
        const QAbstractItemModel* rows = in<QTableView>(u"values"_s)->model();
        QStringList cells;
        for (int row = 0; row < rows->rowCount() && !api().pastValues().searching(); ++row) {
            cells << rows->index(row, number).data().toString();
        }
        return cells.join(u' ');
    }
    QString valueOf(const QString& name) {
        const QAbstractItemModel* rows = in<QTreeView>(u"variables"_s)->model();
        return rows->match(rows->index(0, 0), Qt::DisplayRole, name)
            .value(0)
            .siblingAtColumn(1)
            .data()
            .toString();
    }
    QString rangeOfPicture() {
        const ArrayScan* scan = m_window->findChild<ArrayPicture*>()->scan();
        return scan != nullptr ? u"%1 %2"_s.arg(scan->range().low).arg(scan->range().high) : QString();
    }
    bool arraySays(const QString& text) {
        return std::ranges::any_of(named(u"array"_s)->findChildren<QLabel*>(),
                                   [&](const QLabel* one) { return one->text().contains(text); });
    }
    static void addCompiled() {
        QTest::addColumn<QString>("file");
        QTest::addColumn<QString>("compiler");
        QTest::newRow("c") << u"sums.c"_s << u"mpicc"_s;
        QTest::newRow("fortran") << u"sums.f90"_s << u"mpif90"_s;
    }
    static void addLanguages() {
        addCompiled();
        QTest::newRow("python") << u"sums.py"_s << QString();
    }

  private slots:
    void showsTheCall_data() { addLanguages(); }
    void showsTheCall() {
        QFETCH(QString, file);
        QFETCH(QString, compiler);
        runTo(file, compiler, 15, u"step == 2"_s);
        BECOMES(noteAt(15), u"total: 20.5"_s);
        QCOMPARE(noteAt(2), u"rank = 0 | step = 2"_s);
        QCOMPARE(noteAt(4), u"3 of 3 | i = 3"_s);
        QCOMPARE(noteAt(5), u"3 of 3 | j = 3"_s);
        QCOMPARE(noteAt(6), u"total = 20.5"_s);
        QVERIFY(overlay().isDimmed(9) && overlay().isDimmed(13) && !overlay().isDimmed(12));

        const auto moves = api().history().entries().size();
        clickPiece(4, Kind::Earlier);
        BECOMES(noteAt(9), u"total = 8.5"_s);
        QCOMPARE(noteAt(5), u"2 of 2 | j = 2"_s);
        QVERIFY(!overlay().isDimmed(9));
        clickPiece(5, Kind::Iteration);
        editor()->findChild<QSlider*>()->setValue(1);
        QApplication::activePopupWidget()->close();
        BECOMES(noteAt(6), u"total = 4"_s);
        QCOMPARE(api().history().entries().size(), moves);
        shoot(u"iteration"_s);

        m_window->look()->selectFrame(m_window->look()->frame() + 1);
        BECOMES(noteAt(30), u"rank: 0 | step: 2"_s);
        BECOMES(noteAt(28).left(13), u"2 of 2 so far"_s);
        QCOMPARE(noteAt(6), QString());

        start(u"when i == 3 at %1:6 rank 0"_s.arg(file));
        BECOMES(noteAt(6), u"total: 4.5 | step: 1 | j: 1"_s);
        QCOMPARE(noteAt(5), u"j = 1"_s);
        QVERIFY(!overlay().isDimmed(13)); // it lies ahead
        SOON(diagramShows(api().ranks().rank(RankId(0)).place.event));
        QCOMPARE(api().pastValues().values().query.expression, u"i == 3"_s);

        clickInMenu(named<QAction>(u"showRun"_s));
        SOON(!isReading());
        QCOMPARE(noteAt(6), QString());
    }

    void countsLeadToVisitsAndReasons_data() { addLanguages(); }
    void countsLeadToVisitsAndReasons() {
        QFETCH(QString, file);
        QFETCH(QString, compiler);
        runTo(file, compiler, 15, u"step == 3"_s);
        clickInMenu(named<QAction>(u"showCounts"_s));
        BECOMES(noteAt(13), u"◆0×"_s);
        QCOMPARE(noteAt(6), u"18× | total = 30.5"_s);
        QVERIFY(!compiler.isEmpty() || !overlay().isDimmed(23)); // it has imported MPI
        SOON(button(u"of 3"_s) != nullptr);
        clickPiece(13, Kind::Count);
        SOON(editor()->annotation(12).contains(u"led away 3 times, last with rank = 0"));
        QCOMPARE(api().breakpoints().list().size(), 1);
        shoot(u"why"_s);
        clickPiece(9, Kind::Count);
        BECOMES(column(1), u"1 2 3"_s);

        emit m_window->look()->viewWanted(u"print"_s, u"total at %1:9"_s.arg(file));
        BECOMES(column(3), u"4 8 12 4 8 12"_s);
        if (!compiler.isEmpty()) {
            emit m_window->look()->viewWanted(u"print"_s, u"step at %1:9"_s.arg(file));
            BECOMES(column(4), u"1 2 3 1 2 3"_s);
        }
        shoot(u"print"_s);
        const auto* table = in<QTableView>(u"values"_s);
        QTest::mouseClick(table->viewport(), Qt::LeftButton, {},
                          table->visualRect(table->model()->index(1, 3)).center());
        BECOMES(noteAt(9), u"3× | total: 8"_s);
        SOON(says(u"pastBanner"_s, u"time step 2 of 3"_s));
        named<QSlider>(u"timeStep"_s)->setValue(3);
        SOON(file.endsWith(u".f90") ? isInStep(3) : allStandAt(15)); // only there the step has made a call
    }

    void showsTheGoodValue_data() { addCompiled(); }
    void showsTheGoodValue() {
        QFETCH(QString, file);
        QFETCH(QString, compiler);
        keepGoodRun(file, compiler, u"+ 0.5"_s, u"+ 0.75"_s);
        start(u"when step == 2 at %1:19 rank 0"_s.arg(file)); // the edit has moved the lines by four
        BECOMES(noteAt(19), u"total: 20.75 | good: 20.5"_s);
        clickPiece(8, Kind::Earlier);
        BECOMES(noteAt(13), u"total = 8.75 | good: 8.5"_s);
        QCOMPARE(noteAt(10), u"total = 8"_s);
        shoot(u"good"_s);
        start(u"goto-time-step 3"_s);
        SOON(isInStep(3));
        BECOMES(named<QLabel>(u"runRemarks"_s)->text(), u"Compared with the good run"_s);
    }

    void showsStoresThroughAccessors() {
        runTo(u"cells.cpp"_s, u"mpicxx"_s, 15, u"argc > 0"_s);
        BECOMES(noteAt(12), u"heat(i) = 1.5"_s);
        QCOMPARE(noteAt(13), u"hits(0) = 6"_s);
    }

    void givesWayToCommands() {
        runTo(u"sums.c"_s, u"mpicc -DSPINS=400000000"_s, 23, u"count > 0"_s);
        const auto* remarks = named<QLabel>(u"runRemarks"_s);
        BECOMES(noteAt(22), u"x = -1"_s);
        BECOMES(remarks->text(), u"Replaying…"_s);
        QCOMPARE(api().control().operation(), QString());
        start(u"values total at sums.c:15 rank 0"_s);
        BECOMES(column(3), u"10.5 20.5 30.5 40.5"_s);
        BECOMES(remarks->text(), u"Only the latest values"_s);
        QVERIFY(remarks->toolTip().contains(u"takes more than"));
        start(u"goto-visit 2"_s);
        BECOMES(noteAt(15), u"total: 20.5"_s);
    }

    void stopsBeforeAFortranCallWithoutALine() {
        runTo(u"sums.f90"_s, u"mpif90"_s, 29, u"step == 3"_s);
        QCOMPARE(api().breakpoints().list().first().line, 29);
        QCOMPARE(api().ranks().rank(RankId(0)).place.event.value(), 10U);
        BECOMES(noteAt(28), u"3 of 3 so far | step = 3"_s);
        QCOMPARE(noteAt(30), QString());
        click(u"Step over"_s);
        SOON(allStandAt(30));
        click(u"Undo"_s);
        SOON(allStandAt(29));
        click(u"Message back"_s);
        SOON(isAt(0, 9) && editor()->cursorLine() == 31);
    }

    /// Step n adds n * (i + 10 * j) / 2 to the cell (i,j), and twice as much after the edit.
    void picturesShowDifferences() {
        keepGoodRun(u"slabs.f90"_s, u"mpif90"_s, u"0.5d0 * step"_s, u"1d0 * step"_s);
        start(u"goto-time-step 2"_s);
        SOON(isInStep(2));
        emit m_window->look()->viewWanted(u"whole-array"_s, u"s%t"_s);
        BECOMES(rangeOfPicture(), u"33 258"_s);
        QVERIFY(arraySays(u": 12. (1,5) is 51 on rank 0, but 153 on rank 1."_s));
        named<QComboBox>(u"arrayCompared"_s)->setCurrentIndex(1);
        SOON(arraySays(u"first picture"_s));
        named<QSlider>(u"timeStep"_s)->setValue(4);
        BECOMES(rangeOfPicture(), u"77 602"_s);
        named<QComboBox>(u"arrayCompared"_s)->setCurrentIndex(2);
        BECOMES(rangeOfPicture(), u"55 430"_s);
        shoot(u"badMinusGood"_s);

        named<QComboBox>(u"arrayCompared"_s)->setCurrentIndex(0);
        click(u"Step over"_s);
        SOON(allStandAt(65) && rangeOfPicture() == u"110 860" && arraySays(u"48 values"_s) &&
             !arraySays(u"their owners"_s));
    }

    void theStepNamesItsLoopAndRank() {
        run(u"nested_steps.c"_s);
        SOON(api().ranks().retired() && button(u"of 12"_s) != nullptr);
        start(u"goto-time-step 6"_s);
        SOON(isInStep(6));
        start(u"when step == 3 at nested_steps.c:37 rank 1"_s);
        SOON(idle() && says(u"pastBanner"_s, u"time step 3 of 12 on rank 1, "_s));
        QVERIFY(says(u"pastBanner"_s, u"6 on rank 0"_s));
        QStringList messages;
        const QObject listener;
        connect(api().events(), &SessionEvents::message, &listener,
                [&messages](Severity, const QString& text) { messages << text; });
        start(u"time-steps nested_steps.c:28"_s);
        BECOMES(messages.join(u' '),
                u"The time step now counts the loop at nested_steps.c:28, not that at nested_steps.c:24."_s);
    }

    void aWorkerIsInTheStepOfItsMainThread() {
        runTo(u"team.c"_s, u"mpicc -fopenmp"_s, 12, u"step == 7 && me == 1"_s);
        SOON(button(u"of 7"_s) != nullptr);
        QCOMPARE(named<QSlider>(u"timeStep"_s)->value(), 7);
    }

    void aDeclaredArrayIsNoOperand() {
        runTo(u"team.c"_s, u"mpicc -fopenmp"_s, 20, u"step == 2"_s);
        BECOMES(noteAt(20), u"step: 2"_s);
        SOON(!isReading());
        QVERIFY(!named<QLabel>(u"runRemarks"_s)->toolTip().contains(u"data race"));
    }

    void valuesNameADataRace() {
        runTo(u"team.c"_s, u"mpicc -fopenmp -DRACE"_s, 21, u"step == 2"_s);
        SOON(named<QLabel>(u"runRemarks"_s)->toolTip().contains(u"has a data race on `counts[0]`"));
        QVERIFY(named<QLabel>(u"runRemarks"_s)->text().contains(u"data race"));
        shoot(u"race"_s);
    }

    void anOptimisedDescriptorGivesNoBounds() {
        runTo(u"bounds.f90"_s, u"mpif90 -O2"_s, 13, u"1 > 0"_s);
        SOON(!valueOf(u"heap"_s).isEmpty());
        QVERIFY2(!valueOf(u"heap"_s).contains(u':'), qPrintable(valueOf(u"heap"_s)));
        SOON(!isReading());
        QCOMPARE(noteAt(2), QString());
    }

    void fortranArraysShowTheirBounds() {
        runTo(u"bounds.f90"_s, u"mpif90"_s, 13, u"n > 0"_s);
        BECOMES(valueOf(u"heap"_s), u"(4:5) (3, 3)"_s);
        QCOMPARE(valueOf(u"shaped"_s), u"(0:2,1:2) ((7, 7, 7) (7, 7, 7))"_s);
        QCOMPARE(valueOf(u"sized"_s), u"(1:3) (7, 7, 7)"_s);
        QCOMPARE(valueOf(u"unused"_s), u"<not allocated>"_s);
        QVERIFY(valueOf(u"endless"_s).startsWith(u'<')); // gdb knows none of its bounds
        shoot(u"bounds"_s);
    }

    void valuesOutlastAnEdit() {
        runToStep(3);
        edit(u"1.0 *"_s, u"1.1 *"_s);
        build();
        SOON(editor()->showsCopy());
        named<QSlider>(u"timeStep"_s)->setValue(5);
        BECOMES(noteAt(27), u"load: 5"_s);
    }

    void valuesPrecedeTheTimeSteps() {
        runTo(u"rare_output.c"_s, u"mpicc -DSTEPS=9000"_s, 12, u"step == 9000"_s);
        SOON(noteAt(7) == u"before = 9000");
        QVERIFY(button(u"of 9,000"_s) == nullptr);
        SOON(button(u"of 9,000"_s) != nullptr);
    }

    void anOpenObjectFollowsItsType() {
        runTo(u"shapes.f90"_s, u"mpif90"_s, 27, u"1 > 0"_s);
        auto* view = in<QTreeView>(u"variables"_s);
        const QAbstractItemModel* rows = view->model();
        const auto body = [rows] {
            return rows->match(rows->index(0, 0), Qt::DisplayRole, u"body"_s).value(0);
        };
        const auto components = [&] {
            QStringList all;
            for (int row = 0; body().isValid() && row < rows->rowCount(body()); ++row) {
                all << rows->index(row, 0, body()).data().toString() + u'=' +
                           rows->index(row, 1, body()).data().toString();
            }
            return all.join(u';');
        };
        SOON(valueOf(u"body"_s).startsWith(u"square at 0x"));
        view->expand(body());
        BECOMES(components(), u"side=3;marks=(1:2) {1, 30}"_s);
        click(u"Continue"_s);
        BECOMES(components(), u"side=4;marks=(1:2) {3, 40};height=7"_s);
    }

    void aMatrixShowsItsElementsAndOpensAsAPicture() {
        runTo(u"plate.cpp"_s, u"mpicxx -std=c++23 -DOMPI_SKIP_MPICXX"_s, 15, u"argc > 0"_s);
        BECOMES(valueOf(u"grid"_s), u"[2][3] = {1, 3, 5, 2, 4, 6}"_s);
        QCOMPARE(valueOf(u"plate"_s), u"{heat = [3][2] = {1, 2, 3, 4, 5, 6}}"_s);
        expectHover(pointOf(13, u"grid"_s), u"grid = [2][3] = {1, 3, 5, 2, 4, 6}<"_s);
        click(u"Picture"_s);
        SOON(arraySays(u"6 values, min 1 at [0][0], max 6 at [1][2]"_s));
        QCOMPARE(in<QLineEdit>(u"array"_s)->text(), u"grid"_s);
        QVERIFY(std::ranges::contains(named(u"array"_s)->findChildren<QComboBox*>(), u"Heat map"_s,
                                      &QComboBox::currentText));
    }

    void aRefusalEndsInOneFullStop() {
        runTo(u"sums.c"_s, u"mpicc"_s, 30, u"1 > 0"_s);
        m_window->actions()->palette->trigger();
        auto* entry = qobject_cast<QLineEdit*>(QApplication::focusWidget());
        QVERIFY(entry != nullptr);
        QTest::keyClicks(entry, u"print missing rank 0"_s);
        QTest::keyClick(entry, Qt::Key_Return);
        BECOMES(entry->parentWidget()->findChild<QPlainTextEdit*>()->toPlainText(),
                u"print: rank 0: No symbol \"missing\" in current context."_s);
    }

    void copiesAValueAndDatesAnExplanation() {
        runTo(u"sums.c"_s, u"mpicc"_s, 15, u"step == 2"_s);
        auto* view = in<QTreeView>(u"variables"_s);
        const auto total = [view] {
            return view->model()->match(view->model()->index(0, 0), Qt::DisplayRole, u"total"_s).value(0);
        };
        BECOMES(total().siblingAtColumn(1).data().toString(), u"20.5"_s);
        emit view->customContextMenuRequested(view->visualRect(total()).center());
        auto* menu = qobject_cast<QMenu*>(QApplication::activePopupWidget());
        QCOMPARE(menu->actions().last()->text(), u"Copy value"_s);
        QTest::mouseClick(menu, Qt::LeftButton, {}, menu->actionGeometry(menu->actions().last()).center());
        QCOMPARE(QApplication::clipboard()->text(), u"20.5"_s);

        start(u"explain"_s);
        const auto* summary = in<QTextBrowser>(u"explanation"_s);
        SOON(idle() && summary->toPlainText().contains(u"has not finished"));
        QVERIFY(!summary->toPlainText().contains(u"has exited since"));
        click(u"Continue"_s);
        SOON(summary->toPlainText().contains(u"has exited since"));
    }

    void aDeadlockOffersItsStack() {
        openWindow();
        LaunchSpec launch;
        launch.program = QStringLiteral(DEMO);
        launch.workingDirectory = m_folder.emplace().path();
        m_window->setLaunch(launch);
        click(u"Run"_s);
        click(u"Show the stack"_s);
        SOON(idle() && m_window->look()->frame() >= 0 && currentLine().contains(u"MPI_Recv"));
        QVERIFY(button(u"Explain"_s) != nullptr && button(u"Show the stack"_s) == nullptr);
    }

    void outlinesPython() {
        const auto operands = [](const QString& code) {
            return pythonOutline(code).front().operands().join(u';');
        };
        QCOMPARE(operands(u"a[i] = f(b.c[j, 'x y'], k=n) + d.pop() # e"_s), u"i;b.c[j, 'x y'];j;n;d"_s);
        QCOMPARE(operands(u"s += sum(v[m] for m in r if 1e5 == q[g(1)])"_s), u"s;r;q"_s);
        QRandomGenerator random(1);
        const QStringList parts = u"for |x|:|\n|\n  |'|\"\"\"|\\|#|(|]|[|def |=|."_s.split(u'|');
        for (int round = 0; round < 2000; ++round) {
            QString text;
            for (int i = random.bounded(30); i > 0; --i) {
                text += parts[random.bounded(parts.size())];
            }
            int before = 0;
            for (const PythonStatement& one : pythonOutline(text)) {
                QVERIFY(std::exchange(before, one.last) < one.first && one.last <= one.blockEnd);
                QVERIFY(one.blockEnd <= text.count(u'\n') + 1 && one.code.contains(one.operands().value(0)));
            }
        }
    }
};

QTEST_MAIN(SourceWindowTest)
#include "moc_laptop_window.cpp" // NOLINT(bugprone-suspicious-include): made by moc
#include "source_test.moc"
