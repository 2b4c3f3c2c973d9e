#include "app/window/diagram_tools.h"

#include "app/analysis/events_dock.h"
#include "app/analysis/filter_bar.h"
#include "app/analysis/iteration_bar.h"
#include "app/analysis/profile_docks.h"
#include "app/panels/diagram/diagram_pane.h"
#include "app/panels/status/message_bar.h"
#include "app/widgets/actions.h"
#include "app/widgets/panel_group.h"
#include "app/window/inspection_panels.h"
#include "app/window/main_window.h"
#include "app/window/panel_layout.h"
#include "replay/debugger/files/own_output.h"
#include "replay/debugger/session/steps/time_steps.h"

#include <QAction>
#include <QFileDialog>
#include <QStatusBar>
#include <QToolBar>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

DiagramTools::DiagramTools(MainWindow* window, PanelLayout* layout)
    : QObject(window), m_window(window), m_diagram(window->diagramPane()->diagram()),
      m_bar(new QToolBar(window->diagramPane())),
      m_iterations(new IterationBar(window->session(), window->look(), m_diagram, m_bar)) {
    auto* events = new EventsDock(window->session(), window->look(), m_diagram, window);
    auto* sites = new CallSitesDock(window->session(), window->look(), m_diagram, window);
    auto* matrix = new MatrixDock(window->session(), window->look(), m_diagram, window);
    auto* load = new LoadDock(window->session(), window->look(), m_diagram, window);
    m_docks = {events, sites, matrix, load};
    layout->addTab(new PanelGroup(tr("Statistics"), u"statistics"_s, {events, sites, matrix, load}, window),
                   PanelLayout::Tab::Hidden);
    buildBar();
}

void DiagramTools::buildBar() {
    const Actions& actions = *m_window->actions();
    auto* filter = new FilterBar(m_window->session(), m_window->look(), m_diagram, m_bar);
    m_bar->addWidget(m_iterations);
    m_bar->addSeparator();
    m_bar->addWidget(filter);
    for (QAction* action : actions.rangeViews) {
        connect(action, &QAction::triggered, this, [this, action] { showPanel(action->objectName()); });
    }
    m_bar->hide();
    m_window->diagramPane()->addBar(m_bar);

    connect(actions.analysisBar, &QAction::toggled, m_bar, &QWidget::setVisible);
    connect(m_diagram, &viewer::DiagramWidget::filterChanged, this, &DiagramTools::showBar);
    connect(actions.goToIteration, &QAction::triggered, this, [this] {
        showBar();
        m_iterations->setFocus(Qt::TabFocusReason);
    });
    connect(actions.firstDifference, &QAction::triggered, this, [this] {
        showBar();
        m_iterations->findFirstDifference();
    });
    connect(actions.exportPicture, &QAction::triggered, this, &DiagramTools::choosePictureFile);
    connect(m_iterations, &IterationBar::told, m_window->diagramPane(), &DiagramPane::hovered);
    connect(filter, &FilterBar::told, m_window->diagramPane(), &DiagramPane::hovered);
}

void DiagramTools::showBar() {
    m_window->actions()->analysisBar->setChecked(true);
}

void DiagramTools::choosePictureFile() {
    auto* dialog = new QFileDialog(m_window, tr("Export the diagram"));
    dialog->setAttribute(Qt::WA_DeleteOnClose);
    dialog->setAcceptMode(QFileDialog::AcceptSave);
    dialog->setNameFilters({u"SVG (*.svg)"_s, u"PNG (*.png)"_s, u"PDF (*.pdf)"_s});
    dialog->setDefaultSuffix(u"svg"_s);
    connect(dialog, &QFileDialog::filterSelected, dialog,
            [dialog](const QString& name) { dialog->setDefaultSuffix(name.section(u' ', 0, 0).toLower()); });
    connect(dialog, &QFileDialog::fileSelected, this, [this](const QString& path) {
        if (const QString wrong = savePicture(path); wrong.isEmpty()) {
            m_window->statusBar()->showMessage(tr("Saved %1").arg(path));
        } else {
            m_window->messageBar()->show(Severity::Warning, wrong, {});
        }
    });
    dialog->open();
}

void DiagramTools::setFilter(const CallFilter& filter) {
    m_diagram->setFilter(filter);
}

void DiagramTools::clearRange() {
    m_diagram->clearRange();
}

void DiagramTools::selectTimes(TimeNs from, TimeNs to) {
    m_diagram->selectRange(viewer::Axis::Time, from, to);
}

void DiagramTools::selectEvents(RunRange::Events events) {
    m_diagram->selectRange(viewer::Axis::Events, std::int64_t(events.first.value()),
                           std::int64_t(events.end.value()));
}

void DiagramTools::showIteration(RankId rank, std::size_t loop, std::uint32_t number) {
    showBar();
    m_iterations->showIteration(rank, loop, number);
}

void DiagramTools::showPanel(const QString& name) {
    m_window->inspection()->open(name);
}

RunRange DiagramTools::range() const {
    return m_diagram->range();
}

bool DiagramTools::busy() const {
    return m_diagram->busy() || m_iterations->busy() ||
           m_window->session().timeSteps().busy(m_window->look()->rank()) ||
           std::ranges::any_of(m_docks, &RangeDock::busy);
}

QString DiagramTools::zoom(const QString& how) {
    if (const double factor = how.toDouble(); factor > 0 && std::isfinite(factor)) {
        m_diagram->zoomBy(factor);
    } else if (how == u"all") {
        m_diagram->fitAll();
    } else if (how == u"recent") {
        m_diagram->fitRecent();
    } else if (how != u"range") {
        return tr("all, recent, range or a positive factor, not `%1`").arg(how);
    } else if (m_diagram->rangeText().isEmpty()) {
        return tr("no range is selected; use `range` or `iteration` first");
    } else {
        m_diagram->fitRange();
    }
    return {};
}

QString DiagramTools::savePicture(const QString& path) {
    QString problem = m_diagram->savePicture(path);
    if (problem.isEmpty()) {
        replay::noteExportedFile(path);
    }
    return problem;
}

} // namespace stopline::app
