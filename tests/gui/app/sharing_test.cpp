// The window's entries for saving, bookmarks and findings, on a real session with a saved run.
#include "app/panels/status/message_bar.h"
#include "app/window/main_window.h"
#include "replay/analyses/assembly/session.h"
#include "replay/analyses/session/api/finding_api.h"
#include "replay/debugger/session/api/saving_api.h"
#include "tests/gui/suite.h"

#include <QClipboard>
#include <QFileDialog>
#include <QLineEdit>
#include <QMenu>
#include <QSignalSpy>
#include <QStatusBar>
#include <QTemporaryDir>
#include <QTest>

using namespace stopline::app;
using namespace stopline::replay;
using namespace Qt::StringLiterals;

class SharingTest : public QObject {
    Q_OBJECT

    QTemporaryDir m_folder;
    std::unique_ptr<Session> m_owner;
    std::unique_ptr<MainWindow> m_window;

    [[nodiscard]] UsesAll session() const { return UsesAll(m_owner->api()); }
    [[nodiscard]] QAction* action(const QString& name) const { return m_window->findChild<QAction*>(name); }

    void openFile(const QString& path) {
        QSignalSpy opened(session().events(), &SessionEvents::operationFinished);
        session().job().openRecording(path);
        QVERIFY(opened.wait(30'000));
        QVERIFY(opened.first().first().toBool());
    }

    void chooseFile(const QString& name, const QString& path) {
        QVERIFY(action(name)->isEnabled());
        action(name)->trigger();
        auto* dialog = m_window->findChildren<QFileDialog*>().last();
        dialog->findChild<QLineEdit*>(u"fileNameEdit"_s)->setText(path);
        static_cast<QDialog*>(dialog)->accept();
    }

  private slots:
    void init() {
        m_owner = std::make_unique<Session>();
        m_window = std::make_unique<MainWindow>(session());
        m_window->setAttended(false);
        m_window->show();
        QCOMPARE(action(u"saveRun"_s)->toolTip(), u"Not now: there is no run yet"_s);
        openFile(QFINDTESTDATA("../../recordings/format1-saved1/relax.stopline"));
    }

    void cleanup() {
        m_window.reset();
        m_owner.reset();
    }

    void theMenuListsTheBookmarks() {
        auto* menu = qobject_cast<QMenu*>(action(u"addBookmark"_s)->associatedObjects().first());
        emit menu->aboutToShow();
        QCOMPARE(menu->actions().last()->text(), u"early\trelax.c:57"_s);
        QCOMPARE(menu->actions().last()->toolTip(), u"<p>u[5] is &lt;next&gt;</p>"_s);
    }

    void theNoteOfTheOpeningBookmarkGetsABanner() {
        const auto* banner = m_window->findChild<MessageBar*>(u"bookmarkBanner"_s);
        session().notices().say(Severity::Info, u"Something else."_s, u"Try this."_s);
        QVERIFY(!banner->isVisible());
        session().notices().say(Severity::Info, u"The ranks are at the bookmark early."_s,
                                u"u[5] is <next>"_s);
        QTRY_VERIFY(banner->isVisible());
        QCOMPARE(banner->text(), u"Bookmark early: u[5] is &lt;next&gt;"_s);
    }

    void saveWritesAFileWithTheBookmarks() {
        const QString path = m_folder.filePath(u"my run"_s);
        chooseFile(u"saveRun"_s, path);
        QTRY_VERIFY_WITH_TIMEOUT(m_window->statusBar()->currentMessage().startsWith(u"Saved "_s + path),
                                 30'000);
        openFile(path + u".stopline"_s);
        QCOMPARE(session().saving().bookmarks().at(0).note, u"u[5] is <next>"_s);
    }

    void findingsAreCopiedAndExported() {
        session().findings().update();
        QTRY_VERIFY_WITH_TIMEOUT(action(u"copyFindings"_s)->isEnabled(), 30'000);
        QVERIFY(!action(u"copyChain"_s)->isEnabled());
        action(u"copyFindings"_s)->trigger();
        const QString text = QGuiApplication::clipboard()->text();
        QVERIFY2(text.contains(u"The first NaN in a message went from rank 1"), qPrintable(text));
        QFile file(m_folder.filePath(u"findings.txt"_s));
        chooseFile(u"exportFindings"_s, file.fileName());
        QTRY_VERIFY_WITH_TIMEOUT(file.exists(), 30'000);
        QVERIFY(file.open(QIODevice::ReadOnly));
        QCOMPARE(QString::fromUtf8(file.readAll()), text);
    }
};

STOPLINE_SUITE(SharingTest) // NOLINT(bugprone-throwing-static-initialization): the factory runs later
#include "replay/analyses/session/api/finding_api.h"
#include "sharing_test.moc"
