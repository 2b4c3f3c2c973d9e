#include "app/window/inspection_panels.h"

#include "app/views/across_dock.h"
#include "app/views/array_dock.h"
#include "app/views/block_dialog.h"
#include "app/views/comparison_dock.h"
#include "app/views/explanation_dock.h"
#include "app/views/findings_dock.h"
#include "app/views/groups_menu.h"
#include "app/views/origin_dock.h"
#include "app/views/past_values_dock.h"
#include "app/views/stacks_dock.h"
#include "app/views/threads_dock.h"
#include "app/widgets/panel_group.h"
#include "app/window/page_area.h"
#include "app/window/panel_layout.h"

#include <QDockWidget>

namespace stopline::app {

using namespace replay;

InspectionPanels::InspectionPanels(replay::UsesAll session, Look* look, QMainWindow* window,
                                   PanelLayout* layout, PageArea* pages)
    : QObject(window), m_window(window), m_pages(pages), m_stacks(new StacksDock(session, look, window)),
      m_across(new AcrossDock(session, look, window)), m_array(new ArrayDock(session, look, window)),
      m_groups(new GroupsMenu(session, look, window)) {
    auto* origin = new OriginDock(session, look, window);
    auto* summary = new ExplanationDock(session, look, window);
    connect(summary, &ExplanationDock::growthWanted, this, [this, look](const explain::GrowthPlot& plot) {
        look->showRank(plot.rank);
        emit look->commandWanted(QStringLiteral("goto-time-step"), {QString::number(plot.shownStep)});
        m_array->showCell(plot.slice, plot.function, {plot.rank, plot.element.mid(plot.slice.size())});
        bringToFront(m_array);
    });
    layout->addTab(new PanelGroup(tr("Causes"), QStringLiteral("causes"),
                                  {summary, new FindingsDock(session, look, window), origin,
                                   new ComparisonDock(session, look, window)},
                                  window),
                   PanelLayout::Tab::Shown);
    layout->addTab(new PanelGroup(tr("Ranks"), QStringLiteral("ranks"),
                                  {m_stacks, m_across, new ThreadsDock(session, look, window)}, window),
                   PanelLayout::Tab::Shown);
    pages->addPage(m_array);
    auto* values = new PastValuesDock(session, look, window);
    pages->addPage(values);
    connect(look, &Look::elementOriginWanted, this,
            [this, origin](const QString& memory, const QString& name) {
                origin->trace(memory, name);
                bringToFront(origin);
            });
    connect(m_stacks, &StacksDock::groupWanted, m_groups, &GroupsMenu::createGroup);
    auto* block = new BlockDialog(session, look, window);
    connect(look, &Look::viewWanted, this, [this, block, values](const QString& name, const QString& text) {
        if (name == block->objectName()) {
            block->search(text);
        } else if (name == u"visits" || name == u"print") {
            name == u"visits" ? values->listVisits(text) : values->print(text);
            open(values->objectName());
        } else if (name == u"picture") {
            m_array->showPlot();
            open(m_array->objectName(), text);
        } else {
            open(name, text);
        }
    });
}

void InspectionPanels::open(const QString& name, const QString& text, const QVector<RankId>& ranks) {
    const bool whole = name == u"whole-array";
    auto* dock = m_window->findChild<QDockWidget*>(whole ? m_array->objectName() : name);
    if (!text.isNull()) {
        if (dock == m_stacks) {
            m_stacks->setAllThreads(text == u"threads");
        } else if (dock == m_across) {
            m_across->setExpression(text);
        } else if (auto* origin = dynamic_cast<OriginDock*>(dock)) {
            origin->trace(text);
        } else if (auto* values = dynamic_cast<PastValuesDock*>(dock)) {
            values->plot(text);
        } else if (whole) {
            m_array->showWhole(text, ranksText(ranks));
        } else if (dock == m_array) {
            m_array->setSlice(text, ranksText(ranks));
        }
    }
    bringToFront(dock);
    if (text.isNull()) {
        dock->setFocus();
    }
}

void InspectionPanels::bringToFront(QDockWidget* dock) {
    if (m_pages->isAncestorOf(dock)) {
        m_pages->showPage(dock);
        return;
    }
    m_pages->revealUpperPart();
    if (PanelGroup* group = PanelGroup::of(dock)) {
        group->turnTo(dock);
        dock = group;
    }
    dock->show();
    dock->raise();
}

QMenu* InspectionPanels::groupsMenu() const {
    return m_groups;
}

bool InspectionPanels::busy() const {
    return std::ranges::any_of(m_window->findChildren<FollowingDock*>(), &FollowingDock::busy);
}

} // namespace stopline::app
