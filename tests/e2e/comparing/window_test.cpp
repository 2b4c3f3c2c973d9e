// The panels for the comparison with a good run and for past values, by mouse and keyboard.
#include "app/views/visit_plot.h"
#include "app/widgets/look.h"
#include "app/window/main_window.h"
#include "replay/analyses/assembly/session.h"
#include "replay/debugger/session/inspect/visit_values.h"
#include "viewer/paint/palette.h"
#include "viewer/widget/diagram_widget.h"

#include <QCheckBox>
#include <QDockWidget>
#include <QLineEdit>
#include <QProcess>
#include <QPushButton>
#include <QSettings>
#include <QTemporaryDir>
#include <QTest>
#include <QTreeWidget>

using namespace stopline;
using namespace stopline::app;
using namespace stopline::replay;
using namespace Qt::StringLiterals;

#define SOON(condition) QVERIFY2(QTest::qWaitFor([&] { return condition; }, 60000), #condition)

class ComparingWindowTest : public QObject {
    Q_OBJECT

    static constexpr int kFaultLine = 43;
    static constexpr int kSendLine = 55;

    QTemporaryDir m_folder;
    std::unique_ptr<Session> m_session;
    std::unique_ptr<MainWindow> m_window;

    template <typename Widget>
    Widget* named(const QString& name) {
        return m_window->findChild<Widget*>(name);
    }
    QTreeWidget* differences() { return named<QTreeWidget>(u"comparisonList"_s); }
    bool standsAt(int rank, int line) {
        return !m_session->api().searches.searching() && !m_session->api().origin.reading() &&
               m_session->api().ranks.rank(RankId(rank)).location.line == line;
    }
    bool showsSpread() {
        const QImage image = m_window->findChild<viewer::DiagramWidget*>()->grab().toImage();
        const QColor colour = viewer::Palette(viewer::Palette::Theme::Light).difference;
        int pixels = 0;
        for (int y = 0; y < image.height(); ++y) {
            pixels += image.pixelColor(image.width() - 40, y) == colour ? 1 : 0;
        }
        return pixels > 0;
    }

  private slots:
    void initTestCase() {
        QSettings::setPath(QSettings::NativeFormat, QSettings::UserScope, m_folder.path());
        QCOMPARE(QProcess::execute(QStringLiteral(STOPLINE),
                                   {u"record"_s, u"--data=all"_s, u"-o"_s, m_folder.filePath(u"good run"_s),
                                    u"-n"_s, u"3"_s, QStringLiteral(DRIFT)}),
                 0);
        m_session = std::make_unique<Session>();
        m_window = std::make_unique<MainWindow>(UsesAll(m_session->api()));
        LaunchSpec launch;
        launch.program = QStringLiteral(DRIFT);
        launch.arguments = {u"value"_s, u"tiny"_s};
        launch.ranks = 3;
        m_window->setLaunch(launch);
        m_window->show();
        QVERIFY(QTest::qWaitForWindowActive(m_window.get()));
    }

    void comparesWhenTheJobEnds() {
        emit m_window->look()->viewWanted(u"comparison"_s, {});
        auto* reference = named<QLineEdit>(u"comparison-reference"_s);
        reference->setText(m_folder.filePath(u"good run"_s));
        QTest::keyClick(reference, Qt::Key_Return);
        m_session->api().control.run();
        SOON(differences()->topLevelItemCount() == 1 &&
             m_session->api().ranks.rank(RankId(0)).phase == RankPhase::Exited);
        QCOMPARE(differences()->topLevelItem(0)->text(3), u"2"_s);
        QVERIFY(showsSpread());
    }

    void cancelsAndComparesAgain() {
        auto* start = named<QPushButton>(u"comparisonStart"_s);
        named<QLineEdit>(u"comparison-rtol"_s)->setText(u"1e-9"_s);
        start->click();
        QCOMPARE(start->text(), u"Cancel"_s);
        start->click();
        QCOMPARE(differences()->topLevelItemCount(), 0);
        QVERIFY(!showsSpread());
        start->click();
        SOON(differences()->topLevelItemCount() == 1);
        QCOMPARE(differences()->topLevelItem(0)->text(5), u"element 2: good 12, bad 12.5"_s);
    }

    void goesToTheOrigin() {
        named<QPushButton>(u"comparisonGo"_s)->click();
        SOON(standsAt(1, kFaultLine));
        QCOMPARE(m_session->api().origin.chain().links.last().value, u"12.5"_s);
        QVERIFY(named<QDockWidget>(u"origin"_s)->isVisible());
    }

    void plotsAndGoesToAClickedVisit() {
        const PastValuesApi& api = m_session->api().pastValues;
        m_session->api().ranks.setFocus({});
        emit m_window->look()->viewWanted(u"values"_s, u"u[0] at drift.c:%1"_s.arg(kSendLine));
        SOON(api.values().ranks.size() == 3 && !api.searching());
        const std::vector<seek::Visit>& visits = api.values().ranks[2].visits;
        QStringList texts;
        for (const seek::Visit& visit : visits) {
            texts << visitValueText(visit.value);
        }
        QCOMPARE(texts.join(u' '), u"20 10 0 20 10 0"_s);
        auto* plot = m_window->findChild<VisitPlot*>();
        plot->repaint();
        QVERIFY(plot->pointOf(visits[2]));
        named<QDockWidget>(u"values"_s)->findChild<QCheckBox*>()->click();
        plot->repaint();
        QVERIFY(!plot->pointOf(visits[2]));
        QTest::mouseClick(plot, Qt::LeftButton, {}, plot->pointOf(visits[4])->toPoint());
        SOON(standsAt(2, kSendLine));
        QCOMPARE(api.values().current, std::pair(RankId(2), std::size_t(4)));
        QCOMPARE(m_session->api().ranks.rank(RankId(2)).place.event, EventIndex(2 + 6 * 4 + 2));
    }
};

QTEST_MAIN(ComparingWindowTest)
#include "window_test.moc"
