// Time steps, edits and good runs in the window.
#include "replay/debugger/session/steps/time_steps.h"
#include "tests/e2e/daily/laptop_window.h"

#include "app/source/run_annotator.h"
#include "app/widgets/short_numbers.h"
#include "tests/e2e/daily/one_moment.h"

#include <QComboBox>

class DailyWindowTest : public LaptopWindow {
    Q_OBJECT

    QString firstDimmedOutput() {
        return in<QPlainTextEdit>(u"output"_s)->extraSelections().value(0).cursor.selectedText();
    }

    struct Compared {
        int values = 0;
        int hovers = 0;
        int earlierHovers = 0;
    };

    bool showsValues() {
        return idle() && !m_window->findChild<VariablesDock*>()->reading() && m_window->look()->frame() >= 0;
    }
    int frameLine() { return m_window->look()->frames().at(m_window->look()->frame()).line; }
    QString inVariables(const QString& name) {
        return valueInPanel(*m_window->findChild<VariablesDock*>()->model(), name);
    }
    void expectOneMoment(Compared& compared) {
        if (!showsValues()) {
            return;
        }
        for (const auto& [name, value] : undatedValues(editor()->overlay(), frameLine())) {
            if (const QString listed = inVariables(name); !listed.isEmpty()) {
                const QString label = u"%1 in line %2: "_s.arg(name).arg(value.line);
                QCOMPARE(label + value.text, label + listed);
                ++compared.values;
            }
        }
    }
    /// The hover over each assigned variable has the value of Variables, or that of the line that it names.
    void expectHoversAgree(Compared& compared) {
        const RunOverlay& overlay = editor()->overlay();
        for (int line = 1; line <= editor()->lines(); ++line) {
            for (const RunOverlay::Piece& piece : overlay.piecesOf(line)) {
                const QString name = piece.value.name;
                if (piece.kind != RunOverlay::Piece::Kind::Value || inVariables(name).isEmpty()) {
                    continue;
                }
                editor()->revealLine(line);
                const QString text = editor()->text(line - 1);
                const qsizetype column = text.indexOf(QRegularExpression(uR"(\b%1\b)"_s.arg(name)));
                expectHover(pointOf(line, text.mid(column)), name + u" = "_s);
                QVERIFY(hovered() != nullptr);
                const QString shown = withShortNumbers(hovered()->text(1));
                const QLabel* moment = in<QLabel>(u"valuePopup"_s);
                if (overlay.momentOf(line).isEmpty()) {
                    QCOMPARE(shown, inVariables(name));
                    ++compared.hovers;
                } else {
                    QVERIFY(moment != nullptr);
                    QCOMPARE(moment->text(), u"From line %1, in %2"_s.arg(line).arg(overlay.momentOf(line)));
                    QCOMPARE(shown, withShortNumbers(piece.value.text));
                    ++compared.earlierHovers;
                }
                press(Qt::Key_Shift);
            }
        }
    }
    void chooseEarlierIteration(int loop) {
        editor()->revealLine(loop);
        for (const RunOverlay::Piece& piece : editor()->overlay().piecesOf(loop)) {
            if (piece.kind == RunOverlay::Piece::Kind::Earlier) {
                QTest::mouseClick(editor()->viewport(), Qt::LeftButton, {}, piece.area.center());
            }
        }
    }
    void awaitRest() {
        for (const QString& verb : {u"rollback"_s, u"forward"_s, u"reverse-next"_s, u"goto-time-step"_s}) {
            SOON(!m_window->actions()->commands()->isAtWork(verb));
        }
        SOON(m_window->actions()->commands()->whyNot(u"goto-time-step 3"_s).isEmpty());
    }
    /// Checks the frame of main in this step, and again in an earlier iteration of its sweeps.
    void expectOneMomentInStep(int step, Compared& compared) {
        awaitRest();
        start(u"when sweep == 3 && step == %1 at nested_steps.c:29 rank 0"_s.arg(step));
        SOON(showsValues() && inVariables(u"sweep"_s) == u"3" &&
             inVariables(u"step"_s) == QString::number(step));
        for (int earlier = 0; earlier < 2; ++earlier) {
            SOON(showsValues() && !m_window->findChild<RunAnnotator*>()->busy());
            expectOneMoment(compared);
            expectHoversAgree(compared);
            chooseEarlierIteration(28);
        }
    }

  private slots:
    /// Rank 0 sends twelve rows with the events 3 to 26, broadcasts, and then waits for a result.
    void fourBasicUses() {
        openWindow();
        LaunchSpec launch;
        launch.program = QStringLiteral(DEMO);
        launch.workingDirectory = m_folder.emplace().path();
        m_window->setLaunch(launch);
        click(u"Run"_s);
        SOON(says(u"deadlockBanner"_s, u"Deadlock"_s));
        api().notices().say(Severity::Warning, u"Mind this."_s);
        QVERIFY(m_window->messageBar()->isVisible() && button(u"Explain"_s) != nullptr);
        shoot(u"deadlock"_s);

        click(u"Message back"_s);
        SOON(isAt(0, 29) && says(u"pastBanner"_s, u"In the past"_s));
        QVERIFY(!m_window->messageBar()->isVisible());
        shoot(u"messageBack"_s);

        click(u"Message back"_s);
        click(u"Message back"_s);
        SOON(isAt(0, 25));

        clickInMenu(
            m_window->actions()->axisLogical); // on the time axis, a call can be narrower than a pixel
        click(u"Whole run"_s);
        clickCall(5);
        clickCall(13);
        shoot(u"stopline"_s);
        click(u"Go to stopline"_s);
        SOON(isAt(0, 13));

        click(u"Continue"_s);
        SOON(says(u"deadlockBanner"_s, u"Deadlock"_s));
        click(u"Undo"_s);
        SOON(isAt(0, 13) && says(u"pastBanner"_s, u"In the past"_s));
        api().notices().say(Severity::Warning, u"Mind this."_s);
        QVERIFY(m_window->messageBar()->isVisible() && button(u"Return to the present"_s) != nullptr);
    }

    void theMouseNamesElementsAndCallsNothing() {
        constexpr int kLine = 22;
        run(u"elements.f90"_s, u"mpif90"_s);
        SOON(api().ranks().allStopped() && idle() && editor() != nullptr && currentLine().contains(u"abort"));
        expectHover(pointOf(kLine, u"t(i"_s), u"s%t(i, order(1)) = 6<"_s);
        expectHover(pointOf(kLine, u"tally"_s), u"tally = "_s);
        chooseInMenu(pointOf(kLine, u"t(i"_s), u"Add watch"_s);
        chooseInMenu(pointOf(kLine, u"tally"_s), u"Add watch"_s);
        QCOMPARE(m_window->findChild<VariablesDock*>()->model()->watches().join(u';'),
                 u"s%t(i, order(1));tally"_s);
        expectHover(pointOf(kLine, u"calls"_s), u"calls = 0<"_s);
        chooseInMenu(pointOf(kLine, u"t(i"_s), u"View as array"_s);
        QVERIFY(std::ranges::any_of(named(u"array"_s)->findChildren<QLineEdit*>(),
                                    [](const QLineEdit* one) { return one->text() == u"s%t"; }));
    }

    void theHoverOpens() {
        constexpr int kLine = 22;
        run(u"elements.f90"_s, u"mpif90"_s);
        SOON(api().ranks().allStopped() && idle() && editor() != nullptr && currentLine().contains(u"abort"));
        expectHover(pointOf(kLine, u"t(i"_s), u"s%t(i, order(1)) = 6<"_s);
        click(u"Copy"_s);
        QCOMPARE(QApplication::clipboard()->text(), u"6"_s);
        QVERIFY(hovered() == nullptr);
        expectHover(pointOf(kLine, u"s%t"_s), u"s = "_s);
        SOON(hovered()->childIndicatorPolicy() == QTreeWidgetItem::ShowIndicator);
        hovered()->setExpanded(true);
        SOON(hovered()->childCount() > 0);
        QCOMPARE(hovered()->child(0)->text(1).left(3), u"(1:"_s);
        click(u"Watch"_s);
        QCOMPARE(m_window->findChild<VariablesDock*>()->model()->watches(), QStringList{u"s"_s});
        expectHover(pointOf(kLine, u"t(i"_s), u"s%t(i, order(1)) = 6<"_s);
        click(u"Picture"_s);
        QVERIFY(std::ranges::any_of(named(u"array"_s)->findChildren<QComboBox*>(), [](const QComboBox* one) {
            return one->isVisible() && one->currentText() == u"Heat map";
        }));
    }

    void findsFunctionsByName() {
        prepare(u"sums.c"_s, u"mpicc"_s);
        SOON(editor() != nullptr);
        const int line = 30;
        editor()->setCursorPosition(line - 1, int(editor()->text(line - 1).indexOf(u"weigh")) + 1);
        press(Qt::Key_F12);
        SOON(currentLine().startsWith(u"static double weigh("));
        m_window->activateWindow();
        SOON(m_window->isActiveWindow());
        m_window->actions()->palette->trigger();
        auto* entry = qobject_cast<QLineEdit*>(QApplication::focusWidget());
        QTest::keyClicks(entry, u"break we\t"_s);
        QCOMPARE(entry->text(), u"break weigh"_s);
    }

    void findsTypeBoundProcedures() {
        prepare(u"bound.f90"_s, u"mpif90"_s);
        SOON(editor() != nullptr);
        const int line = 21;
        editor()->setCursorPosition(line - 1, int(editor()->text(line - 1).indexOf(u"advance")) + 1);
        press(Qt::Key_F12);
        SOON(currentLine().contains(u"subroutine heat_step("));
    }

    void anUnchangedRunIsTheSame() {
        run(u"springs.cpp"_s, u"mpicxx"_s);
        click(u"Keep as the good run"_s);
        SOON(named(u"goodRunOffer"_s)->isVisible());
        emit m_window->look()->viewWanted(u"array"_s, u"size"_s);
        click(u"Restart"_s);
        click(u"Compare with the good run"_s);
        SOON(in<QTextBrowser>(u"explanation"_s)->toPlainText().startsWith(u"Same as the good run."));
        QVERIFY(named(u"array"_s)->isVisible());
        emit m_window->look()->viewWanted(u"comparison"_s, {});
        SOON(std::ranges::any_of(named(u"comparison"_s)->findChildren<QLabel*>(), [](const QLabel* one) {
            return one->text().startsWith(u"Same as the good run. No difference in ");
        }));
    }

    void textsKeepTheirContent() {
        QCOMPARE(withShortFile(u"module_of_the_heat_solver.f90:295: 1.5"_s), u"modul…eat_solver:295: 1.5"_s);
        QCOMPARE(withShortFile(u"heat.c:7"_s), u"heat.c:7"_s);
        QCOMPARE(shortValue(u"{a = std::vector of length 2, capacity 4 = {1, 2}, b = {_M_elems = {3, 4}}}"_s),
                 u"{a = [2] {1, 2}, b = {3, 4}}"_s);
        QCOMPARE(shortValue(u"std::unique_ptr<int> = {get() = 0x10}"_s), u"{0x10}"_s);
        QCOMPARE(shortValue(u"( base = ( root = (  ) ), n = 1 )"_s), u"( n = 1 )"_s);
        QCOMPARE(shortValue(uR"("std::map with 2 elements")"_s), uR"("std::map with 2 elements")"_s);
    }

    void panelsFollowAMove() {
        runToStep(2);
        auto* diagram = m_window->findChild<viewer::DiagramWidget*>();
        const auto here = [this] {
            return api().recording().timeline().callAt(RankId(0), api().ranks().rank(RankId(0)).place.event);
        };
        QVERIFY(diagram->plotRect().height() >= 100);
        click(u"Zoom in"_s);
        m_window->look()->selectCall(here());
        const viewer::AxisView before = diagram->geometry().view;
        named<QSlider>(u"timeStep"_s)->setValue(11);
        SOON(isInStep(11) && m_window->look()->call() == here());
        QVERIFY(diagram->geometry().view.begin > before.begin);
        QCOMPARE(diagram->geometry().view.span(), before.span());
        start(u"when argc > 0 at nested_steps.c:21 rank 0"_s);
        SOON(idle() && diagramShows(EventIndex(2)));
    }

    void printedOutputIsNotDimmed() {
        run(u"slabs.f90"_s, u"mpif90"_s);
        SOON(api().ranks().retired() && button(u"of 10"_s) != nullptr);
        start(u"when step == 4 at slabs.f90:22 rank 0"_s);
        const auto* output = in<QPlainTextEdit>(u"output"_s);
        SOON(isInStep(4) &&
             output->extraSelections().value(0).cursor.selectedText().simplified().startsWith(u"[0] 4 "));
    }

    /// The user waits for nothing, so most keys meet a move that is under way.
    void survivesRandomKeys() {
        runToStep(6);
        clickInMenu(named<QAction>(u"showCounts"_s));
        const std::array keys{Qt::ALT | Qt::Key_PageUp,     Qt::ALT | Qt::Key_PageDown,
                              Qt::ALT | Qt::Key_Left,       Qt::ALT | Qt::Key_Right,
                              Qt::ALT | Qt::Key_End,        Qt::SHIFT | Qt::Key_Escape,
                              Qt::CTRL | Qt::Key_PageDown,  Qt::CTRL | Qt::SHIFT | Qt::Key_F10,
                              QKeyCombination(Qt::Key_F10), QKeyCombination(Qt::Key_F11),
                              QKeyCombination(Qt::Key_F6)};
        QRandomGenerator random(1);
        Compared compared;
        for (int i = 0; i < 80; ++i) {
            const QKeyCombination key = keys.at(random.bounded(quint32(keys.size())));
            press(key.key(), key.keyboardModifiers());
            QTest::qWait(random.bounded(300));
            const QPoint point(random.bounded(100, 400), random.bounded(300));
            QHelpEvent hover(QEvent::ToolTip, point, editor()->mapToGlobal(point));
            QCoreApplication::sendEvent(editor()->viewport(), &hover);
            expectOneMoment(compared);
            if (i % 4 == 3) { // the user looks at the result
                awaitRest();
                SOON(idle() && !m_window->findChild<RunAnnotator*>()->busy() &&
                     !m_window->findChild<VariablesDock*>()->reading());
                expectOneMoment(compared);
                expectHoversAgree(compared);
            }
            QVERIFY(!QTest::currentTestFailed());
            chooseEarlierIteration(random.bounded(2) == 0 ? 24 : 28);
        }
        press(Qt::Key_Escape, Qt::ShiftModifier);
        expectOneMomentInStep(random.bounded(2, 12), compared);
        qInfo("compared %d values, %d hovers and %d earlier ones", compared.values, compared.hovers,
              compared.earlierHovers);
        QVERIFY(compared.values > 0 && compared.hovers > 0 && compared.earlierHovers > 0);
        awaitRest();
        start(u"goto-time-step 3"_s);
        SOON(isInStep(3));
        SOON(std::ranges::count(editor()->overlay().piecesOf(26), u"load = 3"_s, &RunOverlay::Piece::text) ==
             1);
    }

    void keysAddUp() {
        runToStep(11);
        press(Qt::Key_PageUp, Qt::AltModifier, 5);
        SOON(isInStep(6));
        const std::uint64_t event = api().ranks().rank(RankId(0)).place.event.value();

        auto* number = named(u"timeStep"_s)->parentWidget()->findChild<QSpinBox*>();
        SOON(number->value() == 6);
        number->setFocus();
        number->selectAll();
        press(Qt::Key_3);
        emit m_window->look()->stackChanged(); // a refresh must not discard the digit
        press(Qt::Key_Return);
        SOON(isInStep(3));
        press(Qt::Key_Z, Qt::ControlModifier);
        SOON(isInStep(6));

        press(Qt::Key_Left, Qt::AltModifier, 5);
        SOON(isAt(0, event - 10));
        const auto moves = api().history().entries().size();
        press(Qt::Key_F10, Qt::ControlModifier | Qt::ShiftModifier, 3);
        SOON(idle() && api().history().entries().size() == moves + 3);
        SOON(firstDimmedOutput().startsWith(u"[0] step 5 row 1:"));
    }

    void anInterruptedSearchShowsNoOtherSteps() {
        run(u"rare_output.c"_s);
        SOON(api().ranks().retired() && button(u"of 400"_s) != nullptr);
        replay::TimeSteps& steps = api().timeSteps();
        const RankId other(1);
        QSet<quint32> counts;
        const QObject listener;
        connect(&steps, &replay::TimeSteps::changed, &listener, [&] {
            if (const replay::StepLoop* loop = steps.chosen(other)) {
                counts.insert(quint32(loop->last()));
            }
        });
        steps.update(other);
        start(u"values step at rare_output.c:12 rank 0"_s);
        SOON(!steps.busy(other) && idle());
        steps.update(other);
        SOON(!steps.busy(other));
        QCOMPARE(counts, QSet<quint32>{400});
    }

    void aLongRunHasItsOwnNumbers() {
        run(u"rare_output.c"_s, u"mpicc -DSTEPS=10000"_s);
        SOON(api().ranks().retired() && button(u"of 10,000"_s) != nullptr);
        named<QSlider>(u"timeStep"_s)->setValue(9);
        SOON(idle() && in<QLabel>(u"pastBanner"_s)->text().contains(u"time step 9 of 10000"));
    }

    void theBannerNamesARace() {
        run(u"../../true_replay/programs/staggered_sum.c"_s, u"mpicc -fopenmp"_s);
        SOON(api().ranks().retired() && idle());
        click(u"Message back"_s);
        SOON(idle() && says(u"pastBanner"_s, u"In the past"_s));
        click(u"Message back"_s);
        SOON(says(u"pastBanner"_s, u"has a data race on `hits`"_s));
        shoot(u"race"_s);
    }

    void stepsThroughTime() {
        runToStep(6);
        VariablesModel* variables = m_window->findChild<VariablesDock*>()->model();
        const auto watch = [variables](int column) { return variables->index(0, column).data().toString(); };
        variables->setData(variables->index(variables->rowCount() - 1, 0), u"step"_s, Qt::EditRole);
        press(Qt::Key_PageUp, Qt::AltModifier);
        SOON(isInStep(5) && watch(1) == u"5");
        QCOMPARE(in<QLabel>(u"pastBanner"_s)->text().count(u"verified"_s), 0);
        QCOMPARE(m_window->rankStrip()->content().place, u"before MPI_Bcast"_s);
        const auto* output = in<QPlainTextEdit>(u"output"_s);
        SOON(output->extraSelections().value(0).cursor.selectedText().startsWith(u"[0] step 5 row 1:"));
        QVERIFY(editor()->SendScintilla(QsciScintilla::SCI_LINESONSCREEN) >= 22);
        shoot(u"step"_s);

        start(u"goto-iteration 100"_s);
        SOON(isInStep(2) && watch(1) == u"2" && watch(2) == u"in main");
        emit m_window->look()->viewWanted(u"whole-array"_s, u"field[0:10][0:16] ghost 1,0"_s);
        auto* picture = m_window->findChild<ArrayPicture*>();
        SOON(picture->scan() != nullptr);
        const QRect slider = named(u"timeStep"_s)->geometry();
        const double before = picture->scan()->range().high;
        named<QSlider>(u"timeStep"_s)->setValue(9);
        SOON(isInStep(9) && picture->scan() != nullptr && picture->scan()->range().high > before);
        QCOMPARE(picture->scan()->count(), 256);
        QVERIFY(picture->plotRect().height() >= 240); // the panels above it keep their room
        QCOMPARE(named(u"timeStep"_s)->geometry(), slider);
        SOON(output->extraSelections().value(0).cursor.selectedText().startsWith(u"[0] step 9 row 1:"));
        shoot(u"array"_s);

        QTest::mouseClick(picture, Qt::LeftButton, {}, picture->plotRect().center().toPoint() + QPoint(4, 4));
        SOON(!api().origin().chain().links.isEmpty() && idle());
        QVERIFY(picture->isVisible() && named(u"origin"_s)->isVisible());
        QCOMPARE(in<QLineEdit>(u"origin"_s)->text(), u"field[8][8]"_s);
        shoot(u"cell"_s);
        QCOMPARE(m_window->actions()->undo->text(), u"&Undo the search"_s);
        in<QLineEdit>(u"origin"_s)->setFocus();
        QTest::keyClick(m_window->windowHandle(), Qt::Key_Z, Qt::ControlModifier);
        SOON(m_session->api().history.nextRedo().has_value() && isInStep(9));
        SOON(m_window->statusBar()->currentMessage().startsWith(u"Undid the search: "));
    }

    void arraysKeepTheirShape() {
        runToStep(3);
        emit m_window->look()->viewWanted(u"array"_s, u"field"_s);
        SOON(in<QLineEdit>(u"array"_s)->text() == u"field[0:160]" && idle());

        // The values show the ghost cells after an exchange, but not at the start of a step.
        start(u"break nested_steps.c:30"_s);
        click(u"Continue"_s);
        SOON(idle() && api().ranks().rank(RankId(0)).location.line == 30 &&
             api().ranks().rank(RankId(1)).location.line == 30);
        emit m_window->look()->viewWanted(u"whole-array"_s, u"field[0:10][0:16]"_s);
        auto* picture = m_window->findChild<ArrayPicture*>();
        SOON(picture->scan() != nullptr);
        const WholeArray before = picture->scan()->array();
        const double highest = picture->scan()->range().high;
        QCOMPARE(before.extent[1], 16);
        SOON(button(u"of 12"_s) != nullptr); // the breakpoint may have made rank 1 the shown one
        named<QSlider>(u"timeStep"_s)->setValue(9);
        SOON(isInStep(9) && picture->scan() != nullptr && picture->scan()->range().high > highest);
        QVERIFY(picture->scan()->array().extent == before.extent);
        SOON(firstDimmedOutput().startsWith(u"[0] step 9 row 1:"));
    }

    void comparesAFailedRun() {
        run(u"springs.cpp"_s, u"mpicxx"_s);
        click(u"Keep as the good run"_s);
        SOON(named(u"goodRunOffer"_s)->isVisible());
        edit(u"2 * m_x[i]"_s, u"3 * m_x[i]"_s);
        edit(u"MPI_Finalize();"_s,
             u"std::fflush(stdout); MPI_Barrier(MPI_COMM_WORLD);\nMPI_Abort(MPI_COMM_WORLD, size);"_s);
        build();
        click(u"Restart"_s);
        auto* summary = in<QTextBrowser>(u"explanation"_s);
        const auto placeOf = [summary](const QString& text) {
            return summary->cursorRect(summary->document()->find(text)).center();
        };
        SOON(summary->isVisible() && idle() && api().ranks().rank(RankId(0)).phase == RankPhase::Stopped &&
             api().ranks().rank(RankId(1)).phase == RankPhase::Stopped);
        QTest::mouseClick(summary->viewport(), Qt::LeftButton, {}, placeOf(u"Compare with the good"_s));
        SOON(api().explainer().explanation() != nullptr && idle() && currentLine().contains(u"3 * m_x"));
        QVERIFY(summary->viewport()->rect().contains(placeOf(u"1. cause ["_s)));
        QVERIFY(!summary->toPlainText().contains(u"has stopped here"));
        QTest::mouseClick(summary->viewport(), Qt::LeftButton, {}, placeOf(u"Show the facts"_s));
        QVERIFY(summary->toPlainText().contains(u"has stopped here"));
        const VariablesModel* variables = m_window->findChild<VariablesDock*>()->model();
        SOON(!variables->match(variables->index(0, 0), Qt::DisplayRole, u"m_left"_s, 1, Qt::MatchRecursive)
                  .isEmpty());
    }

    void showsABlowUp_data() {
        QTest::addColumn<bool>("onHeap");
        QTest::newRow("static") << false;
        QTest::newRow("heap") << true;
    }
    void showsABlowUp() {
        QFETCH(bool, onHeap);
        applyStyle(onHeap ? ColourStyle::Dark : ColourStyle::Light);
        run(u"overdamped.c"_s, onHeap ? u"mpicc -DON_HEAP"_s : u"mpicc"_s);
        click(u"Explain"_s);
        SOON(api().explainer().explanation() != nullptr && idle());
        auto* summary = in<QTextBrowser>(u"explanation"_s);
        QVERIFY2(summary->toPlainText().contains(u"on rank 1 grows from step 20 on"),
                 qPrintable(summary->toPlainText()));
        QVERIFY(
            !summary->document()->resource(QTextDocument::ImageResource, QUrl(u"growth:plot"_s)).isNull());
        QVERIFY(summary->find(u"in the whole"_s));
        QTest::mouseClick(summary->viewport(), Qt::LeftButton, {}, summary->cursorRect().center());
        const auto* picture = m_window->findChild<ArrayPicture*>();
        const QString cell = (onHeap ? u"[41]"_s : u"[3][5]"_s) + u" of rank 1: -4.5"_s;
        SOON(isInStep(21) && picture->scan() != nullptr && picture->mark() && picture->mark()->text == cell);
        QVERIFY(picture->isVisible());
        QCOMPARE(in<QTableView>(u"array"_s)->currentIndex().data().toString(), u"-4.5"_s);
    }

    void leadsHaveSixDigits() {
        run(u"zero_by_zero.c"_s);
        click(u"Explain"_s);
        SOON(api().explainer().explanation() != nullptr);
        QVERIFY(api().explainer().explanation()->verdicts.at(0).steps.at(0).text.contains(u"0.3333333333"));
        QVERIFY(in<QTextBrowser>(u"explanation"_s)
                    ->toPlainText()
                    .contains(QRegularExpression(uR"(mass = 0\.333333\b)"_s)));
        SOON(diagramShows(EventIndex(2)));
    }

    void longNamesLoseTheirClass() {
        run(u"springs.cpp"_s, u"mpicxx -DRing=RingOfManyMassesAndTheSpringsBetweenThem"_s);
        SOON(api().ranks().retired() && button(u"of 7"_s) != nullptr);
        start(u"goto-iteration 3"_s);
        SOON(idle() && m_window->findChild<VariablesDock*>()->windowTitle().endsWith(u"rank 0, shift"));
        const auto* stack = in<QTreeView>(u"stack"_s);
        const QModelIndex frame = stack->currentIndex().siblingAtColumn(StackModel::Function);
        QVERIFY(frame.data(Qt::ToolTipRole).toString().contains(u"BetweenThem::shift"));
        const auto widthIn = [&](int room) {
            QStyleOptionViewItem option;
            option.initFrom(stack);
            option.rect.setWidth(room);
            return stack->itemDelegateForIndex(frame)->sizeHint(option, frame).width();
        };
        QVERIFY(widthIn(100) < 100);
        QVERIFY(widthIn(1000) > 200);
    }

    void coloursFreeFormByItsText() {
        const QString file = m_home.filePath(u"free.F"_s);
        QVERIFY(QFile::copy(QStringLiteral(SOURCES "/seepage.f90"), file));
        openWindow();
        QCOMPARE(m_window->sourceView()->openFile(file, 1), QString());
        QCOMPARE(editor()->lexer()->language(), "Fortran");
    }

    void anMpiErrorHasABanner() {
        run(u"invalid_peer.c"_s);
        SOON(says(u"failureBanner"_s, u"invalid_peer.c:9: MPI_Send to 2"_s) &&
             named(u"explanation"_s)->isVisible());
        shoot(u"error"_s);
        QCOMPARE(button(u"Explain"_s)->focusPolicy(), Qt::TabFocus); // a click leaves the focus where it is
        click(u"Explain"_s);
        SOON(api().explainer().explanation() != nullptr);
        QVERIFY(api().explainer().explanation()->hasSymptom());
    }

    void showsTheRunningBuild() {
        runToStep(3);
        m_window->sourceView()->toggleBreakpointAtCursor();
        const int line = editor()->cursorLine();
        edit(u"1.0 *"_s, u"1.1 *"_s);
        build();
        SOON(editor()->showsCopy());
        QVERIFY(currentLine().contains(u"MPI_Bcast") && isInStep(3));
        shoot(u"as-built"_s);
        click(u"Restart"_s);
        SOON(button(u"&Save run…"_s) != nullptr);
        click(u"&Restart"_s);
        SOON(editor()->cursorLine() == line + 4 && idle());
        QVERIFY(currentLine().contains(u"MPI_Bcast") && !editor()->showsCopy());
    }

    void aSavedRunKeepsItsStory() {
        runToStep(3);
        emit m_window->look()->viewWanted(u"origin"_s, u"load"_s);
        SOON(api().origin().chain().links.size() == 2 && idle());
        click(u"Undo"_s);
        SOON(idle() && currentLine().contains(u"MPI_Bcast"));
        start(u"bookmark here"_s);
        SOON(says(u"pastBanner"_s, u"bookmark here"_s));
        const QString output = in<QPlainTextEdit>(u"output"_s)->toPlainText();
        const QString file = m_home.filePath(u"saved.stopline"_s);
        start(u"save "_s + file);
        SOON(api().saving().isSaved());

        openWindow();
        m_session->api().job.openRecording(file);
        SOON(says(u"pastBanner"_s, u"bookmark here"_s) && idle());
        QCOMPARE(in<QPlainTextEdit>(u"output"_s)->toPlainText(), output);
        QVERIFY(!m_window->actions()->commands()->guard()->asksBefore(u"quit"_s));
        emit m_window->look()->viewWanted(u"origin"_s, {});
        QCOMPARE(named<QTreeWidget>(u"originLinks"_s)->topLevelItemCount(), 2);
        emit m_window->diagramPane()->diagram()->chainLinkActivated(1);
        SOON(idle() && currentLine().contains(u"double load"));
        emit m_window->diagramPane()->diagram()->chainLinkActivated(2); // the bookmark's badge
        SOON(idle() && currentLine().contains(u"MPI_Bcast"));
    }

    void reachesTheBrokenLine_data() {
        QTest::addColumn<bool>("fortran");
        QTest::addColumn<bool>("dark");
        QTest::newRow("fortran-light") << true << false;
        QTest::newRow("fortran-dark") << true << true;
        QTest::newRow("cxx-light") << false << false;
        QTest::newRow("cxx-dark") << false << true;
    }
    void reachesTheBrokenLine() {
        QFETCH(bool, fortran);
        QFETCH(bool, dark);
        applyStyle(dark ? ColourStyle::Dark : ColourStyle::Light);
        fortran ? run(u"seepage.f90"_s, u"mpif90"_s) : run(u"springs.cpp"_s, u"mpicxx"_s);
        SOON(api().ranks().retired() && button(fortran ? u"of 9"_s : u"of 7"_s) != nullptr);
        shoot(u"exited"_s);
        click(u"Keep as the good run"_s);
        SOON(named(u"goodRunOffer"_s)->isVisible());
        const QString bad = fortran ? u"0.52d0 * rain"_s : u"3 * m_x[i]"_s;
        edit(fortran ? u"0.25d0 * rain"_s : u"2 * m_x[i]"_s, bad);
        QSettings().setValue(u"build"_s + m_folder->path(), m_build);
        m_window->actions()->build->trigger();
        click(u"Build and restart"_s);
        SOON(button(u"Compare with the good run"_s) != nullptr);
        shoot(u"offer"_s);
        QVERIFY(m_window->actions()->commands()->guard()->asksBefore(u"keep-good"_s));
        click(u"Compare with the good run"_s);
        SOON(api().explainer().explanation() != nullptr && idle());
        auto* summary = in<QTextBrowser>(u"explanation"_s);
        QVERIFY(summary->isVisible());
        QCOMPARE(summary->extraSelections().value(0).cursor.selectedText(), bad.section(u' ', 0, 0));
        const QPoint link = summary->cursorRect(summary->document()->find(u"1. cause ["_s)).center();
        QTest::mouseClick(summary->viewport(), Qt::LeftButton, {}, link);
        SOON(isInStep(fortran ? 4 : 1) && currentLine().contains(bad));
        emit m_window->look()->viewWanted(u"comparison"_s, {});
        SOON(named<QTreeWidget>(u"comparisonList"_s)->topLevelItemCount() > 0);
    }
};

QTEST_MAIN(DailyWindowTest)
#include "moc_laptop_window.cpp" // NOLINT(bugprone-suspicious-include): made by moc
#include "window_test.moc"
