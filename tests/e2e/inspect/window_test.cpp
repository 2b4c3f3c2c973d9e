// The panels, operated by mouse and keyboard on real ranks.
#include "app/batch/script_runner.h"
#include "app/panels/frames/variables_dock.h"
#include "app/source/quick_open.h"
#include "app/source/source_view.h"
#include "app/verbs/verbs.h"
#include "app/views/array_picture.h"
#include "app/views/array_plot.h"
#include "app/widgets/look.h"
#include "app/window/external_dialog.h"
#include "app/window/main_window.h"
#include "replay/analyses/assembly/session.h"

#include <QAction>
#include <QApplication>
#include <QComboBox>
#include <QCoreApplication>
#include <QDockWidget>
#include <QFile>
#include <QFileDialog>
#include <QHelpEvent>
#include <QLabel>
#include <QLineEdit>
#include <QMenu>
#include <QPlainTextEdit>
#include <QProcess>
#include <QPushButton>
#include <QScopeGuard>
#include <QSettings>
#include <QSlider>
#include <QTableView>
#include <QTemporaryDir>
#include <QTest>
#include <QTreeView>
#include <QTreeWidget>

using namespace stopline;
using namespace stopline::app;
using namespace stopline::replay;
using namespace Qt::StringLiterals;

#define SOON(condition) QVERIFY2(QTest::qWaitFor([&] { return condition; }, 30000), #condition)

class InspectWindowTest : public QObject {
    Q_OBJECT

    QTemporaryDir m_folder;
    std::unique_ptr<Session> m_session;
    std::unique_ptr<MainWindow> m_window;
    std::unique_ptr<ScriptRunner> m_runner;
    QStringList m_said;

    void open(const QString& program, int ranks) {
        cleanup();
        m_session = std::make_unique<Session>();
        m_window = std::make_unique<MainWindow>(UsesAll(m_session->api()));
        LaunchSpec launch;
        launch.program = QStringLiteral(PROGRAMS "/") + program;
        launch.ranks = ranks;
        m_window->setLaunch(launch);
        m_window->show();
        QVERIFY(QTest::qWaitForWindowActive(m_window.get()));
        ScriptOptions options;
        options.out = options.err = [this](const QString& line) { m_said << line; };
        m_runner = std::make_unique<ScriptRunner>(UsesAll(m_session->api()), standardCommands(), options);
    }

    QString perform(const QString& script) {
        m_said.clear();
        for (const ScriptLine& line : m_runner->parse(script).lines) {
            m_runner->runLine(line);
        }
        return m_said.join(u'\n');
    }

    QDockWidget* dock(const QString& name) { return m_window->findChild<QDockWidget*>(name); }
    QDockWidget* choose(const QString& name) {
        m_window->findChild<QAction*>(name)->trigger();
        return dock(name);
    }

    static void enter(QWidget* parent, const QString& text, int field = 0) {
        QLineEdit* entry = parent->findChildren<QLineEdit*>().at(field);
        entry->setText(text);
        QTest::keyClick(entry, Qt::Key_Return);
    }

    static QModelIndex row(const QAbstractItemView* view, const QString& name) {
        return view->model()
            ->match(view->model()->index(0, 0), Qt::DisplayRole, name, 1, Qt::MatchRecursive)
            .value(0);
    }
    static QString cell(const QAbstractItemView* view, const QString& name, int column) {
        return row(view, name).siblingAtColumn(column).data().toString();
    }

    static void click(QAbstractItemView* view, const QString& name) {
        SOON(row(view, name).isValid());
        view->scrollTo(row(view, name));
        QTest::mouseClick(view->viewport(), Qt::LeftButton, {}, view->visualRect(row(view, name)).center());
    }

    /// Expands the rows of `path` in the Variables panel, and edits the last one.
    void edit(const QStringList& path, const QString& value) {
        auto* view = dock(u"variables"_s)->findChild<QTreeView*>();
        for (const QString& name : path) {
            SOON(row(view, name).isValid() && !m_window->look()->stale());
            view->expand(row(view, name));
        }
        SOON(row(view, path.last()).siblingAtColumn(1).flags().testFlag(Qt::ItemIsEditable));
        QVERIFY(view->model()->setData(row(view, path.last()).siblingAtColumn(1), value));
        SOON(cell(view, path.last(), 1).endsWith(value));
    }

  private slots:
    void initTestCase() {
        QSettings::setPath(QSettings::NativeFormat, QSettings::UserScope, m_folder.path());
        QCoreApplication::setOrganizationName(u"stopline"_s);
        QCoreApplication::setApplicationName(u"stopline"_s);
    }

    void init() { QSettings().clear(); }

    void cleanup() {
        if (m_runner) {
            perform(u"quit"_s);
        }
        m_runner.reset();
        m_window.reset();
        m_session.reset();
    }

    void settingsOfTheFirstReleaseLoad() {
        const QSettings sample(QStringLiteral(SAMPLES "/settings-0.1.conf"), QSettings::IniFormat);
        for (const QString& key : sample.allKeys()) {
            QSettings().setValue(key, sample.value(key));
        }
        open(u"cells"_s, 2);
        QVERIFY(dock(u"call"_s)->isHidden()); // closed in the sample
        QVERIFY(dock(u"variables"_s)->isVisible());
        QVERIFY(m_window->panelArea()->tabifiedDockWidgets(dock(u"output"_s)).contains(dock(u"ranks"_s)));
        for (const QString& name : {u"across"_s, u"array"_s, u"console"_s, u"threads"_s}) {
            QVERIFY(dock(name)->isHidden());
        }
        QVERIFY(choose(u"array"_s)->isVisible());
        QVERIFY(m_window->panelArea()->tabifiedDockWidgets(choose(u"files"_s)).contains(dock(u"output"_s)));
        m_window->close();
        open(u"cells"_s, 2);
        QVERIFY(!dock(u"files"_s)->isHidden() && dock(u"array"_s)->isHidden());
    }

    void cxx() {
        open(u"cells"_s, 2);
        choose(u"quickOpen"_s);
        auto* search = m_window->findChild<QuickOpen*>();
        SOON(row(search->findChild<QTreeView*>(), u"cells.cpp"_s).isValid());
        enter(search, u"updt"_s);
        SourceEditor* editor = m_window->sourceView()->currentEditor();
        const int header = editor->cursorLine() - 1;
        QVERIFY(editor->text(header).startsWith(u"void update"));
        enter(dock(u"breakpoints"_s), u"tbreak update"_s);
        QCOMPARE(perform(u"run\nwait"_s), QString());

        edit({u"cell"_s, u"mass"_s}, u"8.5"_s);
        edit({u"values"_s, u"[1]"_s}, u"77"_s);
        edit({u"energy"_s}, u"3.25"_s);
        const long position =
            editor->positionFromLineIndex(header + 2, int(editor->text(header + 2).indexOf(u"mass")));
        const QPoint point(
            int(editor->SendScintilla(SourceEditor::SCI_POINTXFROMPOSITION, 0UL, position)) + 3,
            int(editor->SendScintilla(SourceEditor::SCI_POINTYFROMPOSITION, 0UL, position)) + 3);
        QHelpEvent hover(QEvent::ToolTip, point, editor->mapToGlobal(point));
        QCoreApplication::sendEvent(editor->viewport(), &hover);
        SOON(m_window->findChild<QWidget*>(u"valuePopup"_s) != nullptr);
        const auto* value =
            m_window->findChild<QWidget*>(u"valuePopup"_s)->findChild<QTreeWidget*>()->topLevelItem(0);
        QCOMPARE(value->text(0) + u'=' + value->text(1), u"cell.mass=8.5"_s);

        const QString edited = QString::number(m_session->api().ranks.shownRank().value());
        enter(choose(u"across"_s), u"energy"_s);
        SOON(cell(dock(u"across"_s)->findChild<QTreeView*>(), edited, 1) == u"3.25");
        enter(choose(u"console"_s), u"p cell.id"_s);
        SOON(dock(u"console"_s)->findChild<QPlainTextEdit*>()->toPlainText() ==
             u"(gdb all) p cell.id\n[0,1] 2");

        QDockWidget* array = choose(u"array"_s);
        enter(array, u"values"_s);
        enter(array, u"all"_s, 1);
        auto* table = array->findChild<QTableView*>();
        SOON(table->model()->index(1, edited.toInt()).data() == u"77"_s);
        array->findChild<QComboBox*>()->setCurrentText(u"Heat map"_s);
        ArrayPlot* heat = array->findChildren<ArrayPlot*>().last();
        QTest::mouseClick(heat, Qt::LeftButton, {}, {heat->width() - 10, heat->height() / 2});
        QCOMPARE(table->currentIndex(), table->model()->index(3, 1));
        table->actions().first()->trigger();
        SOON(!m_session->api().breakpoints.list().last().pending);
        QCOMPARE(m_session->api().breakpoints.list().last().kind, BreakpointKind::Watch);
        array->findChild<QPushButton*>()->click();
        QFile csv(m_folder.filePath(u"values.csv"_s));
        enter(array->findChild<QFileDialog*>(), csv.fileName());
        SOON(csv.exists());
        QVERIFY(csv.open(QIODevice::ReadOnly) && csv.readAll().endsWith("1,2,2.5\n1,3,4\n"));

        enter(dock(u"breakpoints"_s), u"catch MPI_Barrier"_s);
        SOON(m_session->api().breakpoints.settled(3));
        perform(u"c\nwait"_s);
        auto* stacks = choose(u"stacks"_s)->findChild<QTreeView*>();
        SOON(cell(stacks, u"edge"_s, 3) == u"0");
        click(stacks, u"main"_s);
        QCOMPARE(m_session->api().ranks.focus().rank, RankId(0));
        SOON(dock(u"variables"_s)->windowTitle().endsWith(u"rank 0, main"));
        stacks->setCurrentIndex(row(stacks, u"edge"_s));
        stacks->actions().last()->trigger();
        enter(QApplication::activeModalWidget(), u"first"_s);
        click(choose(u"threads"_s)->findChild<QTreeView*>(), u"2"_s);
        SOON(m_session->api().ranks.rank(RankId(0)).thread == 2);

        open(u"cells"_s, 2);
        QCOMPARE(perform(u"breakpoints\ngroups"_s), u"1 catch MPI_Barrier pending\nfirst: 0"_s);
        open(u"fields"_s, 1);
        QCOMPARE(perform(u"breakpoints\ngroups"_s), QString());
    }

    void wholeArrayOverTime() {
        open(u"plate"_s, 4);
        auto* files = choose(u"files"_s)->findChild<QTreeView*>();
        click(files, u"plate.c"_s);
        click(files, u"exchange"_s);
        const SourceEditor* editor = m_window->sourceView()->currentEditor();
        QVERIFY(editor->text(editor->cursorLine() - 1).startsWith(u"static void exchange"));
        perform(u"break plate.c:39\nrun\nwait"_s);

        QDockWidget* array = choose(u"array"_s);
        array->findChild<QComboBox*>()->setCurrentText(u"Whole array"_s);
        array->findChild<QLineEdit*>(u"arrayGhosts"_s)->setText(u"1"_s);
        enter(array, u"heat"_s);
        auto* picture = array->findChild<ArrayPicture*>();
        SOON(picture->scan() != nullptr && picture->scan()->count() == 96);
        const auto centreOf = [picture](int row, int column) {
            const QRectF plot = picture->plotRect();
            return (plot.bottomLeft() +
                    QPointF((column + 0.5) * plot.width() / 12, -(row + 0.5) * plot.height() / 8))
                .toPoint();
        };
        QCOMPARE(qRound(100 * picture->plotRect().width() / picture->plotRect().height()), 150);
        QCOMPARE(picture->grab().toImage().pixelColor(centreOf(5, 8) + QPoint(0, 8)), QColor(Qt::red));

        // The array is a variable of the caller here.
        perform(u"break exchange\nreverse-continue\ndelete all"_s);
        SOON(picture->scan() != nullptr && picture->scan()->range().low == 5000);

        auto* slider = m_window->findChild<QSlider*>(u"timeStep"_s);
        SOON(slider->maximum() == 6);
        slider->setValue(4);
        SOON(picture->scan() != nullptr && picture->scan()->range().low == 3000 &&
             m_session->api().control.operation().isEmpty());
        QCOMPARE(picture->cellAt(centreOf(6, 2)).value, 3122.0);
        QTest::mouseClick(picture, Qt::LeftButton, {}, centreOf(6, 2));
        auto* links = m_window->findChild<QTreeWidget*>(u"originLinks"_s);
        auto* operands = m_window->findChild<QTreeWidget*>(u"originOperands"_s);
        SOON(cell(operands, u"cell"_s, 1) == u"122");
        QCOMPARE(cell(links, u"1"_s, 1), u"2"_s);
        QCOMPARE(cell(links, u"1"_s, 3), u"3122"_s);

        // An earlier link has its own operands, and the chain can branch there.
        click(operands, u"base"_s);
        SOON(cell(operands, u"step"_s, 1) == u"3");
        click(links, u"2"_s);
        SOON(cell(operands, u"base"_s, 1) == u"3000" && m_session->api().control.operation().isEmpty());
        click(operands, u"cell"_s);
        SOON(cell(links, u"3"_s, 3) == u"122" && m_session->api().control.operation().isEmpty());
        QCOMPARE(links->topLevelItemCount(), 3);

        auto* notice = choose(u"across"_s)->findChild<QWidget*>(u"momentNotice"_s);
        SOON(notice->isVisible());
        QCOMPARE(notice->findChild<QLabel*>()->text(),
                 u"Ranks 0,1,3 are in a later iteration than rank 2."_s);
        QTest::mouseClick(notice->findChild<QPushButton*>(), Qt::LeftButton);
        SOON(!notice->isVisible());
        QCOMPARE(perform(u"p step rank 0-1"_s), u"[0] step = 3\n[1] step = 3"_s);
    }

    void offersNoAlignmentThatMovesNothing() {
        open(u"apart"_s, 2);
        perform(u"break apart.c:9 if step == 6 - 4 * rank\nrun\nwait\nshow 0"_s);
        auto* notice = choose(u"across"_s)->findChild<QWidget*>(u"momentNotice"_s);
        SOON(notice->isVisible());
        QCOMPARE(
            notice->findChild<QLabel*>()->text(),
            u"Rank 1 is in an earlier iteration than rank 0. The recorded calls allow no nearer places."_s);
        QVERIFY(!notice->findChild<QPushButton*>()->isVisible());
        perform(u"show 1"_s);
        SOON(notice->findChild<QPushButton*>()->isVisible());
    }

    void crashBannerReturnsFromADebugBuild() {
        open(u"beyond"_s, 1);
        const auto* crash = m_window->findChild<QWidget*>(u"failureBanner"_s);
        const auto* past = m_window->findChild<QWidget*>(u"pastBanner"_s);
        perform(u"run\nwait"_s);
        SOON(crash->isVisible());
        QVERIFY(perform(QStringLiteral("debug-build " PROGRAMS "/beyond_checked\nfindings"))
                    .contains(u"[failed-check]"));
        SOON(past->isVisible() && !crash->isVisible());
        perform(u"undo"_s);
        SOON(crash->isVisible() && !past->isVisible());
    }

    void attachesFromTheMenu() {
        QProcess job;
        const auto ending = qScopeGuard([&job] {
            job.terminate();
            job.waitForFinished(20000);
        });
        job.start(u"mpirun"_s, {u"-n"_s, u"2"_s, QStringLiteral(PROGRAMS "/waits")});
        QByteArray said;
        SOON((said += job.readAll()).count("ready") == 2);
        open(u"waits"_s, 2);
        choose(u"openCores"_s);
        auto* dialog = m_window->findChild<ExternalDialog*>();
        dialog->findChild<QLineEdit*>(u"externalProgram"_s)->setText(QStringLiteral(PROGRAMS "/waits"));
        dialog->findChild<QLineEdit*>(u"externalWords"_s)->setText(u"missing.core"_s);
        dialog->accept();
        SOON(dialog->findChild<QLabel*>(u"externalStatus"_s)->text().contains(u"missing.core"));
        delete dialog;
        choose(u"attach"_s);
        dialog = m_window->findChild<ExternalDialog*>();
        dialog->findChild<QLineEdit*>(u"externalWords"_s)->setText(QString::number(job.processId()));
        dialog->accept();
        SOON(m_session->api().ranks.rankCount() == 2 && m_session->api().ranks.allStopped());
        SOON(row(dock(u"stacks"_s)->findChild<QTreeView*>(), u"main"_s).isValid());
        QCOMPARE(perform(u"across numbers[1]"_s), u"[0,1] 10"_s);
    }

    void fortran() {
        open(u"fields"_s, 1);
        perform(u"start"_s);
        edit({u"module grid"_s, u"columns"_s}, u"4"_s);
        edit({u"cells"_s, u"(2)"_s, u"mass"_s}, u"6.5"_s);
        perform(u"runto fields.f90:34"_s);
        SOON(cell(dock(u"variables"_s)->findChild<QTreeView*>(), u"field"_s, 2).endsWith(u"(0:1,4)"));
        edit({u"field"_s, u"(:,4)"_s, u"(0,4)"_s}, u"12"_s);
        QCOMPARE(perform(u"p field(0,4)"_s), u"[0] field(0,4) = 12"_s);
    }
};

QTEST_MAIN(InspectWindowTest)
#include "window_test.moc"
