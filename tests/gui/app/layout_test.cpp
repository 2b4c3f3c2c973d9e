// The room that source, diagram and panels get, and the group of buttons for going back.
#include "app/dispatch/dispatcher.h"
#include "app/panels/diagram/diagram_pane.h"
#include "app/panels/frames/stack_model.h"
#include "app/source/external_tools.h"
#include "app/source/source_view.h"
#include "app/widgets/panel_group.h"
#include "app/widgets/short_numbers.h"
#include "app/window/command_palette.h"
#include "app/window/diagram_tools.h"
#include "app/window/inspection_panels.h"
#include "app/window/palette_entries.h"
#include "app/window/window_script.h"
#include "tests/gui/app/window_fixture.h"
#include "tests/gui/suite.h"
#include "viewer/geometry/geometry.h"
#include "viewer/widget/diagram_widget.h"

#include <QAbstractButton>
#include <QAction>
#include <QDockWidget>
#include <QFile>
#include <QImage>
#include <QKeySequence>
#include <QLabel>
#include <QMenu>
#include <QMenuBar>
#include <QPlainTextEdit>
#include <QPoint>
#include <QRect>
#include <QScrollBar>
#include <QSettings>
#include <QTabWidget>
#include <QToolButton>
#include <QTreeView>

#include <algorithm>

using namespace Qt::StringLiterals;

class LayoutTest : public WindowFixture {
    Q_OBJECT

    void settle() { QVERIFY(stopline::test::becomesIdle(*m_window)); }

    void stopEightRanks(const QSize& size) {
        open();
        m_window->resize(size);
        recordMessages(*m_session, 8);
        stop(std::vector<int>(8, 100));
        emit m_session->timelineChanged();
        QTRY_VERIFY(!m_window->look()->frames().isEmpty());
        settle();
    }

    [[nodiscard]] QDockWidget* dock(const QString& name) const {
        return m_window->findChild<QDockWidget*>(name);
    }
    [[nodiscard]] viewer::DiagramWidget* diagram() const { return m_window->diagramPane()->diagram(); }

    [[nodiscard]] QString openPanels() const {
        QStringList names;
        for (const auto* panel :
             m_window->panelArea()->findChildren<QDockWidget*>(Qt::FindDirectChildrenOnly)) {
            if (!panel->isHidden()) {
                names << panel->objectName();
            }
        }
        names.sort();
        return names.join(u' ');
    }

    void loadReleasedSettings() {
        const QSettings sample(QFINDTESTDATA("../../e2e/inspect/settings-0.1.conf"), QSettings::IniFormat);
        QCOMPARE(sample.allKeys().size(), 4);
        for (const QString& key : sample.allKeys()) {
            QSettings().setValue(key, sample.value(key));
        }
    }

  private slots:
    void everythingHasRoom_data() {
        QTest::addColumn<QSize>("size");
        QTest::addColumn<int>("lines");
        QTest::addColumn<int>("rowHeight");
        QTest::newRow("default") << QSize(1440, 920) << 30 << 23;
        QTest::newRow("laptop") << QSize(1366, 768) << 23 << 18;
    }

    void everythingHasRoom() {
        QFETCH(QSize, size);
        QFETCH(int, lines);
        QFETCH(int, rowHeight);
        stopEightRanks(size);
        QTRY_VERIFY(!m_window->diagramTools()->busy()); // the ruler of the iterations needs room too
        settle();
        QCOMPARE(m_window->fontMetrics().height(), 14); // the figures are those of DejaVu Sans
        QCOMPARE(m_window->sourceView()->currentEditor()->SendScintilla(QsciScintilla::SCI_LINESONSCREEN),
                 lines);
        const QRect source = m_window->sourceView()->geometry();
        const QSize before = diagram()->size();
        QCOMPARE(before.width(), size.width());
        const QRect state = dock(u"variables"_s)->geometry();
        const auto* variables = dock(u"variables"_s)->findChild<QTreeView*>();
        QVERIFY(variables->viewport()->height() >= 12 * variables->sizeHintForRow(0));
        m_window->look()->selectCall(CallRef{RankId{0}, CallIndex{1}});
        for (const auto* panel : m_window->findChildren<QDockWidget*>()) {
            if (!m_window->panelArea()->isAncestorOf(panel)) {
                continue; // it opens beside the diagram
            }
            m_window->inspection()->open(panel->objectName());
            settle();
            QVERIFY2(diagram()->size() == before, qPrintable(panel->objectName()));
            QCOMPARE(dock(u"variables"_s)->geometry(), state);
            QVERIFY2(panel->isVisible(), qPrintable(panel->objectName()));
            QVERIFY2(m_window->rect().contains(QRect(panel->mapTo(m_window.get(), QPoint()), panel->size())),
                     qPrintable(panel->objectName()));
        }
        QCOMPARE(m_window->size(), size);
        QCOMPARE(m_window->sourceView()->geometry(), source);
        QCOMPARE(diagram()->geometry().layout.rowHeight, rowHeight);
        QCOMPARE(diagram()->geometry().layout.maxScroll(), 0);
        QCOMPARE(diagram()->geometry().messagesShown, 7U);
        for (const auto* more : m_window->findChildren<QToolButton*>(u"qt_toolbar_ext_button"_s)) {
            QVERIFY(!more->isVisible());
        }
    }

    void theDefaultIsCalm() {
        stopEightRanks({1366, 768});
        const QRect source(m_window->sourceView()->mapTo(m_window.get(), QPoint()),
                           m_window->sourceView()->size());
        scriptOf(*m_session).ranks[0].past = true;
        emit m_session->verbsChanged();
        settle();
        QCOMPARE(
            QRect(m_window->sourceView()->mapTo(m_window.get(), QPoint()), m_window->sourceView()->size()),
            source);
        QStringList labels;
        for (const auto* button : m_window->findChildren<QAbstractButton*>()) {
            if (!button->visibleRegion().isEmpty()) {
                labels << button->text();
            }
        }
        QCOMPARE(labels.size(), 21);
        QCOMPARE(labels.removeDuplicates(), 0);
        QCOMPARE(std::ranges::count(m_window->findChildren<QDockWidget*>(), nullptr, &PanelGroup::of), 13);
        QCOMPARE(openPanels(), u"breakpoints call causes messages output ranks stack variables"_s);
    }

    void everyActionIsInThePalette() {
        open();
        Dispatcher dispatcher(m_window->session(), commandsWithWindow());
        const QList<PaletteEntry> entries =
            paletteEntries({}, m_window->menuBar()->actions(), m_window->actions()->all(), dispatcher);
        for (const QAction* action : m_window->actions()->all()) {
            const auto entry = std::ranges::find_if(
                entries, [action](const PaletteEntry& one) { return one.action == action; });
            QVERIFY2(entry != entries.end(), qPrintable(action->objectName()));
            QCOMPARE(entry->key, action->shortcut().toString(QKeySequence::NativeText));
        }
    }

    void theMenusAreShort() {
        open();
        qsizetype entries = 0;
        for (const QAction* title : m_window->menuBar()->actions()) {
            const QList<QAction*> items = title->menu()->actions();
            entries += items.size() - std::ranges::count_if(items, &QAction::isSeparator);
        }
        QVERIFY2(entries <= 70, qPrintable(QString::number(entries)));
    }

    void theManualNamesMenuEntries() {
        open();
        QStringList entries;
        for (const QAction* title : m_window->menuBar()->actions()) {
            for (const QAction* item : title->menu()->actions()) {
                entries << u"%1 > %2"_s.arg(title->text(), item->text()).remove(u'&').remove(u'…');
            }
        }
        const QRegularExpression path(uR"(\*\*(\w+ > [^*>]+?)(?: > [^*]+)?\*\*)"_s);
        QStringList named;
        for (const QFileInfo& page : QDir(u":/resources/docs"_s).entryInfoList({u"*.md"_s})) {
            QFile file(page.filePath());
            QVERIFY(file.open(QIODevice::ReadOnly));
            for (const QRegularExpressionMatch& one : path.globalMatch(QString::fromUtf8(file.readAll()))) {
                named << one.captured(1);
            }
        }
        QVERIFY(named.contains(u"View > Logical axis"));
        named.removeIf([&entries](const QString& one) { return entries.contains(one); });
        QCOMPARE(named.join(u"; "), QString());
    }

    void buttonsHaveTheNamesOfTheirActions() {
        stopEightRanks({1366, 768});
        for (const auto* button : m_window->findChildren<QToolButton*>()) {
            if (const QAction* action = button->defaultAction()) {
                const QString name = action->text().remove(u'&');
                QVERIFY2(name.startsWith(button->text().remove(u'&')),
                         qPrintable(name + u" / "_s + button->text()));
            }
        }
    }

    void pagesLeaveSourceAndDiagramInSight() {
        stopEightRanks({1366, 768});
        const QRect before = m_window->sourceView()->geometry();
        for (const QString& name : {u"array"_s, u"values"_s}) {
            m_window->inspection()->open(name);
            settle();
            const SourceEditor* editor = m_window->sourceView()->currentEditor();
            if (editor == nullptr) {
                QFAIL("the source view has no editor");
            }
            QVERIFY(dock(name)->isVisible() && editor->isVisible() && diagram()->isVisible());
            QVERIFY(diagram()->width() > 720 && dock(name)->width() > 620);
            QVERIFY(editor->SendScintilla(QsciScintilla::SCI_LINESONSCREEN) >= 10);
        }
        emit m_session->timelineReplaced();
        settle();
        QVERIFY(dock(u"values"_s)->isVisible());
        auto* pages = m_window->findChild<QTabWidget*>(u"pages"_s);
        emit pages->tabCloseRequested(0);
        emit pages->tabCloseRequested(0);
        settle();
        QCOMPARE(diagram()->width(), 1366);
        QCOMPARE(m_window->sourceView()->geometry(), before);
    }

    void theWindowNamesItsProgram() {
        open();
        const QTemporaryDir folder;
        replay::LaunchSpec launch;
        launch.workingDirectory = folder.path();
        launch.program = u"./missing"_s;
        m_window->setLaunch(launch);
        QVERIFY(m_window->rankStrip()->content().notice.startsWith(u"./missing does not exist"));
        QVERIFY(QFile(folder.filePath(u"model.py"_s)).open(QIODevice::WriteOnly));
        launch.program = u"python3"_s;
        launch.arguments = QStringList{u"model.py"_s};
        m_window->setLaunch(launch);
        QCOMPARE(m_window->windowTitle(), u"model.py — Stopline"_s);
    }

    void aButtonClosesThePalette() {
        stopEightRanks({1366, 768});
        m_window->actions()->palette->trigger();
        const auto* palette = m_window->findChild<CommandPalette*>();
        QVERIFY(palette->isVisible());
        m_window->actions()->runOrContinue->trigger();
        QVERIFY(!palette->isVisible());
    }

    void aNewRunBeginsWithSourceAndOutput() {
        stopEightRanks({1366, 768});
        m_window->inspection()->open(u"array"_s);
        m_window->inspection()->open(u"explanation"_s);
        emit m_session->timelineReplaced();
        settle();
        QVERIFY(m_window->sourceView()->currentEditor() != nullptr &&
                !dock(u"output"_s)->visibleRegion().isEmpty());
        QVERIFY(!dock(u"explanation"_s)->isVisible());
    }

    void theOutputFollowsPastAWideLine() {
        open();
        for (const QByteArray& text : {QByteArray("line\n").repeated(90), QByteArray(400, 'x').append('\n'),
                                       QByteArray("more\n").repeated(9)}) {
            emit m_session->outputAdded(RankId{0}, 1, text);
            settle();
        }
        const QScrollBar* bar = dock(u"output"_s)->findChild<QPlainTextEdit*>()->verticalScrollBar();
        QCOMPARE(bar->value(), bar->maximum());
    }

    void aPrintedNanGetsABanner() {
        open();
        const auto* banner = m_window->findChild<QWidget*>(u"failureBanner"_s);
        emit m_session->outputAdded(RankId{1}, 1, "3 nanoseconds of resonance\n<e> = -n");
        settle();
        QVERIFY(!banner->isVisible());
        emit m_session->outputAdded(RankId{1}, 1, "an\n");
        QTRY_VERIFY(banner->findChild<QWidget*>(u"explainButton"_s)->isVisible());
        QCOMPARE(banner->findChild<QLabel*>()->text(),
                 u"Rank 1 has printed a NaN: &quot;&lt;e&gt; = -nan&quot;"_s);
        emit m_session->outputCleared();
        QTRY_VERIFY(!banner->isVisible());
    }

    void numbersHaveSixDigits() {
        QCOMPARE(withShortNumbers(
                     u"{0.10000000000000001, -1.2345678e-09, 0.99999999, 123456789, \"3.14159265\"}"_s),
                 u"{0.1, -1.23457e-09, 1.00000, 123456789, \"3.14159265\"}"_s);
    }

    void theStackCountsTheProgramsFrames() {
        QVector<mi::Frame> frames(2);
        frames[0].function = u"stopline_hold"_s;
        frames[1].function = u"main"_s;
        frames[1].line = 7;
        StackModel model;
        model.setFrames(frames, 1, false);
        QCOMPARE(model.index(1, StackModel::Level).data(), QVariant(0));
    }

    void anEditorGetsFileAndLine() {
        QCOMPARE(editorCommand(u"code"_s, u"/a %l.c"_s, 7).join(u'|'), u"code|-g|/a %l.c:7"_s);
        QCOMPARE(editorCommand(u"xterm -e vim"_s, u"/a.c"_s, 7).join(u'|'), u"xterm|-e|vim|+7|/a.c"_s);
        stopEightRanks({1366, 768});
        QSettings().setValue("window/editor", u"touch %f.%l"_s);
        m_window->actions()->openInEditor->trigger();
        QTRY_VERIFY(QFile::exists(m_source + u".100"_s));
    }

    void aDarkCheckBoxHasABorder() {
        applyStyle(ColourStyle::Dark);
        QMenu menu;
        menu.addAction(u" "_s)->setCheckable(true);
        const QImage picture = menu.grab().toImage();
        int edges = 0;
        for (int x = 2; x < picture.width() - 2; ++x) {
            edges += picture.pixelColor(x, picture.height() / 2) == fieldEdge(darkPalette()) ? 1 : 0;
        }
        QCOMPARE(edges, 2);
    }

    void withoutLinesTheDiagramGetsTheRoom() {
        open();
        m_window->resize(1440, 920);
        settle();
        const int usual = m_window->sourceView()->height();
        standAt(*m_session, m_source, {0, 0});
        scriptOf(*m_session).frames.last().line = 0;
        emit m_session->ranksChanged();
        emit m_session->stopped();
        settle();
        QCOMPARE(m_window->sourceView()->height(), 334);
        QVERIFY(dock(u"stack"_s)->isVisible() && dock(u"variables"_s)->isVisible());
        stop({10, 10});
        settle();
        QCOMPARE(m_window->sourceView()->height(), usual);
    }

    void onlyAClosedPanelStaysClosed() {
        stopEightRanks({1440, 920});
        dock(u"stack"_s)->close();
        m_window->close();
        QTRY_VERIFY(!m_window->isVisible());
        m_window.reset();
        m_session = std::make_unique<ScriptedSession>();
        stopEightRanks({1440, 920});
        m_window->look()->selectCall(CallRef{RankId{0}, CallIndex{1}});
        QCOMPARE(openPanels(), u"breakpoints call causes messages output ranks variables"_s);
    }

    void aDraggedSeparatorStays() {
        stopEightRanks({1440, 920});
        const QPoint grip = dock(u"output"_s)->mapTo(m_window.get(), QPoint(-3, 100));
        QTest::mouseMove(m_window->windowHandle(), grip);
        QTest::mousePress(m_window->windowHandle(), Qt::LeftButton, {}, grip);
        QTest::mouseMove(m_window->windowHandle(), grip + QPoint(-100, 0));
        QTest::mouseRelease(m_window->windowHandle(), Qt::LeftButton, {}, grip + QPoint(-100, 0));
        m_window->resize(1440, 900);
        settle();
        QCOMPARE(dock(u"output"_s)->width(), 534);
        m_window->inspection()->open(u"explanation"_s);
        m_window->close();
        QTRY_VERIFY(!m_window->isVisible());
        open();
        m_window->resize(1440, 900);
        settle();
        QCOMPARE(dock(u"output"_s)->width(), 534);
        QVERIFY(!dock(u"explanation"_s)->isVisible());
        m_window->resetLayout();
        settle();
        QCOMPARE(dock(u"output"_s)->width(), 434);
    }

    void theReleasedLayoutLoads() {
        loadReleasedSettings();
        open();
        settle();
        QCOMPARE(openPanels(), u"breakpoints causes messages output ranks stack variables"_s);
        QCOMPARE(m_window->panelArea()->dockWidgetArea(dock(u"output"_s)), Qt::BottomDockWidgetArea);
        QCOMPARE(dock(u"variables"_s)->width(), 360);
        QVERIFY(m_window->findChild<QWidget*>(u"goBack"_s)->isVisible());
        QVERIFY(m_window->messageBar()->text().startsWith(u"This layout was saved by an earlier version."));
        m_window->close();
        open();
        settle();
        QCOMPARE(m_window->panelArea()->dockWidgetArea(dock(u"output"_s)), Qt::BottomDockWidgetArea);
        QVERIFY(m_window->messageBar()->isHidden()); // the offer is made once
        m_window->resetLayout();
        QCOMPARE(m_window->panelArea()->dockWidgetArea(dock(u"output"_s)), Qt::RightDockWidgetArea);
        QCOMPARE(openPanels(), u"breakpoints call causes messages output ranks stack variables"_s);
    }

    /// Release 0.7 had the panels in two rows beside the source and the diagram.
    void theLayoutWithPanelsBesideTheDiagramLoads() {
        const QSettings sample(QFINDTESTDATA("settings-0.7.conf"), QSettings::IniFormat);
        for (const bool isArranged : {false, true}) {
            QSettings().clear();
            for (const QString& key : sample.allKeys()) {
                QSettings().setValue(key, sample.value(key));
            }
            QCOMPARE(QSettings().value("window/panels").toInt(), 2);
            QSettings().setValue("window/panels", isArranged ? 1 : 2);
            open();
            settle();
            QCOMPARE(openPanels(), u"breakpoints call causes messages output ranks stack variables"_s);
            QCOMPARE(diagram()->width(), m_window->width());
            QCOMPARE(dock(u"stack"_s)->y() == dock(u"variables"_s)->y(), isArranged);
            QCOMPARE(m_window->messageBar()->isVisible(), isArranged);
        }
    }

    void goingBackHasOneGroup() {
        open();
        QStringList labels;
        for (const auto* button : m_window->findChild<QWidget*>(u"goBack"_s)->findChildren<QToolButton*>()) {
            const QAction* action = button->defaultAction();
            QCOMPARE(std::ranges::count(m_window->findChildren<QToolButton*>(), action,
                                        &QToolButton::defaultAction),
                     1);
            if (button->toolButtonStyle() != Qt::ToolButtonIconOnly) {
                labels << action->objectName() + u'=' + button->text();
            }
        }
        QCOMPARE(labels.join(u", "), u"undo=Undo, reverse-next=Line back, rollback=Message back"_s);
    }

    void aDoubleClickGoesToTheCall() {
        stopEightRanks({1440, 920});
        diagram()->fitAll();
        const auto& boxes = diagram()->geometry().boxes;
        const CallRef call{RankId{3}, CallIndex{1}};
        const auto box =
            std::ranges::find_if(boxes, [](const viewer::Box& one) { return one.row == 3 && one.call == 1; });
        QVERIFY(box != boxes.end());
        const QPoint at =
            diagram()->plotRect().topLeft() + QPoint((box->x0 + box->x1) / 2, (box->y0 + box->y1) / 2);
        scriptOf(*m_session).calls.clear();
        QTest::mouseDClick(diagram(), Qt::LeftButton, {}, at);
        QCOMPARE(m_session->point(), (Point{call, false}));
        QCOMPARE(m_session->shownRank(), RankId{3});
        QCOMPARE(calls().last(), u"go"_s);
        QCOMPARE(m_session->stopline().value_or(Line()).cut.at(3),
                 m_session->timeline().placeOf({call, false}));
    }

    void aDarkMenuHasABorder() {
        applyStyle(ColourStyle::Dark);
        QMenu menu;
        menu.addAction(u"Some item"_s);
        menu.adjustSize();
        const QImage picture = menu.grab().toImage();
        const QPoint centre = picture.rect().center();
        for (const QPoint& edge : {QPoint(0, centre.y()), QPoint(picture.width() - 1, centre.y()),
                                   QPoint(centre.x(), 0), QPoint(centre.x(), picture.height() - 1)}) {
            QCOMPARE(picture.pixelColor(edge), fieldEdge(darkPalette()));
        }
    }
};

STOPLINE_SUITE(LayoutTest) // NOLINT(bugprone-throwing-static-initialization): the factory runs later
#include "layout_test.moc"
