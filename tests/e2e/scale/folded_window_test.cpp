// Large jobs in the window, whose diagram and strip fold the ranks that behave alike, and which loads only
// their last events.
#include "tests/e2e/daily/laptop_window.h"

#include "replay/debugger/session/api/partial_load_api.h"
#include "replay/model/describe/words.h"
#include "viewer/model/row_order.h"

#define EVENTUALLY(actual, expected) QTRY_COMPARE_WITH_TIMEOUT(actual, expected, 240'000)

class FoldedWindowTest : public LaptopWindow {
    Q_OBJECT

    viewer::DiagramWidget* diagram() { return m_window->diagramPane()->diagram(); }

    void runJob(const QString& program, int ranks, LaunchSpec launch = {}) {
        openWindow();
        launch.program = QStringLiteral(PROGRAMS "/") + program;
        launch.ranks = ranks;
        launch.workingDirectory = m_folder.emplace().path();
        m_window->setLaunch(launch);
        click(u"Run"_s);
    }

    /// Lists the ranks of each row, from the top.
    QString rows() {
        QStringList texts;
        if (const auto order = diagram()->foldedRows(); order && !diagram()->busy()) {
            for (const viewer::RankRow& row : order->rows()) {
                texts << (row.alike.ranks.empty()
                              ? QString::number(row.rank)
                              : rankSetText({row.alike.ranks.begin(), row.alike.ranks.end()}));
            }
        }
        return texts.join(u" | ");
    }

    /// Lists the ranks at each event. It is empty during a move.
    QString places() {
        std::map<std::uint64_t, QVector<int>> ranksAt;
        for (int rank = 0; idle() && rank < api().ranks().rankCount(); ++rank) {
            ranksAt[api().ranks().live(RankId(rank)).place.event.value()] << rank;
        }
        QStringList texts;
        for (const auto& [event, ranks] : ranksAt) {
            texts << u"%1 at %2"_s.arg(rankSetText(ranks)).arg(event);
        }
        return texts.join(u"; ");
    }

    void clickTile(int rank) {
        auto* strip = m_window->findChild<RankStrip*>();
        SOON(strip->content().folds == diagram()->foldedRows());
        QTest::mouseClick(strip, Qt::LeftButton, {}, strip->tileRect(rank).center());
        QCOMPARE(api().ranks().shownRank(), RankId(rank));
    }

    void clickBox(int rank, std::uint32_t call) {
        SOON(!diagram()->busy());
        const std::vector<viewer::Box>& boxes = diagram()->geometry().boxes;
        const auto box = std::ranges::find_if(
            boxes, [&](const viewer::Box& one) { return one.row == rank && one.call == call; });
        QVERIFY(box != boxes.end());
        const QPoint centre((box->x0 + box->x1) / 2, (box->y0 + box->y1) / 2);
        QTest::mouseClick(diagram(), Qt::LeftButton, {}, diagram()->plotRect().topLeft() + centre);
        QVERIFY(diagram()->selection() == CallRef(RankId(rank), CallIndex(call)));
    }

    /// Returns the first loaded event of rank 0, or 0 while the window is at work.
    std::uint64_t loadedFrom() {
        const bool isAtRest = idle() && !m_window->actions()->commands()->isAtWork(u"refresh"_s) &&
                              !diagram()->busy() && api().recording().hasEvents();
        return isAtRest ? api().recording().timeline().firstEvent(RankId(0)).value() : 0;
    }

    /// Returns the left edge of the box of rank 0 that has this event, or -1 if that is out of sight.
    int edgeOf(std::uint64_t event) {
        const auto call = api().recording().timeline().callAt(RankId(0), EventIndex(event));
        const std::vector<viewer::Box>& boxes = diagram()->geometry().boxes;
        const auto box = std::ranges::find_if(boxes, [&](const viewer::Box& one) {
            return call && one.row == 0 && one.call == call->call.value();
        });
        return box != boxes.end() ? box->x0 : -1;
    }

    /// Presses the key until the diagram asks for earlier events.
    void pressUntilLoad(Qt::Key key) {
        constexpr int kMostPresses = 100;
        for (int i = 0; i < kMostPresses && !m_window->actions()->commands()->isAtWork(u"refresh"_s); ++i) {
            QTest::keyClick(diagram(), key);
        }
        QVERIFY(m_window->actions()->commands()->isAtWork(u"refresh"_s));
    }

  private slots:
    void loadsEarlierEvents_data() {
        QTest::addColumn<bool>("isRecording");
        QTest::addColumn<quint64>("events");
        QTest::newRow("Job") << false << quint64{1604};
        QTest::newRow("Recording") << true << quint64{1608};
    }

    /// Each load brings four times as many events, and leaves the calls where they are on the screen.
    void loadsEarlierEvents() {
        QFETCH(const bool, isRecording);
        QFETCH(const quint64, events);
        qputenv("STOPLINE_RECENT_EVENTS", "20");
        const auto restore = qScopeGuard([] { qunsetenv("STOPLINE_RECENT_EVENTS"); });
        openWindow();
        api().recording().partialLoad()->allow();
        LaunchSpec launch;
        launch.program = QStringLiteral(PROGRAMS "/relay_steps");
        launch.ranks = 3;
        launch.workingDirectory = m_folder.emplace().path();
        if (isRecording) {
            const QString file = m_folder->filePath(u"run.stopline"_s);
            QCOMPARE(QProcess::execute(QCoreApplication::applicationDirPath() + u"/stopline"_s,
                                       {u"record"_s, u"-o"_s, file, u"-n"_s, u"3"_s, launch.program}),
                     0);
            api().job().openRecording(file);
        } else {
            m_window->setLaunch(launch);
            start(u"break finished"_s);
            click(u"Run"_s);
            SOON(isAt(0, events));
        }
        const std::uint64_t first = events + 1 - 20;
        EVENTUALLY(loadedFrom(), first);
        clickInMenu(m_window->actions()->axisLogical);
        SOON(!diagram()->busy());
        shoot(u"partialAtFirst"_s);

        pressUntilLoad(Qt::Key_A);
        const int edge = edgeOf(first);
        QVERIFY(edge > 0);
        EVENTUALLY(loadedFrom(), events + 1 - 80);
        shoot(u"partialAfterPan"_s);
        QCOMPARE(edgeOf(first), edge);

        pressUntilLoad(Qt::Key_S);
        EVENTUALLY(loadedFrom(), events + 1 - 320);
        shoot(u"partialAfterZoom"_s);

        // Whole run overtakes a load that is under way.
        pressUntilLoad(Qt::Key_S);
        QTest::mouseClick(button(u"Whole run"_s), Qt::LeftButton);
        EVENTUALLY(loadedFrom(), 1U);
        QVERIFY(!api().recording().timeline().isPartial());
        shoot(u"partialAfterWholeRun"_s);
        QVERIFY(diagram()->geometry().view.begin <= 0);
        QVERIFY(diagram()->geometry().view.end >= qint64(events) * viewer::kUnitsPerEvent);
    }

    /// The rounds of the ring have the events 3 to 8, and the further message has 9 and 10.
    void goesBackWithRealRanks() {
        const QString present = u"0-39,42-71 at 8; 40,41 at 10"_s;
        runJob(u"sleepy_ring"_s, 72);
        EVENTUALLY(places(), present);
        click(u"Pause"_s);
        SOON(api().ranks().allStopped());
        EVENTUALLY(rows(), u"40 | 41 | 39 | 42 | 0 | 1-38,43-71"_s);

        clickTile(40);
        click(u"Message back"_s);
        EVENTUALLY(places(), u"0-39,42-71 at 8; 40,41 at 9"_s);
        click(u"Undo"_s);
        EVENTUALLY(places(), present);
        EVENTUALLY(rows(), u"40 | 41 | 39 | 42 | 0-38,43-71"_s);

        clickInMenu(m_window->actions()->axisLogical);
        click(u"Whole run"_s);
        clickBox(0, 2);
        shoot(u"foldedStopline"_s);
        click(u"Go to stopline"_s);
        EVENTUALLY(places(), u"0-71 at 5"_s);
        SOON(says(u"pastBanner"_s, u"In the past"_s));
        shoot(u"foldedPast"_s);
        click(u"Undo"_s);
        EVENTUALLY(places(), present);
    }

    void findsTheOddOneOfSimulatedRanks() {
        qputenv("STOPLINE_GDB_RANKS", "0");
        const auto restore = qScopeGuard([] { qunsetenv("STOPLINE_GDB_RANKS"); });
        LaunchSpec launch;
        launch.launcher = QStringLiteral(PROGRAMS "/simulated_launcher");
        launch.arguments = {u"collectives"_s, u"3"_s, u"hang"_s};
        runJob(u"idle"_s, 1024, launch);
        EVENTUALLY(says(u"deadlockBanner"_s, u"rank 1023 is the odd one out"_s), true);
        click(u"Pause"_s);
        EVENTUALLY(api().ranks().allStopped(), true);
        EVENTUALLY(rows(), u"1023 | 0 | 1-1022"_s);
        clickTile(1023);
        QCOMPARE(api().ranks().rank(RankId(1023)).callName, u"MPI_Recv"_s);
    }
};

QTEST_MAIN(FoldedWindowTest)
#include "../daily/moc_laptop_window.cpp" // NOLINT(bugprone-suspicious-include): made by moc
#include "folded_window_test.moc"
