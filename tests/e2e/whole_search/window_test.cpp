// The search over time with the mouse alone.
#include "app/panels/status/message_bar.h"
#include "app/views/array_picture.h"
#include "app/views/visit_plot.h"
#include "app/widgets/look.h"
#include "app/window/main_window.h"
#include "replay/analyses/assembly/session.h"

#include <QApplication>
#include <QComboBox>
#include <QContextMenuEvent>
#include <QLabel>
#include <QMenu>
#include <QPushButton>
#include <QSettings>
#include <QTemporaryDir>
#include <QTest>

using namespace stopline;
using namespace stopline::app;
using namespace stopline::replay;
using namespace Qt::StringLiterals;

#define SOON(condition) QVERIFY2(QTest::qWaitFor([&] { return condition; }, 60000), #condition)

class OverTimeWindowTest : public QObject {
    Q_OBJECT

    static constexpr int kHeadLine = 40;
    static constexpr int kBugLine = 47;
    static constexpr int kLastLine = 53;

    QTemporaryDir m_folder;
    std::unique_ptr<Session> m_session;
    std::unique_ptr<MainWindow> m_window;

    template <typename Widget>
    Widget* named(const QString& name) {
        return m_window->findChild<Widget*>(name);
    }
    const PastValues& values() { return m_session->api().pastValues.values(); }
    bool isIdle() {
        return !m_session->api().searches.searching() && m_session->api().control.operation().isEmpty();
    }
    bool allStandAt(int line) {
        const auto standsThere = [&](int rank) {
            return m_session->api().ranks.rank(RankId(rank)).location.line == line;
        };
        return m_session->api().ranks.rankCount() == 2 && isIdle() && standsThere(0) && standsThere(1);
    }

  private slots:
    void initTestCase() {
        QSettings::setPath(QSettings::NativeFormat, QSettings::UserScope, m_folder.path());
        m_session = std::make_unique<Session>();
        m_window = std::make_unique<MainWindow>(UsesAll(m_session->api()));
        RewindSettings rewind;
        rewind.interval = std::chrono::hours(1); // Each further checkpoint would add a step to the plot.
        m_session->api().job.setRewindSettings(rewind);
        LaunchSpec launch;
        launch.program = QStringLiteral(SHIFT_PROGRAM);
        launch.ranks = 2;
        m_window->setLaunch(launch);
        m_window->show();
        QVERIFY(QTest::qWaitForWindowActive(m_window.get()));
        emit m_window->look()->commandWanted(u"break"_s, {u"shift.c:%1"_s.arg(kLastLine)});
        emit m_window->look()->commandWanted(u"run"_s);
        SOON(allStandAt(kLastLine));
    }

    void plotsTheSumOfAnArray() {
        emit m_window->look()->viewWanted(u"whole-array"_s, u"u[1:n+1]"_s);
        SOON(m_window->findChild<ArrayPicture*>()->scan() != nullptr);
        named<QAction>(u"arraySumOverTime"_s)->trigger();
        SOON(values().axis == u"time step");
        QCOMPARE(values().ranks.size(), 1U);
        QCOMPARE(values().ranks[0].visits.size(), 21U);
        SOON(m_window->findChild<VisitPlot*>()->isVisible());
    }

    void goesToTheStepThatPassesALevel() {
        auto* plot = m_window->findChild<VisitPlot*>();
        plot->repaint();
        const std::vector<seek::Visit>& visits = values().ranks[0].visits;
        const QPoint between =
            ((plot->pointOf(visits.front()).value() + plot->pointOf(visits.back()).value()) / 2).toPoint();
        QContextMenuEvent event(QContextMenuEvent::Mouse, between, plot->mapToGlobal(between));
        QApplication::sendEvent(plot, &event);
        auto* menu = qobject_cast<QMenu*>(QApplication::activePopupWidget());
        QVERIFY(menu != nullptr);
        QCOMPARE(menu->actions().first()->text(), u"Go to the first time step that takes it above 64.5"_s);
        menu->actions().first()->trigger();
        menu->close();
        SOON(allStandAt(kHeadLine));
        SOON(m_window->findChild<MessageBar*>()->text().contains(u"first holds at the end of time step 23"));
    }

    void plotsEachStep() {
        emit m_window->findChild<VisitPlot*>()->menuWanted({}, {});
        auto* menu = qobject_cast<QMenu*>(QApplication::activePopupWidget());
        QVERIFY(menu != nullptr);
        QCOMPARE(menu->actions().last()->text(), u"Plot the time steps of the whole run"_s);
        menu->actions().last()->trigger();
        menu->close();
        SOON(isIdle() && values().ranks.at(0).visits.size() == 41);
    }

    void followsTheLargestChange() {
        emit m_window->look()->viewWanted(u"array"_s, {});
        auto* compared = named<QComboBox>(u"arrayCompared"_s);
        compared->setCurrentIndex(compared->findText(u"Change within the time step"_s));
        SOON(named<QLabel>(u"arrayStatus"_s)
                 ->text()
                 .contains(u"The largest change within time step 23 is 0.5, at u[20] of rank 1."));
        auto* picture = m_window->findChild<ArrayPicture*>();
        picture->repaint();
        const QRectF area = picture->plotRect();
        constexpr double kShareOfCell = (32 + 19.5) / 64;
        QTest::mouseClick(picture, Qt::LeftButton, {},
                          QPointF(area.left() + kShareOfCell * area.width(), area.center().y()).toPoint());
        SOON(isIdle() && m_session->api().ranks.rank(RankId(1)).location.line == kBugLine);
    }

    void goesToALoggedReduction() {
        emit m_window->look()->viewWanted(u"values"_s, {});
        SOON(isIdle() && !m_session->api().origin.reading());
        QTest::mouseClick(named<QPushButton>(u"valuesReductions"_s), Qt::LeftButton);
        SOON(values().curves.size() == 2);
        auto* plot = m_window->findChild<VisitPlot*>();
        plot->repaint();
        const RankId rank = values().ranks[0].rank;
        const seek::Visit visit = values().ranks[0].visits.at(4);
        QTest::mouseClick(plot, Qt::LeftButton, {},
                          plot->pointOf(values().ranks[0].visits[4]).value().toPoint());
        SOON(isIdle() && m_session->api().ranks.rank(rank).place.event == EventIndex(visit.event));
        QCOMPARE(visit.event, 2U + 4 * 6 + 4);
        QVERIFY(!m_window->findChild<MessageBar*>()->text().contains(u"first holds"));
    }
};

QTEST_MAIN(OverTimeWindowTest)
#include "window_test.moc"
