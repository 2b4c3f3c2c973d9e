// The window's controls for searches, in an installation without the seeker.
#include "app/source/value_popup.h"
#include "app/widgets/look.h"
#include "app/window/main_window.h"
#include "replay/analyses/assembly/session.h"

#include <QLabel>
#include <QPushButton>
#include <QSettings>
#include <QTemporaryDir>
#include <QTest>
#include <QToolButton>

using namespace stopline::app;
using namespace stopline::replay;
using namespace Qt::StringLiterals;

class NoSeekerWindowTest : public QObject {
    Q_OBJECT

  private slots:
    void initTestCase() {
        QSettings::setPath(QSettings::NativeFormat, QSettings::UserScope, m_empty.path());
        qputenv("STOPLINE_AGENT", m_empty.filePath(u"stopline-agent"_s).toLocal8Bit());
        qputenv("STOPLINE_LIBRARIES", m_empty.path().toLocal8Bit());
    }

    void controlsAreOffAndSayWhy() {
        Session session;
        MainWindow window(UsesAll(session.api()));
        window.show();
        QStringList refused;
        for (const QAction* action : window.findChildren<QAction*>()) {
            if (!action->isEnabled() && action->toolTip().contains(u"without stopline-seeker")) {
                refused << action->objectName();
            }
        }
        for (const QPushButton* button : window.findChildren<QPushButton*>()) {
            if (!button->isEnabled() && button->toolTip().contains(u"without stopline-seeker")) {
                refused << button->text();
            }
        }
        const QStringList wanted{u"reverse-step"_s, u"reverse-continue"_s, u"firstNan"_s, u"crashOrigin"_s,
                                 u"checkMemory"_s,  u"First NaN"_s,        u"Plot"_s};
        for (const QString& name : wanted) {
            QVERIFY2(refused.contains(name), qPrintable(name + u" is not in "_s + refused.join(u", ")));
        }
    }

    void thePopupOffersNoOrigin() {
        Session session;
        const UsesAll api(session.api());
        Look look(api);
        const ValuePopup popup(api, &look, u"x"_s, u"1"_s, {.text = {}, .visit = [] {}, .follow = [] {}},
                               nullptr);
        QStringList refused;
        for (const QToolButton* button : popup.findChildren<QToolButton*>()) {
            if (!button->isEnabled() && button->toolTip().contains(u"without stopline-seeker")) {
                refused << button->text();
            }
        }
        QCOMPARE(refused, QStringList{u"Origin"_s});
    }

    void theBannerOfACrashHasNoLinks() {
        Session session;
        MainWindow window(UsesAll(session.api()));
        window.show();
        session.api().job.openRecording(QStringLiteral(CRASHED_RUN));
        const auto* text = window.findChild<QWidget*>(u"failureBanner"_s)->findChild<QLabel*>();
        QTRY_VERIFY2_WITH_TIMEOUT(text->text().contains(u"SIGSEGV"), qPrintable(text->text()), 30'000);
        QVERIFY2(text->text().contains(u"without stopline-seeker"), qPrintable(text->text()));
        QVERIFY2(!text->text().contains(u"href"), qPrintable(text->text()));
    }

  private:
    QTemporaryDir m_empty;
};

QTEST_MAIN(NoSeekerWindowTest)
#include "no_seeker_window_test.moc"
