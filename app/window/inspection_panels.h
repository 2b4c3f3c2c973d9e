#pragma once

#include "replay/session/api/uses.h"
#include "replay/timeline/place.h"

#include <QDockWidget>
#include <QMainWindow>
#include <QPointer>

namespace stopline::app {

class AcrossDock;
class ArrayDock;
class GroupsMenu;
class Look;
class StacksDock;

/// The panels that look at many ranks, threads or elements. Only the merged stacks and the findings have a
/// tab by default.
class InspectionPanels : public QObject {
  public:
    /// New panels become tabs beside `bottom`, and the threads beside `side`.
    InspectionPanels(replay::UsesAll session, Look* look, QMainWindow* window, QDockWidget* bottom,
                     QDockWidget* side);
    /// Adds a hidden panel as a tab beside `neighbour`.
    void add(QDockWidget* dock, QDockWidget* neighbour);
    /// Gives their default places to the panels that a saved window state does not know.
    void placeMissing(const QByteArray& state);
    /// Brings a panel to the front. A null `text` keeps its expression or option.
    void open(const QString& name, const QString& text = {}, const QVector<RankId>& ranks = {});
    [[nodiscard]] QMenu* groupsMenu() const;
    [[nodiscard]] bool busy() const;

  private:
    QMainWindow* m_window;
    StacksDock* m_stacks;
    AcrossDock* m_across;
    ArrayDock* m_array;
    GroupsMenu* m_groups;
    QVector<std::pair<QDockWidget*, QDockWidget*>> m_neighbours; ///< each panel, and the one it joins
};

} // namespace stopline::app
