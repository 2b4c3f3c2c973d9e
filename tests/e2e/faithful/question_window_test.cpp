// The window asks before it runs the command of somebody else's recording, and before a move runs any.
#include "app/window/main_window.h"
#include "app/window/question_dialog.h"
#include "replay/analyses/assembly/session.h"

#include <QAction>
#include <QMessageBox>
#include <QPointer>
#include <QProcess>
#include <QPushButton>
#include <QTemporaryDir>
#include <QTest>

using namespace stopline;
using namespace Qt::StringLiterals;

class QuestionWindowTest : public QObject {
    Q_OBJECT

  private slots:
    void aForeignCommandRunsOnlyAfterConsent() {
        const QTemporaryDir folder;
        QProcess recorder;
        recorder.setWorkingDirectory(folder.path());
        // The other configuration directory stands for another user.
        recorder.start(u"env"_s, {u"XDG_CONFIG_HOME="_s + folder.path(), QStringLiteral(STOPLINE),
                                  u"record"_s, u"-n"_s, u"1"_s, QStringLiteral(PROGRAM), u"echo '<b>'"_s});
        recorder.closeWriteChannel();
        QVERIFY(recorder.waitForFinished(60000) && recorder.exitCode() == 0);

        replay::Session session;
        app::MainWindow window(replay::UsesAll(session.api()), app::MainWindow::Memory::None);
        app::askInDialogs(window.session(), &window);
        window.show();
        session.api().job.openRecording(folder.filePath(u"run.stopline"_s));
        auto* rollback = window.findChild<QAction*>(u"rollback"_s);
        for (const bool consents : {false, true}) {
            QVERIFY(QTest::qWaitFor([&] { return rollback->isEnabled(); }, 30000));
            rollback->trigger();
            const QPointer box = window.findChild<QMessageBox*>();
            QVERIFY(box && box->isVisible());
            QVERIFY2(box->text().contains(QStringLiteral("-n 1 " PROGRAM)), qPrintable(box->text()));
            QVERIFY(box->text().contains(u"<b>") && box->textFormat() == Qt::PlainText);
            QCOMPARE(box->defaultButton(), box->button(QMessageBox::Cancel));
            const auto buttons = box->buttons();
            (consents ? *std::ranges::find(buttons, u"Run"_s, &QAbstractButton::text) : box->defaultButton())
                ->click();
            QVERIFY(
                QTest::qWaitFor([&] { return !box && session.api().ranks.allStopped() == consents; }, 60000));
            QCOMPARE(session.api().recording.openedRecording().isEmpty(), consents);
        }
    }

    void aMoveInAnOwnRecordingAsksButReplayDoesNot() {
        const QTemporaryDir folder;
        QProcess recorder;
        recorder.setWorkingDirectory(folder.path());
        recorder.start(QStringLiteral(STOPLINE),
                       {u"record"_s, u"-n"_s, u"1"_s, QStringLiteral(PROGRAM), u"true"_s});
        recorder.closeWriteChannel();
        QVERIFY(recorder.waitForFinished(60000) && recorder.exitCode() == 0);

        replay::Session session;
        app::MainWindow window(replay::UsesAll(session.api()), app::MainWindow::Memory::None);
        app::askInDialogs(window.session(), &window);
        window.show();
        session.api().job.openRecording(folder.filePath(u"run.stopline"_s));
        auto* rollback = window.findChild<QAction*>(u"rollback"_s);
        QVERIFY(QTest::qWaitFor([&] { return rollback->isEnabled(); }, 30000));
        rollback->trigger();
        const QPointer box = window.findChild<QMessageBox*>();
        QVERIFY(box && box->isVisible());
        QVERIFY2(box->text().contains(u"must start its job again"), qPrintable(box->text()));
        box->defaultButton()->click();
        QVERIFY(QTest::qWaitFor([&] { return !box && rollback->isEnabled(); }, 30000));
        QVERIFY(!session.api().recording.openedRecording().isEmpty());
        session.api().control.replay();
        QVERIFY(QTest::qWaitFor([&] { return session.api().recording.openedRecording().isEmpty(); }, 60000));
        QVERIFY(window.findChild<QMessageBox*>() == nullptr);
    }
};

QTEST_MAIN(QuestionWindowTest)
#include "question_window_test.moc"
