// Tool bars and menus of the window.
#include "app/source/run_annotator.h"
#include "app/window/main_window.h"

#include "app/analysis/step_bar.h"
#include "app/panels/diagram/diagram_pane.h"
#include "app/panels/travel/go_back_group.h"
#include "app/panels/status/focus_selector.h"
#include "app/panels/status/message_bar.h"
#include "app/panels/status/rank_strip.h"
#include "app/source/external_tools.h"
#include "app/source/source_view.h"
#include "app/widgets/actions.h"
#include "app/widgets/command_launcher.h"
#include "app/widgets/discard_guard.h"
#include "app/widgets/look.h"
#include "app/widgets/panel_group.h"
#include "app/widgets/steady_width.h"
#include "app/widgets/theme.h"
#include "app/window/command_palette.h"
#include "app/window/inspection_panels.h"
#include "app/window/keys_dialog.h"
#include "app/window/page_area.h"
#include "app/window/panel_layout.h"
#include "app/window/sharing_actions.h"
#include "viewer/widget/diagram_widget.h"

#include <QAction>
#include <QActionGroup>
#include <QDialog>
#include <QDir>
#include <QDockWidget>
#include <QFileDialog>
#include <QLayout>
#include <QMenu>
#include <QMenuBar>
#include <QStatusBar>
#include <QToolBar>
#include <QToolButton>

#include <algorithm>

namespace stopline::app {

using namespace replay;

void MainWindow::buildToolBars() {
    auto* run = addToolBar(tr("Run control"));
    run->setObjectName(QStringLiteral("runBar"));
    run->setMovable(false);
    run->setIconSize(QSize(18, 18));
    run->setToolButtonStyle(Qt::ToolButtonTextBesideIcon);
    run->addAction(m_actions->runOrContinue);
    const auto add = [run](QAction* action, const QString& shortText) {
        action->setIconText(shortText);
        run->addAction(action);
    };
    add(m_actions->pause, tr("Pause"));
    add(m_actions->stepOver, tr("Step over"));
    add(m_actions->stepInto, tr("Step into"));
    add(m_actions->stepOut, tr("Step out"));
    add(m_actions->restart, tr("Restart"));
    run->addWidget(new GoBackGroup(*m_actions, m_diagram, run));
    run->addWidget(new StepBar(m_session, m_look, run));
    const auto button = [run](QAction* action) { return qobject_cast<QToolButton*>(run->widgetForAction(action)); };
    fixWidthFor(*button(m_actions->runOrContinue), {tr("Run"), tr("Continue")});
    QToolButton* again = button(m_actions->restart);
    again->setMenu(new QMenu(again));
    again->menu()->addActions({m_actions->build, m_actions->replay, m_actions->kill});
    again->setPopupMode(QToolButton::MenuButtonPopup);
    m_actions->replay->setIconText(tr("Replay run"));
    fixWidthFor(*again, {tr("Restart"), tr("Replay run"), tr("Detach")});
    connect(m_session.events(), &SessionEvents::verbsChanged, this, [this, again] {
        again->setDefaultAction(m_session.ranks().isExternal()                      ? m_actions->kill
                                : m_session.recording().openedRecording().isEmpty() ? m_actions->restart
                                                                                    : m_actions->replay);
    });

    addToolBarBreak();
    auto* ranks = addToolBar(tr("Ranks"));
    ranks->setObjectName(QStringLiteral("rankBar"));
    ranks->setMovable(false);
    ranks->toggleViewAction()->setEnabled(false); // never hidden
    ranks->setContextMenuPolicy(Qt::PreventContextMenu);
    ranks->layout()->setContentsMargins(0, 0, 0, 0);
    ranks->addWidget(new FocusSelector(m_session, m_actions, ranks));
    m_strip = new RankStrip(ranks);
    ranks->addWidget(m_strip);
    connect(m_strip, &RankStrip::rankChosen, m_look, &Look::showRank);
    connect(m_strip, &RankStrip::rankFocused, this, [this](RankId rank) {
        m_session.ranks().setFocus({rank});
        m_session.ranks().setShownRank(rank);
    });
    connect(m_strip, &RankStrip::foldToggled, m_diagram->diagram(), &viewer::DiagramWidget::toggleFold);
    connect(m_diagram->diagram(), &viewer::DiagramWidget::foldsChanged, this, &MainWindow::scheduleStrip);
    connect(m_strip, &RankStrip::focusWanted, this, [this](const Focus& focus) { m_session.ranks().setFocus(focus); });
}

/// In the source, or among the calls when the diagram has the keyboard.
void MainWindow::findInView() {
    viewer::DiagramWidget* diagram = m_diagram->diagram();
    const QWidget* focus = focusWidget();
    if (focus != nullptr && (focus == diagram || diagram->isAncestorOf(focus))) {
        if (auto* search = diagram->findChild<QAction*>(QStringLiteral("diagram.search"))) {
            search->trigger();
        }
        return;
    }
    if (m_source->openCount() > 0) {
        m_pages->revealUpperPart();
    }
    if (!m_source->find()) {
        statusBar()->showMessage(tr("No source file is open."));
    }
}

void MainWindow::showPalette() {
    if (m_palette == nullptr) {
        m_palette = new CommandPalette(this);
    }
    m_palette->open();
}

void MainWindow::fillPanelsMenu(QMenu* menu) {
    const auto add = [this](QMenu* to, const QDockWidget* dock) {
        to->addAction(dock->windowTitle(), this, [this, dock] { m_inspection->open(dock->objectName()); });
    };
    QList<QDockWidget*> docks = findChildren<QDockWidget*>();
    std::ranges::sort(docks, {}, &QWidget::windowTitle);
    for (const QDockWidget* dock : std::as_const(docks)) {
        if (dynamic_cast<const PanelGroup*>(dock) != nullptr) {
            QMenu* pages = menu->addMenu(dock->windowTitle());
            for (const auto* page : dock->findChildren<QDockWidget*>()) {
                add(pages, page);
            }
        } else if (PanelGroup::of(dock) == nullptr) {
            add(menu, dock);
        }
    }
}

void MainWindow::buildMenus() {
    const auto fill = [this](const QString& title, const QList<QAction*>& actions) {
        QMenu* menu = menuBar()->addMenu(title);
        menu->setToolTipsVisible(true);
        for (QAction* action : actions) {
            if (action != nullptr) {
                menu->addAction(action);
            } else {
                menu->addSeparator();
            }
        }
        return menu;
    };
    Actions& a = *m_actions;
    // Actions that are in no menu are in Commands, and in the tool bars or context menus.
    QMenu* session = fill(tr("&Session"), {a.launch, a.openRecording, a.attach, a.openCores, a.quickOpen, nullptr, a.keepGood, a.build,
                          nullptr, a.restart, a.replay, a.kill, a.commands()->guard()->toggle(), nullptr, a.quit});
    new SharingActions(m_session, a.commands(), session, this, a.restart);
    fill(tr("&Run"), {a.runOrContinue, a.pause, nullptr, a.stepOver, a.stepInto, a.stepOut, nullptr,
                      a.toggleBreakpoint, nullptr, a.explain, a.firstNan, a.checkMemory, a.checkThreads});
    for (QAction* check : {a.checkMemory, a.checkThreads}) {
        connect(check, &QAction::triggered, this, [this] { emit m_look->viewWanted(QStringLiteral("findings"), {}); });
    }
    fill(tr("Re&play"), {a.undo, a.redo, nullptr, a.reverse.at(1), a.reverse.at(0), a.rollback, a.forward, a.stepBack,
                         a.stepForward, nullptr, a.go, a.present, nullptr, a.debugBuild, a.nextRace});
    QMenu* ranks = fill(tr("R&anks"), {a.chooseRank, a.align});
    ranks->addMenu(m_inspection->groupsMenu());
    ranks->addSeparator();
    for (QAction* action : std::as_const(a.views)) {
        ranks->addAction(action);
        connect(action, &QAction::triggered, this, [this, action] { m_inspection->open(action->objectName()); });
    }
    connect(a.quickOpen, &QAction::triggered, this, &MainWindow::quickOpen);
    QMenu* view = fill(tr("&View"), {a.palette, nullptr, a.find, a.goToLine, nullptr, a.cycleSplitter, nullptr,
                                     a.axisTime, a.axisLogical, a.fitAll, a.details, nullptr});
    auto* annotator = new RunAnnotator(m_session, m_look, a.commands(), m_source);
    if (m_memory == Memory::Keep) {
        annotator->keepSettings();
    }
    view->addActions(annotator->actions());
    view->addSeparator();
    fillPanelsMenu(view->addMenu(tr("&Panels")));
    view->addAction(m_panels->arranging());
    auto* corner = new QToolBar(menuBar());
    corner->layout()->setContentsMargins(0, 0, 0, 0);
    corner->addAction(a.palette);
    menuBar()->setCornerWidget(corner);
    connect(a.palette, &QAction::triggered, this, &MainWindow::showPalette);
    QMenu* style = view->addMenu(tr("&Colours"));
    m_styles = new QActionGroup(this);
    for (const auto& [text, value] : {std::pair{tr("As the &system"), ColourStyle::System},
                                      std::pair{tr("&Light"), ColourStyle::Light},
                                      std::pair{tr("&Dark"), ColourStyle::Dark}}) {
        QAction* action =
            style->addAction(text, this, [this, value = value] { setColourStyle(value, true); });
        action->setCheckable(true);
        action->setData(static_cast<int>(value));
        m_styles->addAction(action);
    }
    tickStyle();
    view->addAction(tr("&Keys…"), this, [this] {
        auto* dialog = new KeysDialog(m_actions->keys(), this);
        dialog->setAttribute(Qt::WA_DeleteOnClose);
        dialog->open();
    });
    view->addAction(tr("&Reset layout"), this, &MainWindow::resetLayout);
    fill(tr("A&nalyse"), QList<QAction*>{a.analysisBar, a.firstDifference, nullptr} + a.rangeViews +
                             QList<QAction*>{nullptr, a.exportPicture});
    buildHelpMenu();

    connect(a.launch, &QAction::triggered, this, &MainWindow::showLaunchDialog);
    connect(a.openRecording, &QAction::triggered, this, &MainWindow::chooseRecording);
    connect(a.attach, &QAction::triggered, this, [this] { chooseExternal(false); });
    connect(a.openCores, &QAction::triggered, this, [this] { chooseExternal(true); });
    connect(a.files, &QAction::triggered, this, [this] { m_inspection->open(QStringLiteral("files")); });
    connect(a.goToLine, &QAction::triggered, this, [this] {
        if (!m_source->askForLine()) {
            statusBar()->showMessage(tr("No source file is open."));
        }
    });
    connect(a.goToDefinition, &QAction::triggered, m_source, &SourceView::askForDefinition);
    connect(a.openInEditor, &QAction::triggered, m_source, &SourceView::editCurrentFile);
    connect(a.build, &QAction::triggered, this, [this] {
        auto* dialog = new BuildDialog(QDir(m_session.job().launch().workingDirectory).absolutePath(), this);
        connect(
            dialog, &QDialog::accepted, this,
            [this] {
                (m_actions->restart->isEnabled() || m_session.ranks().jobExists() ? m_actions->restart
                                                                                  : m_actions->runOrContinue)
                    ->trigger();
            },
            Qt::QueuedConnection);
        dialog->show();
    });
    connect(a.quit, &QAction::triggered, this, &QWidget::close);
    connect(a.openSource, &QAction::triggered, this, [this] {
        auto* dialog = new QFileDialog(this, tr("Open source file"));
        dialog->setAttribute(Qt::WA_DeleteOnClose);
        dialog->setFileMode(QFileDialog::ExistingFile);
        connect(dialog, &QFileDialog::fileSelected, this, [this](const QString& file) {
            if (const QString wrong = m_source->openFile(file); !wrong.isEmpty()) {
                m_bar->show(Severity::Warning, wrong, {});
            }
        });
        dialog->open();
    });
    connect(a.toggleBreakpoint, &QAction::triggered, m_source, &SourceView::toggleBreakpointAtCursor);
    connect(a.runToCursor, &QAction::triggered, m_bar, &MessageBar::clear);
    connect(a.runToCursor, &QAction::triggered, m_source, &SourceView::runToCursor);
    connect(a.find, &QAction::triggered, this, &MainWindow::findInView);
    connect(a.findNext, &QAction::triggered, m_source, [this] { m_source->findAgain(true); });
    connect(a.findPrevious, &QAction::triggered, m_source, [this] { m_source->findAgain(false); });
    connect(a.cycleSplitter, &QAction::triggered, this, &MainWindow::cycleSplitter);
    connect(a.chooseRank, &QAction::triggered, this, &MainWindow::chooseRank);
    connect(&a, &Actions::rankStepRequested, this, [this](int by) {
        const int count = m_session.ranks().rankCount();
        if (count > 0) {
            m_look->showRank(RankId{(m_session.ranks().shownRank().value() + by + count) % count});
        }
    });
}

} // namespace stopline::app
