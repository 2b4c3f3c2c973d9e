// A slip of the mouse or a key must not discard the past of a real job.
#include "app/widgets/actions.h"
#include "app/window/main_window.h"
#include "replay/analyses/assembly/session.h"
#include "replay/debugger/session/api/saving_api.h"

#include <QAbstractButton>
#include <QCheckBox>
#include <QFileDialog>
#include <QMessageBox>
#include <QPoint>
#include <QPushButton>
#include <QSettings>
#include <QTemporaryDir>
#include <QTest>
#include <QToolBar>
#include <QToolButton>

#include <algorithm>

using namespace stopline;
using namespace stopline::app;
using namespace stopline::replay;
using namespace Qt::StringLiterals;

#define SOON(condition) QVERIFY2(QTest::qWaitFor([&] { return condition; }, 30000), #condition)

/// The cases build on each other.
class DiscardWindowTest : public QObject {
    Q_OBJECT

    static constexpr int kPrintLine = 28;

    QTemporaryDir m_folder;
    std::unique_ptr<Session> m_session;
    std::unique_ptr<MainWindow> m_window;
    QList<QRect> m_placesBeforeRun;

    Actions& actions() { return *m_window->actions(); }
    bool idle() { return m_session->api().control.whyNot(Verb::Replay).isEmpty(); }
    bool atBreakpoint() {
        return idle() && m_session->api().ranks.allStopped() &&
               m_session->api().ranks.rank(RankId(0)).location.line == kPrintLine;
    }
    bool exitedWithCheckpoints() {
        return idle() && m_session->api().ranks.retired() && !m_session->api().ranks.jobExists();
    }
    QRect placeOf(const QWidget* widget) { return {widget->mapTo(m_window.get(), QPoint()), widget->size()}; }
    QList<QRect> buttonPlaces() {
        QCoreApplication::processEvents();
        QList<QRect> places;
        for (const auto* bar : m_window->findChildren<QToolBar*>(Qt::FindDirectChildrenOnly)) {
            for (const auto* button : bar->findChildren<QToolButton*>()) {
                places << (button->isVisible() ? placeOf(button) : QRect());
            }
        }
        return places;
    }
    QPoint centreOf(const QAction* action) {
        QCoreApplication::processEvents();
        const auto buttons = m_window->findChildren<QToolButton*>();
        return placeOf(*std::ranges::find(buttons, action, &QToolButton::defaultAction)).center();
    }
    /// Hits whatever is at that point of the window.
    void click(QPoint point) {
        QCoreApplication::processEvents();
        QTest::mouseClick(m_window->windowHandle(), Qt::LeftButton, {}, point);
    }
    void press(Qt::Key key, Qt::KeyboardModifiers modifiers = {}) {
        m_window->activateWindow();
        QVERIFY(QTest::qWaitForWindowActive(m_window.get()));
        QTest::keyClick(m_window.get(), key, modifiers);
    }
    static QMessageBox* question() { return qobject_cast<QMessageBox*>(QApplication::activeModalWidget()); }
    static void pressEnterAt(const QString& text) {
        SOON(question() != nullptr && question()->isActiveWindow());
        QVERIFY2(question()->text().contains(text), qPrintable(question()->text()));
        QTest::keyClick(question(), Qt::Key_Return);
        SOON(question() == nullptr);
    }
    static void agree() {
        QVERIFY(question() != nullptr);
        const auto buttons = question()->buttons();
        (*std::ranges::find(buttons, QMessageBox::AcceptRole, [](QAbstractButton* one) {
            return question()->buttonRole(one);
        }))->click();
    }

  private slots:
    void initTestCase() {
        QSettings::setPath(QSettings::NativeFormat, QSettings::UserScope, m_folder.path());
        m_session = std::make_unique<Session>();
        m_window = std::make_unique<MainWindow>(UsesAll(m_session->api()), MainWindow::Memory::None);
        LaunchSpec launch;
        launch.program = QStringLiteral(DEMO);
        launch.workingDirectory = m_folder.path();
        launch.ranks = 3;
        m_window->setLaunch(launch);
        m_window->show();
        QVERIFY(QTest::qWaitForWindowActive(m_window.get()));
        m_placesBeforeRun = buttonPlaces();
        m_session->api().breakpoints.addAt(u"tally.c:%1"_s.arg(kPrintLine));
        press(Qt::Key_F5);
        SOON(atBreakpoint());
    }

    void buttonsStayForEveryFocus() {
        for (const Focus& focus : {Focus::of({RankId(1)}), Focus::of({RankId(0), RankId(2)}), Focus()}) {
            m_session->api().ranks.setFocus(focus);
            QCOMPARE(buttonPlaces(), m_placesBeforeRun);
        }
    }

    void enterKeepsTheLiveJob() {
        actions().kill->trigger();
        pressEnterAt(u"This ends the job and discards the checkpoints"_s);
        click(centreOf(actions().restart));
        pressEnterAt(u"A restart ends the job and discards the history"_s);
        QVERIFY(!m_window->close());
        pressEnterAt(u"Closing the window ends the job"_s);
        QVERIFY(atBreakpoint());
    }

    void enterKeepsThePastAfterTheExit() {
        press(Qt::Key_F5);
        SOON(exitedWithCheckpoints());
        QCOMPARE(buttonPlaces(), m_placesBeforeRun);
        press(Qt::Key_F5);
        pressEnterAt(u"The program has ended. A new run discards the history"_s);
        actions().replay->trigger();
        pressEnterAt(u"A replay discards the checkpoints"_s);
        actions().openRecording->trigger();
        auto* files = m_window->findChild<QFileDialog*>();
        emit files->fileSelected(u"other.stopline"_s);
        files->close();
        pressEnterAt(u"Opening a recording discards the history"_s);
        QVERIFY(exitedWithCheckpoints());
        QCOMPARE(m_session->api().history.entries().size(), 2);
    }

    void aSecondClickDoesNothing() {
        for (const QAction* toTheExit : {actions().redo, actions().present}) {
            click(centreOf(actions().undo));
            SOON(atBreakpoint());
            QCOMPARE(buttonPlaces(), m_placesBeforeRun);
            if (toTheExit == actions().redo) {
                click(centreOf(actions().undo));
                pressEnterAt(u"Undoing the launch discards the checkpoints"_s);
            }
            const QPoint pointer = centreOf(actions().present);
            const auto act = [&] {
                toTheExit == actions().redo ? press(Qt::Key_Z, Qt::ControlModifier | Qt::ShiftModifier)
                                            : click(pointer);
            };
            act();
            SOON(exitedWithCheckpoints());
            act();
            QCOMPARE(m_session->api().saving.whyNotSave(), QString()); // no save has begun
            QVERIFY(question() == nullptr && exitedWithCheckpoints());
        }
        QCOMPARE(m_session->api().job.launches(), 1U);
    }

    void theQuestionCanBeTurnedOffAndOn() {
        auto* toggle = m_window->findChild<QAction*>(u"askBeforeDiscarding"_s);
        press(Qt::Key_F5);
        QVERIFY(question() != nullptr);
        question()->checkBox()->click();
        agree();
        SOON(atBreakpoint());
        QCOMPARE(m_session->api().job.launches(), 2U);
        QVERIFY(!toggle->isChecked());
        QCOMPARE(QSettings().value("window/askBeforeDiscarding"), QVariant(false));
        press(Qt::Key_F5, Qt::ShiftModifier);
        SOON(!m_session->api().ranks.jobExists());

        toggle->trigger();
        QVERIFY(!m_window->close()); // a killed job still has its history
        agree();
        SOON(!m_window->isVisible());
    }
};

QTEST_MAIN(DiscardWindowTest)
#include "discard_window_test.moc"
