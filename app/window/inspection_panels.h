#pragma once

#include "replay/debugger/session/api/uses.h"
#include "replay/model/timeline/place.h"

#include <QDockWidget>
#include <QMainWindow>
#include <QPointer>

namespace stopline::app {

class AcrossDock;
class ArrayDock;
class GroupsMenu;
class Look;
class PageArea;
class PanelLayout;
class StacksDock;

/// Makes the panels for causes, ranks and arrays, and opens any panel by its name. MainWindow creates it, and
/// its Qt parent owns it.
class InspectionPanels : public QObject {
  public:
    InspectionPanels(replay::UsesAll session, Look* look, QMainWindow* window, PanelLayout* layout,
                     PageArea* pages);
    /// Brings a panel to the front. A null `text` keeps its expression or option. With a text, the
    /// keyboard stays where it is.
    void open(const QString& name, const QString& text = {}, const QVector<RankId>& ranks = {});
    /// Leaves the keyboard and the panel's contents alone.
    void bringToFront(QDockWidget* dock);
    [[nodiscard]] QMenu* groupsMenu() const;
    [[nodiscard]] bool busy() const;

  private:
    QMainWindow* m_window;
    PageArea* m_pages;
    StacksDock* m_stacks;
    AcrossDock* m_across;
    ArrayDock* m_array;
    GroupsMenu* m_groups;
};

} // namespace stopline::app
