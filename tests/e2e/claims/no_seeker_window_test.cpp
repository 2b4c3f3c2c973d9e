// The window's controls for searches, in an installation without the seeker.
#include "app/window/main_window.h"
#include "replay/session/session.h"

#include <QPushButton>
#include <QSettings>
#include <QTemporaryDir>
#include <QTest>

using namespace stopline::app;
using namespace stopline::replay;
using namespace Qt::StringLiterals;

class NoSeekerWindowTest : public QObject {
    Q_OBJECT

  private slots:
    void controlsAreOffAndSayWhy() {
        const QTemporaryDir empty;
        QSettings::setPath(QSettings::NativeFormat, QSettings::UserScope, empty.path());
        qputenv("STOPLINE_AGENT", empty.filePath(u"stopline-agent"_s).toLocal8Bit());
        qputenv("STOPLINE_LIBRARIES", empty.path().toLocal8Bit());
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
};

QTEST_MAIN(NoSeekerWindowTest)
#include "no_seeker_window_test.moc"
