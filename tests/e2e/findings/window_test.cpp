// The banner and the Findings panel on real ranks.
#include "app/panels/diagram/diagram_pane.h"
#include "app/panels/status/rank_strip.h"
#include "app/script/diagram_marks.h"
#include "app/views/findings_dock.h"
#include "app/views/wait_graph_view.h"
#include "app/widgets/look.h"
#include "app/window/main_window.h"
#include "replay/analyses/assembly/session.h"
#include "viewer/widget/diagram_widget.h"

#include <QAbstractButton>
#include <QLabel>
#include <QTemporaryDir>
#include <QTest>
#include <QTreeView>

using namespace stopline;
using namespace stopline::app;
using namespace stopline::replay;
using namespace Qt::StringLiterals;

#define SOON(condition) QVERIFY2(QTest::qWaitFor([&] { return condition; }, 30000), #condition)

class FindingsWindowTest : public QObject {
    Q_OBJECT

    QTemporaryDir m_folder;
    std::unique_ptr<Session> m_session;
    std::unique_ptr<MainWindow> m_window;
    FindingsDock* m_dock = nullptr;

    void open(const QString& program, const QStringList& arguments = {}) {
        m_session = std::make_unique<Session>();
        m_window = std::make_unique<MainWindow>(UsesAll(m_session->api()), MainWindow::Memory::None);
        m_dock = m_window->findChild<FindingsDock*>();
        LaunchSpec launch;
        launch.program = QStringLiteral(PROGRAMS "/") + program;
        launch.arguments = arguments;
        launch.ranks = 2;
        launch.workingDirectory = m_folder.path();
        m_window->setLaunch(launch);
        m_window->show();
    }

    static void click(QWidget* parent, const QString& text) {
        const auto buttons = parent->findChildren<QAbstractButton*>();
        const auto button = std::ranges::find(buttons, text, &QAbstractButton::text);
        QVERIFY(button != buttons.end() && (*button)->isEnabled());
        (*button)->click();
    }

    /// Whether the labels of the diagram's rows have this colour.
    [[nodiscard]] bool labelsHave(QRgb colour) const {
        viewer::DiagramWidget* diagram = m_window->diagramPane()->diagram();
        const QRect plot = diagram->plotRect();
        const QImage labels = diagram->grab(QRect(0, plot.top(), plot.left(), plot.height())).toImage();
        const auto* pixels = reinterpret_cast<const QRgb*>(labels.constBits());
        return std::count(pixels, pixels + qsizetype(labels.width()) * labels.height(), colour) > 0;
    }

    [[nodiscard]] viewer::StateIcon rowIcon() const {
        return diagramRows(UsesAll(m_session->api())).at(1).icon;
    }

  private slots:
    void cleanup() {
        m_window.reset();
        m_session.reset();
    }

    void deadlockRaisesBannerAndLeadsBack() {
        open(u"tag_wraps"_s);
        auto* banner = m_window->findChild<QFrame*>(u"deadlockBanner"_s);
        QVERIFY(!banner->isVisible());
        m_session->api().control.run();
        SOON(banner->isVisible());
        QVERIFY(banner->findChild<QLabel*>()->text().startsWith(
            u"Deadlock: rank 1 waits in MPI_Recv (tag_wraps.c:17)"));
        QCOMPARE(rowIcon(), viewer::StateIcon::Deadlocked);
        SOON(labelsHave(0xffd55e00) && !labelsHave(0xff009e73));
        QVERIFY(m_dock->isVisible());
        SOON(m_dock->windowTitle() == u"Findings (2)");

        auto* graph = m_dock->findChild<WaitGraphView*>();
        QVERIFY(graph->isVisible());
        QTest::mouseClick(graph, Qt::LeftButton, {}, graph->nodeRect(1).center().toPoint());
        QCOMPARE(m_session->api().recording.sourceOf(m_window->look()->call().value_or(CallRef{})).line, 19);

        click(m_dock, u"Go to just before this"_s);
        SOON(m_session->api().control.operation().isEmpty() && m_session->api().ranks.allStopped() &&
             !banner->isVisible());
        QVERIFY(m_session->api().ranks.places() ==
                Cut({{EventIndex(4005), false}, {EventIndex(4003), false}}));
        QCOMPARE(m_session->api().ranks.shownRank().value(), 1);
        QCOMPARE(m_dock->windowTitle(), u"Findings (2)");
        m_session->api().control.continueRun();
        SOON(banner->isVisible());
        m_session->api().control.kill();
        SOON(!banner->isVisible());
    }

    void crashOffersTheMemorySearch() {
        open(u"../memory_check/O0/c_errors"_s, {u"crash"_s});
        auto* banner = m_window->findChild<QFrame*>(u"failureBanner"_s);
        m_session->api().control.run();
        SOON(banner->isVisible() && m_session->api().ranks.allStopped());
        SOON(banner->findChild<QLabel*>()->text().contains(u"href='memory'"));
        emit banner->findChild<QLabel*>()->linkActivated(u"memory"_s);
        SOON(m_dock->windowTitle() == u"Findings (3)" && m_session->api().control.operation().isEmpty());
        QVERIFY(banner->isVisible() && !banner->findChild<QLabel*>()->text().contains(u"href='memory'"));
        QCOMPARE(m_dock->findChild<QLabel*>(u"memoryCoverage"_s)->text(),
                 u"The memory search has covered the whole history of ranks 0,1 (but its checks of rank 1 "
                 u"are incomplete, as noted).");
        QCOMPARE(m_dock->findChild<QTreeView*>()->currentIndex().data().toString(), u"heap-overrun");
        click(m_dock, u"Go to just before this"_s);
        SOON(m_session->api().ranks.rank(RankId(1)).past && m_session->api().control.operation().isEmpty() &&
             m_session->api().ranks.allStopped());
        QCOMPARE(m_session->api().ranks.rank(RankId(1)).location.function, u"fill");
    }

    void goesToTheSelectedAccessOfARace() {
        qputenv("OMP_NUM_THREADS", "2");
        open(u"../data_races/tasks"_s);
        m_session->api().control.run();
        SOON(m_session->api().ranks.rankCount() == 2 &&
             m_session->api().ranks.rank(RankId(0)).phase == RankPhase::Exited &&
             m_session->api().ranks.rank(RankId(1)).phase == RankPhase::Exited);
        qunsetenv("OMP_NUM_THREADS");
        click(m_dock, u"Check threads"_s);
        SOON(m_dock->windowTitle() == u"Findings (2)" && m_session->api().control.operation().isEmpty());
        auto* view = m_dock->findChild<QTreeView*>();
        QCOMPARE(view->currentIndex().data().toString(), u"data-race");
        view->setCurrentIndex(view->model()->index(1, 0, view->currentIndex()));
        click(m_dock, u"Go to just before this"_s);
        SOON(m_session->api().ranks.rank(RankId(0)).past && m_session->api().control.operation().isEmpty() &&
             m_session->api().ranks.allStopped());
        QCOMPARE(m_session->api().ranks.rank(RankId(0)).location.line, 14);
    }

    void anExitedRankHasNoLine() {
        open(u"isend_buffer_reused"_s);
        m_session->api().breakpoints.addAt(u"isend_buffer_reused.c:18"_s);
        m_session->api().control.run();
        const RankStrip::Content& strip = m_window->rankStrip()->content();
        SOON(strip.ranks.value(0).phase == RankPhase::Stopped && strip.ranks.first().location.line == 18);
        m_session->api().breakpoints.remove(1);
        m_session->api().control.continueRun();
        SOON(std::ranges::count(strip.ranks, RankPhase::Exited, &RankView::phase) == 2);
        QCOMPARE(strip.ranks.first().location.line, 0);
        QCOMPARE(diagramRows(UsesAll(m_session->api())).at(0).label, QString());
        QCOMPARE(rowIcon(), viewer::StateIcon::Finished);
    }

    void switchAndSuppress() {
        open(u"isend_buffer_reused"_s);
        click(m_dock, u"Check buffers and types"_s);
        m_session->api().control.run();
        SOON(m_dock->windowTitle() == u"Findings (1)");
        QCOMPARE(m_dock->findChild<QTreeView*>()->currentIndex().data().toString(), u"buffer-modified");
        click(m_dock, u"Suppress"_s);
        QCOMPARE(m_dock->windowTitle(), u"Findings");
        QFile rules(m_folder.filePath(u".stopline-suppressions"_s));
        QVERIFY(rules.open(QIODevice::ReadOnly));
        QCOMPARE(rules.readAll(), "buffer-modified isend_buffer_reused.c:18\n");
    }
};

QTEST_MAIN(FindingsWindowTest)
#include "window_test.moc"
