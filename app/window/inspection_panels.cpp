#include "app/window/inspection_panels.h"

#include "app/views/across_dock.h"
#include "app/views/array_dock.h"
#include "app/views/comparison_dock.h"
#include "app/views/console_dock.h"
#include "app/views/findings_dock.h"
#include "app/views/groups_menu.h"
#include "app/views/origin_dock.h"
#include "app/views/past_values_dock.h"
#include "app/views/stacks_dock.h"
#include "app/views/threads_dock.h"

#include <QDataStream>
#include <QDockWidget>
#include <QTimer>

namespace stopline::app {

using namespace replay;

InspectionPanels::InspectionPanels(replay::UsesAll session, Look* look, QMainWindow* window,
                                   QDockWidget* bottom, QDockWidget* side)
    : QObject(window), m_window(window), m_stacks(new StacksDock(session, look, window)),
      m_across(new AcrossDock(session, look, window)), m_array(new ArrayDock(session, look, window)),
      m_groups(new GroupsMenu(session, look, window)),
      m_neighbours{{m_stacks, bottom},
                   {new FindingsDock(session, look, window), bottom},
                   {m_across, bottom},
                   {m_array, bottom},
                   {new OriginDock(session, look, window), bottom},
                   {new PastValuesDock(session, window), bottom},
                   {new ComparisonDock(session, look, window), bottom},
                   {new ConsoleDock(session, look, window), bottom},
                   {new ThreadsDock(session, look, window), side}} {
    placeMissing({});
    connect(m_stacks, &StacksDock::groupWanted, m_groups, &GroupsMenu::createGroup);
    connect(look, &Look::viewWanted, this,
            [this](const QString& name, const QString& text) { open(name, text); });
}

void InspectionPanels::add(QDockWidget* dock, QDockWidget* neighbour) {
    m_neighbours.emplaceBack(dock, neighbour);
    placeMissing({});
}

void InspectionPanels::placeMissing(const QByteArray& state) {
    for (const auto& [dock, neighbour] : std::as_const(m_neighbours)) {
        QByteArray name;
        QDataStream stream(&name, QIODevice::WriteOnly);
        stream << dock->objectName();
        if (!state.contains(name)) {
            m_window->addDockWidget(Qt::BottomDockWidgetArea, dock);
            m_window->tabifyDockWidget(neighbour, dock);
            dock->setVisible((dock == m_stacks || qobject_cast<FindingsDock*>(dock) != nullptr) &&
                             (state.isEmpty() || !neighbour->isHidden()));
            neighbour->raise();
        }
    }
}

void InspectionPanels::open(const QString& name, const QString& text, const QVector<RankId>& ranks) {
    auto* dock = m_window->findChild<QDockWidget*>(name);
    if (!text.isNull()) {
        if (dock == m_stacks) {
            m_stacks->setAllThreads(text == u"threads");
        } else if (dock == m_across) {
            m_across->setExpression(text);
        } else if (auto* origin = dynamic_cast<OriginDock*>(dock)) {
            origin->trace(text);
        } else if (auto* values = dynamic_cast<PastValuesDock*>(dock)) {
            values->plot(text);
        } else if (dock == m_array) {
            m_array->setSlice(text, ranksText(ranks));
        }
    }
    dock->show();
    dock->raise();
    dock->setFocus();
    QTimer::singleShot(0, dock, [this, dock] { // once the layout has given it a size
        if (const int wanted = m_window->height() / 3;
            dock->height() < wanted && m_window->dockWidgetArea(dock) == Qt::BottomDockWidgetArea) {
            m_window->resizeDocks({dock}, {wanted}, Qt::Vertical);
        }
    });
}

QMenu* InspectionPanels::groupsMenu() const {
    return m_groups;
}

bool InspectionPanels::busy() const {
    return std::ranges::any_of(m_window->findChildren<FollowingDock*>(), &FollowingDock::busy);
}

} // namespace stopline::app
