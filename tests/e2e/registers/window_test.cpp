// Last values, the debug build and the origin of a crash, by mouse.
#include "app/window/main_window.h"
#include "replay/analyses/assembly/session.h"

#include <QDockWidget>
#include <QFileDialog>
#include <QLabel>
#include <QLineEdit>
#include <QPushButton>
#include <QSettings>
#include <QTemporaryDir>
#include <QTest>
#include <QTextBrowser>
#include <QTreeWidget>

using namespace stopline;
using namespace stopline::app;
using namespace stopline::replay;
using namespace Qt::StringLiterals;

#define SOON(condition) QVERIFY2(QTest::qWaitFor([&] { return condition; }, 30000), #condition)

class RegistersWindowTest : public QObject {
    Q_OBJECT

    QTemporaryDir m_folder;
    std::unique_ptr<Session> m_session;
    std::unique_ptr<MainWindow> m_window;

    QString shownValue(const QString& name) {
        const QAbstractItemModel* model =
            m_window->findChild<QDockWidget*>(u"variables"_s)->findChild<QTreeView*>()->model();
        const QModelIndexList rows =
            model->match(model->index(0, 0), Qt::DisplayRole, name, 1, Qt::MatchExactly);
        return rows.value(0).siblingAtColumn(1).data().toString();
    }
    QPushButton* visibleButton(const QString& text) {
        const QList<QPushButton*> buttons = m_window->findChildren<QPushButton*>();
        const auto found = std::ranges::find_if(
            buttons, [&text](const QPushButton* one) { return one->isVisible() && one->text() == text; });
        return found != buttons.end() ? *found : nullptr;
    }

  private slots:
    void initTestCase() {
        QSettings::setPath(QSettings::NativeFormat, QSettings::UserScope, m_folder.path());
        m_session = std::make_unique<Session>();
        m_window = std::make_unique<MainWindow>(UsesAll(m_session->api()));
        LaunchSpec launch;
        launch.program = QStringLiteral(PROGRAM);
        launch.ranks = 1;
        m_window->setLaunch(launch);
        m_window->show();
        m_session->api().control.run();
        SOON(shownValue(u"factor"_s) == u"<optimized out>" &&
             m_session->api().searches.whyNotSearch().isEmpty());
    }

    void buttonFindsLastValues() {
        SOON(visibleButton(u"Find last values"_s) != nullptr);
        QTest::mouseClick(visibleButton(u"Find last values"_s), Qt::LeftButton);
        SOON(shownValue(u"factor"_s) == u"was 1.5 at line 20");
    }

    void bannerOffersTheOriginOfTheCrash() {
        auto* label = m_window->findChild<QWidget*>(u"failureBanner"_s)->findChild<QLabel*>();
        SOON(label->isVisible() && label->text().contains(u"href='origin'"));
        emit label->linkActivated(u"origin"_s);
        const auto* operands = m_window->findChild<QTreeWidget*>(u"originOperands"_s);
        SOON(operands->topLevelItemCount() == 1 && operands->isVisible());
        QCOMPARE(operands->topLevelItem(0)->text(0), u"offset"_s);
        SOON(shownValue(u"factor"_s) == u"<optimized out>");
    }

    void buttonShowsTheDebugBuild() {
        m_session->api().travel.undo();
        SOON(m_session->api().searches.whyNotSearch().isEmpty() &&
             visibleButton(u"Show in debug build"_s) != nullptr);
        QTest::mouseClick(visibleButton(u"Show in debug build"_s), Qt::LeftButton);
        auto* name = m_window->findChild<QFileDialog*>()->findChild<QLineEdit*>();
        name->setText(QStringLiteral(PROGRAM "_O0"));
        QTest::keyClick(name, Qt::Key_Return);
        SOON(shownValue(u"factor"_s) == u"1.5");
        SOON(std::ranges::any_of(m_window->findChildren<QLabel*>(), [](const QLabel* label) {
            return label->isVisible() && label->text().contains(u"in the debug build, dropped_fortran_O0");
        }));
        QVERIFY(visibleButton(u"Show in debug build"_s) == nullptr);
        m_session->api().travel.undo();
        SOON(visibleButton(u"Show in debug build"_s) != nullptr);
    }

    void bannerExplainsTheCrash() {
        m_session->api().control.kill();
        SOON(!m_session->api().ranks.jobExists());
        m_session->api().control.restart();
        SOON(m_session->api().ranks.jobExists() && shownValue(u"factor"_s) == u"<optimized out>" &&
             m_session->api().searches.whyNotSearch().isEmpty());
        auto* button =
            m_window->findChild<QWidget*>(u"failureBanner"_s)->findChild<QPushButton*>(u"explainButton"_s);
        SOON(button->isVisible() && m_session->api().control.operation().isEmpty());
        QTest::mouseClick(button, Qt::LeftButton);
        const auto* view = m_window->findChild<QDockWidget*>(u"explanation"_s)->findChild<QTextBrowser*>();
        SOON(view->isVisible() && view->toPlainText().contains(u"1. cause [0]"));
    }

    void cleanupTestCase() {
        m_session->api().control.kill();
        SOON(!m_session->api().ranks.jobExists());
    }
};

QTEST_MAIN(RegistersWindowTest)
#include "window_test.moc"
