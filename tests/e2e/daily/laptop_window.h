// A real job in a window of a laptop's size. STOPLINE_SCREENSHOTS names a directory for pictures.
#pragma once

#ifndef Q_MOC_RUN // moc cannot parse <concepts>
#include "app/panels/status/message_bar.h"
#include "app/widgets/short_places.h"
#include "app/widgets/short_values.h"
#include "app/window/main_window.h"

#include "app/panels/diagram/diagram_pane.h"
#include "app/panels/frames/stack_model.h"
#include "app/panels/frames/variables_dock.h"
#include "app/panels/frames/variables_model.h"
#include "app/panels/status/rank_strip.h"
#include "app/source/source_view.h"
#include "app/views/array_picture.h"
#include "app/widgets/actions.h"
#include "app/widgets/command_launcher.h"
#include "app/widgets/discard_guard.h"
#include "app/widgets/look.h"
#include "app/widgets/theme.h"
#include "app/window/window_script.h"
#include "replay/analyses/assembly/session.h"
#include "replay/analyses/explain/explainer.h"
#include "replay/debugger/session/api/saving_api.h"
#include "viewer/geometry/geometry.h"
#include "viewer/widget/diagram_widget.h"

#include <QAbstractButton>
#include <QApplication>
#include <QClipboard>
#include <QFile>
#include <QHelpEvent>
#include <QIODevice>
#include <QLabel>
#include <QLineEdit>
#include <QMenu>
#include <QMenuBar>
#include <QPlainTextEdit>
#include <QPoint>
#include <QProcess>
#include <QRandomGenerator>
#include <QRect>
#include <QRegularExpression>
#include <QSettings>
#include <QSlider>
#include <QSpinBox>
#include <QTemporaryDir>
#include <QTest>
#include <QTextBrowser>
#include <QTimer>
#include <QTreeWidget>

#include <QStatusBar>
#include <QTableView>
#include <Qsci/qscilexer.h>
#include <memory>
#include <optional>
#endif

using namespace stopline;
using namespace stopline::app;
using namespace stopline::replay;
using namespace Qt::StringLiterals;

#define SOON(condition) QVERIFY2(QTest::qWaitFor([&] { return condition; }, 60000), #condition)

class LaptopWindow : public QObject {
    Q_OBJECT
  protected:
    std::optional<QTemporaryDir> m_folder;
    QTemporaryDir m_home;
    QString m_source;
    QString m_build;
    std::unique_ptr<Session> m_session;
    std::unique_ptr<MainWindow> m_window;

    template <typename Widget = QWidget>
    Widget* named(const QString& name) {
        return m_window->findChild<Widget*>(name);
    }
    template <typename Widget>
    Widget* in(const QString& name) {
        return named(name)->findChild<Widget*>();
    }
    [[nodiscard]] UsesAll api() const { return UsesAll(m_session->api()); }
    SourceEditor* editor() { return m_window->sourceView()->currentEditor(); }
    QString currentLine() {
        return editor() != nullptr ? editor()->text(editor()->cursorLine() - 1) : QString();
    }
    void start(const QString& command) { m_window->actions()->commands()->start(command); }
    bool idle() {
        return m_session->api().control.operation().isEmpty() && !m_window->look()->stale() &&
               !api().origin().reading();
    }
    bool says(const QString& banner, const QString& text) {
        return named(banner)->isVisible() && in<QLabel>(banner)->text().contains(text);
    }
    bool isInStep(int step) { return idle() && says(u"pastBanner"_s, u"time step %1 of"_s.arg(step)); }

    QAbstractButton* button(const QString& text) {
        for (auto* one : m_window->findChildren<QAbstractButton*>()) {
            if (one->text() == text && one->isEnabled() && !one->visibleRegion().isEmpty()) {
                return one;
            }
        }
        return nullptr;
    }
    void click(const QString& text) {
        SOON(button(text) != nullptr);
        QTest::mouseClick(button(text), Qt::LeftButton);
    }
    void clickInMenu(QAction* action) {
        QMenuBar* bar = m_window->menuBar();
        for (QAction* title : bar->actions()) {
            if (QMenu* menu = title->menu(); menu != nullptr && menu->actions().contains(action)) {
                QTest::mouseClick(bar, Qt::LeftButton, {}, bar->actionGeometry(title).center());
                SOON(menu->isVisible());
                QTest::mouseClick(menu, Qt::LeftButton, {}, menu->actionGeometry(action).center());
                return;
            }
        }
        QFAIL("no menu has the action");
    }
    void press(Qt::Key key, Qt::KeyboardModifiers modifiers = {}, int times = 1) {
        for (int i = 0; i < times; ++i) {
            QTest::keyClick(m_window->windowHandle(), key, modifiers);
        }
    }
    bool isAt(int rank, std::uint64_t event) {
        return idle() && api().ranks().allStopped() &&
               api().ranks().rank(RankId(rank)).place.event.value() == event;
    }
    /// Clicks along the diagram until it hits the call of rank 0 with this event.
    void clickCall(std::uint64_t event) {
        const auto wanted = api().recording().timeline().callAt(RankId(0), EventIndex(event));
        auto* diagram = m_window->findChild<viewer::DiagramWidget*>();
        const QRect plot = diagram->plotRect();
        for (int x = plot.left() + 1; x < plot.right() && diagram->selection() != wanted; x += 3) {
            QTest::mouseClick(diagram, Qt::LeftButton, {}, QPoint(x, plot.top() + plot.height() / 8));
        }
        QVERIFY(diagram->selection() == wanted);
    }
    QPoint pointOf(int line, const QString& text) {
        const long position =
            editor()->positionFromLineIndex(line - 1, int(editor()->text(line - 1).indexOf(text)));
        return {int(editor()->SendScintilla(SourceEditor::SCI_POINTXFROMPOSITION, 0UL, position)) + 3,
                int(editor()->SendScintilla(SourceEditor::SCI_POINTYFROMPOSITION, 0UL, position)) + 3};
    }
    QTreeWidgetItem* hovered() {
        return named(u"valuePopup"_s) != nullptr ? in<QTreeWidget>(u"valuePopup"_s)->topLevelItem(0)
                                                 : nullptr;
    }
    /// In `start`, `<` stands for the end of the value.
    void expectHover(const QPoint& point, const QString& start) {
        QHelpEvent hover(QEvent::ToolTip, point, editor()->mapToGlobal(point));
        QCoreApplication::sendEvent(editor()->viewport(), &hover);
        SOON(hovered() != nullptr &&
             (hovered()->text(0) + u" = "_s + hovered()->text(1) + u'<').startsWith(start));
    }
    void chooseInMenu(const QPoint& point, const QString& text) {
        QTimer user;
        user.callOnTimeout([&user, &text] {
            if (auto* menu = qobject_cast<QMenu*>(QApplication::activePopupWidget())) {
                const QList<QAction*> items = menu->actions();
                const auto item = std::ranges::find(items, text, &QAction::text);
                QVERIFY(item != items.end());
                QTest::mouseClick(menu, Qt::LeftButton, {}, menu->actionGeometry(*item).center());
                user.stop();
            }
        });
        user.start(20);
        QContextMenuEvent click(QContextMenuEvent::Mouse, point, editor()->mapToGlobal(point));
        QCoreApplication::sendEvent(editor()->viewport(), &click);
        SOON(!user.isActive());
    }
    bool diagramShows(EventIndex event) {
        const viewer::AxisView view = m_window->findChild<viewer::DiagramWidget*>()->geometry().view;
        const auto time = qint64(api().recording().timeline().axisTime(RankId(0), event));
        return view.begin <= time && time <= view.end;
    }
    void shoot(const QString& name) {
        if (const QString folder = qEnvironmentVariable("STOPLINE_SCREENSHOTS");
            m_window && !folder.isEmpty()) {
            settleWindow(m_window.get());
            m_window->grab().save(
                u"%1/%2%3.png"_s.arg(folder, name, QString::fromLatin1(QTest::currentDataTag())));
        }
    }

    void openWindow() {
        m_window.reset();
        m_session = std::make_unique<Session>();
        m_window = std::make_unique<MainWindow>(api(), MainWindow::Memory::None);
        m_window->fitInto({0, 0, 1366, 768});
        m_window->show();
        m_window->activateWindow();
        QVERIFY(QTest::qWaitForWindowActive(m_window.get()));
    }
    void build() {
        QCOMPARE(QProcess::execute(u"sh"_s, {u"-c"_s, u"cd \"$0\" && "_s + m_build, m_folder->path()}), 0);
    }
    /// Without a compiler, the file is a Python script.
    void prepare(const QString& file, const QString& compiler) {
        const QString name = QFileInfo(file).fileName();
        m_source = m_folder.emplace().filePath(name);
        m_build = compiler.isEmpty() ? u"true"_s : u"%1 -g %2 -o program"_s.arg(compiler, name);
        QVERIFY(QFile::copy(QStringLiteral(SOURCES "/") + file, m_source));
        build();
        openWindow();
        LaunchSpec launch;
        launch.program = m_folder->filePath(u"program"_s);
        launch.workingDirectory = m_folder->path();
        launch.ranks = 2;
        if (compiler.isEmpty()) {
            launch.program = u"/usr/bin/python3"_s;
            launch.arguments << m_source;
        }
        m_window->setLaunch(launch);
    }
    void run(const QString& file, const QString& compiler = u"mpicc"_s) {
        prepare(file, compiler);
        click(u"Run"_s);
    }
    void runToStep(int step) {
        run(u"nested_steps.c"_s);
        SOON(api().ranks().retired() && button(u"of 12"_s) != nullptr);
        named<QSlider>(u"timeStep"_s)->setValue(step);
        SOON(isInStep(step));
    }
    /// It also moves all lines down.
    void edit(const QString& good, const QString& bad) {
        QFile file(m_source);
        QVERIFY(file.open(QIODevice::ReadWrite));
        const QByteArray text = "\n\n\n\n" + file.readAll().replace(good.toUtf8(), bad.toUtf8());
        QVERIFY(file.resize(0) && file.write(text) == text.size());
    }

  private slots:
    void initTestCase() {
        QSettings::setPath(QSettings::NativeFormat, QSettings::UserScope, m_home.path());
        qputenv("XDG_STATE_HOME", m_home.path().toUtf8());
    }
    void init() {
        applyStyle(qEnvironmentVariableIsSet("STOPLINE_TEST_DARK") ? ColourStyle::Dark : ColourStyle::Light);
    }
    void cleanup() {
        shoot(QString::fromLatin1(QTest::currentTestFunction()));
        m_window.reset();
        m_session.reset();
    }
};
