// The control that chooses the stopline, and the details of the diagram.
#include "app/panels/diagram/diagram_pane.h"
#include "app/widgets/command_launcher.h"
#include "tests/gui/app/window_fixture.h"
#include "tests/gui/suite.h"
#include "viewer/geometry/geometry.h"
#include "viewer/widget/diagram_widget.h"

#include <QLabel>
#include <QStatusBar>

using namespace Qt::StringLiterals;

class StoplineTest : public WindowFixture {
    Q_OBJECT

    /// Rank 0 sends to the ranks 1, 2 and 3 with its calls 1, 2 and 3.
    void openMaster() {
        open();
        recordMessages(*m_session, 4);
        emit m_session->ranksChanged();
    }
    [[nodiscard]] viewer::DiagramWidget* diagram() const { return m_window->diagramPane()->diagram(); }
    void start(const QString& command) { m_window->actions()->commands()->start(command); }
    [[nodiscard]] QString checked() const {
        const Actions& actions = *m_window->actions();
        QStringList names;
        for (const QAction* action : {actions.nearestCut, actions.pastFrontier, actions.futureFrontier}) {
            if (action->isChecked()) {
                names << action->objectName();
            }
        }
        return names.join(u' ');
    }
    [[nodiscard]] QString stoplineEvents() const {
        QStringList events;
        for (const Place& place : m_session->stopline().value_or(Line()).cut) {
            events << QString::number(place.event.value());
        }
        return events.join(u' ');
    }
    [[nodiscard]] QStringList counters() const {
        QStringList texts;
        for (const auto* label : m_window->statusBar()->findChildren<QLabel*>()) {
            if (label->isVisible()) {
                texts << label->text();
            }
        }
        return texts;
    }

  private slots:
    void aClickSetsTheNearestCut() {
        openMaster();
        QCOMPARE(checked(), u"nearestCut"_s);
        diagram()->select(CallRef{RankId{0}, CallIndex{2}});
        QTRY_COMPARE(stoplineEvents(), u"5 4 3 3"_s);
        QCOMPARE(diagram()->geometry().lines.size(), 3U); // with both frontiers
        m_window->look()->showRank(RankId{3});
        m_window->actions()->go->trigger();
        QCOMPARE(m_session->shownRank(), RankId{0});
    }

    void aChoiceHoldsForLaterClicks() {
        openMaster();
        m_window->actions()->pastFrontier->trigger();
        diagram()->select(CallRef{RankId{0}, CallIndex{2}});
        QCOMPARE(stoplineEvents(), u"5 2 2 2"_s);
        emit diagram()->callActivated(CallRef{RankId{0}, CallIndex{3}});
        QCOMPARE(stoplineEvents(), u"7 2 2 2"_s);
        QCOMPARE(calls().last(), u"go"_s);
        QCOMPARE(checked(), u"pastFrontier"_s);
    }

    void theControlFollowsTheVerbs() {
        openMaster();
        start(u"point 0 call 2 before"_s);
        start(u"stopline future"_s);
        QCOMPARE(checked(), u"futureFrontier"_s);
        const QString future = stoplineEvents();
        start(u"stopline nearest"_s);
        QTRY_COMPARE(checked(), u"nearestCut"_s);
        QCOMPARE(stoplineEvents(), future); // the places alone would not tell
        m_session->setStopline(Frontier::Past);
        QCOMPARE(checked(), u"pastFrontier"_s);
        m_session->setStopline(Line{Cut(4, Place{EventIndex{2}}), {}});
        QCOMPARE(checked(), QString());
    }

    void detailsComeOnRequestAndAreRemembered() {
        open();
        stop({1, 2});
        QCOMPARE(counters(), QStringList());
        QVERIFY(!diagram()->geometry().showsDetails);
        m_window->actions()->details->trigger();
        QCOMPARE(counters().size(), 4);
        QVERIFY(diagram()->geometry().showsDetails);
        scriptOf(*m_session).job = false;
        m_window->close();
        open();
        QVERIFY(m_window->actions()->details->isChecked());
    }

    void aSilentGdbShowsWithoutDetails() {
        open();
        stop({1, 2});
        scriptOf(*m_session).ranks[1].gdbPid = 77;
        scriptOf(*m_session).ranks[1].silent = true;
        emit m_session->ranksChanged();
        QCOMPARE(counters(), QStringList{u"gdb 0/1, rank 1 silent"_s});
    }
};

STOPLINE_SUITE(StoplineTest) // NOLINT(bugprone-throwing-static-initialization): the factory runs later
#include "stopline_test.moc"
