// Going backwards by mouse and keyboard, on the program of the second tutorial.
#include "app/widgets/look.h"
#include "app/widgets/value_actions.h"
#include "app/window/main_window.h"
#include "replay/analyses/assembly/session.h"
#include "viewer/widget/diagram_widget.h"

#include <QDialog>
#include <QDockWidget>
#include <QLabel>
#include <QMenu>
#include <QPlainTextEdit>
#include <QSettings>
#include <QTableView>
#include <QTemporaryDir>
#include <QTest>
#include <QTextBrowser>
#include <QTreeWidget>

using namespace stopline;
using namespace stopline::app;
using namespace stopline::replay;
using namespace Qt::StringLiterals;

#define SOON(condition) QVERIFY2(QTest::qWaitFor([&] { return condition; }, 30000), #condition)

class ReverseWindowTest : public QObject {
    Q_OBJECT

    static constexpr int kAverageLine = 19;
    static constexpr int kCopyLine = 20;
    static constexpr int kPrintLine = 22;

    QTemporaryDir m_folder;
    std::unique_ptr<Session> m_session;
    std::unique_ptr<MainWindow> m_window;

    template <typename Widget>
    Widget* inDock(const QString& name) {
        return m_window->findChild<QDockWidget*>(name)->findChild<Widget*>();
    }
    bool standsAt(int line) {
        return m_session->api().control.whyNot(Verb::Replay).isEmpty() &&
               !m_session->api().origin.reading() && m_session->api().ranks.allStopped() &&
               m_session->api().ranks.rank(RankId(0)).location.line == line;
    }
    static void askOrigin(const QWidget& menu) {
        const QList<QAction*> actions = menu.actions();
        const auto action = std::ranges::find(actions, u"Where did this value come from?"_s, &QAction::text);
        QVERIFY(action != actions.end());
        (*action)->trigger();
    }
    static void click(QTreeWidget* list, int row) {
        QTest::mouseClick(list->viewport(), Qt::LeftButton, {},
                          list->visualRect(list->model()->index(row, 0)).center());
    }

  private slots:
    void initTestCase() {
        QSettings::setPath(QSettings::NativeFormat, QSettings::UserScope, m_folder.path());
        m_session = std::make_unique<Session>();
        m_window = std::make_unique<MainWindow>(UsesAll(m_session->api()));
        LaunchSpec launch;
        launch.program = QStringLiteral(DEMO);
        launch.ranks = 2;
        m_window->setLaunch(launch);
        m_window->show();
        QVERIFY(QTest::qWaitForWindowActive(m_window.get()));
        QVERIFY(!m_window->findChild<QAction*>(u"reverse-next"_s)->isEnabled());
        m_session->api().breakpoints.addAt(u"nan_through_halo.c:%1"_s.arg(kPrintLine + 1));
        m_session->api().control.run();
        SOON(standsAt(kPrintLine + 1));
    }

    void keysStepBackAndUndo() {
        QTest::keyClick(m_window.get(), Qt::Key_F10, Qt::ControlModifier | Qt::ShiftModifier);
        SOON(standsAt(kPrintLine));
        QTest::keyClick(m_window.get(), Qt::Key_Z, Qt::ControlModifier);
        SOON(standsAt(kPrintLine + 1));
    }

    void clickOnOutputGoesToItsLine() {
        auto* output = inDock<QPlainTextEdit>(u"output"_s);
        SOON(output->toPlainText() == u"[0] u = nan");
        QTest::mouseClick(output->viewport(), Qt::LeftButton, {}, QPoint(40, 10));
        SOON(standsAt(kPrintLine));
    }

    void menuStartsAChainAndClicksFollowIt() {
        auto* links = m_window->findChild<QTreeWidget*>(u"originLinks"_s);
        auto* operands = m_window->findChild<QTreeWidget*>(u"originOperands"_s);
        QMenu menu;
        m_window->look()->showRank(RankId(0));
        addValueActions(menu, m_window->session(), *m_window->look(), u"u[1]"_s, u"u"_s);
        askOrigin(menu);
        SOON(standsAt(kCopyLine) && operands->topLevelItemCount() == 2);
        QCOMPARE(operands->topLevelItem(0)->text(0), u"v[1]"_s);
        click(operands, 0);
        SOON(standsAt(kAverageLine) && links->topLevelItemCount() == 3);
        click(links, 1);
        SOON(standsAt(kCopyLine));
        emit m_window->findChild<viewer::DiagramWidget*>()->chainLinkActivated(0);
        SOON(standsAt(kPrintLine));
    }

    void menuShowsTheBlockOfAPointer() {
        QMenu menu;
        addValueActions(menu, m_window->session(), *m_window->look(), u"&u[1]"_s, u"u"_s);
        const QList<QAction*> actions = menu.actions();
        (*std::ranges::find(actions, u"Show its block and allocation"_s, &QAction::text))->trigger();
        auto* dialog = m_window->findChild<QDialog*>(u"block"_s);
        SOON(dialog->isVisible() && standsAt(kPrintLine));
        QVERIFY(dialog->findChild<QLabel*>()->text().contains(u") is in the stack frame of main."));
        dialog->close();
        m_window->activateWindow();
        QVERIFY(QTest::qWaitForWindowActive(m_window.get()));
    }

    void arrayCellLeadsToTheSender() {
        auto* table = inDock<QTableView>(u"array"_s);
        emit m_window->look()->viewWanted(u"array"_s, u"u"_s);
        SOON(table->model()->rowCount() == 6);
        table->setCurrentIndex(table->model()->index(5, 0));
        askOrigin(*table);
        SOON(m_session->api().ranks.shownRank() == RankId(1) && standsAt(kPrintLine));
        QCOMPARE(m_session->api().origin.chain().links.last().what.section(u':', 0, 0),
                 u"assigned to u[1]"_s);
    }

    void selectedMessageShowsItsData() {
        auto* preview = m_window->findChild<QLabel*>(u"payload"_s);
        m_window->findChild<QDockWidget*>(u"call"_s)->raise();
        m_window->look()->selectCall(m_session->api().recording.timeline().callAt(RankId(0), EventIndex(3)));
        SOON(preview->text().contains(u"rank 1 to rank 0, tag 0: 1 x double<br><code>  1</code>"));
        QVERIFY(inDock<QTextBrowser>(u"call"_s)->toPlainText().contains(u"count\n1 × double"));
        emit preview->linkActivated(u"array"_s);
        const QAbstractItemModel* table = inDock<QTableView>(u"array"_s)->model();
        SOON(table->rowCount() == 1 && table->index(0, 0).data().toString() == u"1");
    }

    /// Without a cancel, each of these series would go on for many links.
    void cancelEndsASeriesInEveryPhase_data() {
        QTest::addColumn<QString>("phase");
        QTest::newRow("while ranks arrive") << u"arriving"_s;
        QTest::newRow("while operands are read") << u"reading"_s;
        QTest::newRow("before the next search") << u"next"_s;
    }

    void cancelEndsASeriesInEveryPhase() {
        QFETCH(QString, phase);
        const UsesAll api(m_session->api());
        const auto idle = [&] { return !api.searches().searching() && !api.origin().reading(); };
        m_window->findChild<QAction*>(u"present"_s)->trigger();
        SOON(standsAt(kPrintLine + 1));
        QVERIFY(api.origin().start(RankId(0), u"u[1]"_s));
        SOON(idle());
        const qsizetype links = api.origin().chain().links.size();
        auto* cancel = m_window->findChild<QAction*>(u"cancel"_s);
        bool cancelled = false;
        const auto cancelIf = [&](const QString& now) {
            if (now == phase && !std::exchange(cancelled, true)) {
                QVERIFY(cancel->isEnabled());
                cancel->trigger();
            }
        };
        const QObject receiver;
        QTimer eachTurn;
        connect(&eachTurn, &QTimer::timeout, [&] {
            if (m_session->api().control.operation().endsWith(u"looking around")) {
                cancelIf(u"arriving"_s);
            }
        });
        eachTurn.start(0);
        connect(api.events(), &SessionEvents::originChanged, &receiver,
                [&] { cancelIf(api.origin().chain().choices.isEmpty() ? u"reading"_s : u"next"_s); });
        QVERIFY(api.origin().follow({}, true));
        SOON(idle());
        QVERIFY(cancelled);
        QCOMPARE(api.origin().chain().links.size(), links + 1);
        QVERIFY(api.origin().chain().likelyChoice());
        QCOMPARE(m_session->api().control.operation(), QString());
    }

    void firstNanSaysThatAConstantIsNoOperation() {
        QString said;
        const QObject receiver;
        connect(&m_session->api().events, &SessionEvents::operationFinished, &receiver,
                [&said](bool, const QString& text) { said = text; });
        m_window->findChild<QAction*>(u"firstNan"_s)->trigger();
        SOON(said.startsWith(u"no operation was found that made a NaN"));
        QVERIFY(m_window->findChild<QTreeWidget*>(u"nanOperations"_s)->isHidden());
    }

    void cleanupTestCase() {
        m_session->api().control.kill();
        SOON(!m_session->api().ranks.jobExists());
    }
};

QTEST_MAIN(ReverseWindowTest)
#include "window_test.moc"
