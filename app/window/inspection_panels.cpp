#include "app/window/inspection_panels.h"

#include "app/views/across_dock.h"
#include "app/views/array_dock.h"
#include "app/views/block_dialog.h"
#include "app/views/comparison_dock.h"
#include "app/views/console_dock.h"
#include "app/views/explanation_dock.h"
#include "app/views/findings_dock.h"
#include "app/views/groups_menu.h"
#include "app/views/origin_dock.h"
#include "app/views/past_values_dock.h"
#include "app/views/stacks_dock.h"
#include "app/views/threads_dock.h"
#include "app/window/panel_layout.h"

#include <QDockWidget>

namespace stopline::app {

using namespace replay;

InspectionPanels::InspectionPanels(replay::UsesAll session, Look* look, QMainWindow* window,
                                   PanelLayout* layout)
    : QObject(window), m_window(window), m_stacks(new StacksDock(session, look, window)),
      m_across(new AcrossDock(session, look, window)), m_array(new ArrayDock(session, look, window)),
      m_groups(new GroupsMenu(session, look, window)) {
    layout->addTab(new FindingsDock(session, look, window), PanelLayout::Tab::Shown);
    layout->addTab(m_stacks, PanelLayout::Tab::Shown);
    for (QDockWidget* dock : QList<QDockWidget*>{
             m_across, m_array, new OriginDock(session, look, window),
             new ExplanationDock(session, look, window), new PastValuesDock(session, window),
             new ComparisonDock(session, look, window), new ConsoleDock(session, look, window),
             new ThreadsDock(session, look, window)}) {
        layout->addTab(dock, PanelLayout::Tab::Hidden);
    }
    connect(m_stacks, &StacksDock::groupWanted, m_groups, &GroupsMenu::createGroup);
    auto* block = new BlockDialog(session, look, window);
    connect(look, &Look::viewWanted, this, [this, block](const QString& name, const QString& text) {
        name == block->objectName() ? block->search(text) : open(name, text);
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
    dock->show();
    dock->raise();
    dock->setFocus();
}

QMenu* InspectionPanels::groupsMenu() const {
    return m_groups;
}

bool InspectionPanels::busy() const {
    return std::ranges::any_of(m_window->findChildren<FollowingDock*>(), &FollowingDock::busy);
}

} // namespace stopline::app
